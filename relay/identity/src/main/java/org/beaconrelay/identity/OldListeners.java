package org.beaconrelay.identity;

import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.beaconrelay.endpoint.tunnel.ServiceOffer;

/// Keeps the service of an invited broker of 0.7.0, whose listener without a name could get a named
/// one. Later brokers never ask for that.
///
/// Bridges of 0.7.0 have numbered the [OfferedServices] by age, with words such as `vault#1`. No
/// later bridge adds or removes such a word.
final class OldListeners {
  private static final Pattern NUMBERED = Pattern.compile("([^!].*)#(\\d{1,4})");

  private OldListeners() {}

  /// The services that such a listener can have reached. It gets a named one only if that is all.
  ///
  /// @param offered the saved text of the [OfferedServices]
  /// @return never empty
  static SortedSet<String> meantBy(ServiceList list, String offered) {
    SortedSet<String> meant = list.meantBefore();
    if (meant.isEmpty()) {
      Set<String> allowed = list.allowed();
      meant.addAll(oldestOf(allowed, offered));
      meant.addAll(allowed.stream().filter(ServiceOffer::isListedDefault).toList());
    }
    return meant;
  }

  private static Set<String> oldestOf(Set<String> allowed, String offered) {
    SortedMap<Integer, Set<String>> byAge = new TreeMap<>();
    for (String word : OfferedServices.wordsOf(offered).toList()) {
      Matcher parts = NUMBERED.matcher(word);
      if (parts.matches()
          && (allowed.isEmpty()
              || allowed.contains(parts.group(1))
              || allowed.contains(ServiceOffer.nameOfListed(parts.group(1))))) {
        byAge
            .computeIfAbsent(Integer.valueOf(parts.group(2)), _ -> new TreeSet<>())
            .add(parts.group(1));
      }
    }
    if (byAge.isEmpty()) {
      return allowed.isEmpty() ? Set.of(ServiceList.ALL) : allowed;
    }
    return byAge.firstEntry().getValue();
  }
}
