package org.beaconrelay.identity;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;

/// The order in which the bridges of an identity have first offered their services. It tells which
/// service a broker's listener without a name can be meant for, also if the broker keeps no files.
///
/// It is saved with the [OfferedServices], as words such as `vault#1`. Services that have come
/// together have the same number. `!vault#0` says that a bridge has had a default service in place
/// of that one.
record ServiceHistory(Map<String, Integer> ranks) {
  private static final Pattern WORD = Pattern.compile("(.+)#(\\d{1,4})");

  private static final String REPLACED = "!";

  /// Further services are not recorded, and so count as later than all of these.
  static final int MAX_SERVICES = 200;

  static ServiceHistory of(String offered) {
    return parse(OfferedServices.wordsOf(offered).toList());
  }

  private static ServiceHistory parse(Collection<String> words) {
    Map<String, Integer> ranks = new HashMap<>();
    for (String word : words) {
      Matcher parts = WORD.matcher(word);
      if (parts.matches()) {
        ranks.put(parts.group(1), Integer.valueOf(parts.group(2)));
      }
    }
    return new ServiceHistory(ranks);
  }

  static boolean isWord(String word) {
    return WORD.matcher(word).matches();
  }

  /// Adds words for those of a bridge's services that are new.
  static void record(Set<String> services, Set<String> words) {
    Map<String, Integer> ranks = parse(words).ranks;
    if (ranks.size() < MAX_SERVICES) {
      int rank = ranks.values().stream().max(Integer::compare).orElse(0) + 1;
      services.stream()
          .filter(service -> !ranks.containsKey(service))
          .forEach(service -> words.add(service + "#" + rank));
    }
    if (services.stream().anyMatch(ServiceOffer::isListedDefault)) {
      ranks.keySet().stream()
          .filter(service -> NamedService.isName(service) && !services.contains(service))
          .forEach(service -> words.add(REPLACED + service + "#0"));
    }
  }

  /// What a listener without a name can have reached with this list: the oldest of its services,
  /// and each default service. So it works again when a later service is taken back. A default
  /// service that has only stood beside its one named service does not count, because it has not
  /// got that listener's callers.
  ///
  /// @return as in [ServiceList#allowed], but empty if no bridge has recorded any of them
  SortedSet<String> meantBy(ServiceList list) {
    Set<String> allowed = list.allowed();
    Map<String, Integer> usable = new HashMap<>(ranks);
    usable.keySet().removeIf(each -> each.startsWith(REPLACED));
    if (!allowed.isEmpty()) {
      usable
          .keySet()
          .removeIf(
              each ->
                  !allowed.contains(each) && !allowed.contains(ServiceOffer.nameOfListed(each)));
    }
    SortedSet<String> meant = list.meantBefore();
    boolean isListOfInvitation = meant.isEmpty() && !allowed.isEmpty();
    if (meant.isEmpty()) {
      int oldest = usable.values().stream().min(Integer::compare).orElse(0);
      usable.entrySet().stream()
          .filter(each -> each.getValue() == oldest)
          .forEach(each -> meant.add(each.getKey()));
    }
    if (isListOfInvitation || meant.size() != 1 || mayBeReplaced(meant.first())) {
      meant.addAll(usable.keySet().stream().filter(ServiceOffer::isListedDefault).toList());
    }
    return meant;
  }

  private boolean mayBeReplaced(String service) {
    return ServiceOffer.isListedDefault(service) || ranks.containsKey(REPLACED + service);
  }
}
