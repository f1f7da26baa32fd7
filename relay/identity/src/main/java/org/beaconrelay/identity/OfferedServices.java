package org.beaconrelay.identity;

import static org.beaconrelay.identity.BridgeIdentity.ASKED;
import static org.beaconrelay.identity.BridgeIdentity.SERVICES;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.beaconrelay.endpoint.bridge.NamedService;
import org.beaconrelay.machines.tunnel.ServiceOffer;

/// The upkeep of the saved list of services that the bridges offer, from which an invitation takes
/// its own.
///
/// Each bridge adds its own services. It cannot know whether another bridge still offers the
/// others, so it *asks*: it marks them with `?`. A bridge that offers a marked service removes the
/// mark. Services that are still marked some refreshes later are deleted. Bridges that all offer
/// the same write nothing. Other words, such as `vault#1` from earlier releases, are skipped.
///
/// **Thread:** one at a time; blocks.
public final class OfferedServices {
  /// How many refreshes other bridges have to remove a mark.
  static final int ANSWER_ROUNDS = 4;

  /// The most refreshes between two questions: an hour. After a start it asks sooner, because the
  /// bridges that it replaces end one by one.
  static final int MAX_ASK_ROUNDS = 900;

  private final BridgeIdentity identity;
  private final Set<String> own;
  private long round;
  private long askRound = 1;
  private long dropRound = -1;

  /// The last list in which no broker waited for its services.
  private List<InvitedBroker> allServed = List.of();

  /// @param services the services of this bridge
  public OfferedServices(BridgeIdentity identity, Collection<NamedService> services) {
    this.identity = identity;
    this.own =
        services.stream()
            .map(
                each ->
                    each.name().isEmpty()
                        ? ServiceOffer.listedDefault(each.offeredName())
                        : each.name())
            .collect(Collectors.toSet());
  }

  /// The entry for a name that an operator gives. A port can mean the default service.
  ///
  /// @param offered see [BridgeIdentity#offered]
  public static String entryFor(String name, Set<String> offered) {
    String asDefault = ServiceOffer.listedDefault(name);
    return offered.contains(asDefault) && !offered.contains(name) ? asDefault : name;
  }

  /// Adds the services of this bridge. Call it before the bridge saves its relay options, because
  /// brokers can be invited from then on.
  public void publish() throws IOException {
    edit(_ -> {});
  }

  /// Call it after each [BridgeIdentity#refresh] while this bridge takes callers.
  ///
  /// @param brokers the result of that refresh
  public void keepUp(Collection<InvitedBroker> brokers) throws IOException {
    if (round == askRound) {
      edit(
          words -> {
            Set<String> others = new TreeSet<>(words);
            others.removeIf(word -> own.contains(word) || !ServiceList.isEntry(word));
            words.removeAll(others);
            others.forEach(word -> words.add(word + ASKED));
          });
      dropRound = round + ANSWER_ROUNDS;
      askRound = round + Math.min(MAX_ASK_ROUNDS, 4 * (round + ANSWER_ROUNDS));
    } else if (round == dropRound) {
      edit(words -> words.removeIf(word -> word.endsWith(ASKED)));
    } else {
      publish();
    }
    round++;
    giveToThoseThatWait(List.copyOf(brokers));
  }

  private void edit(Consumer<Set<String>> editor) throws IOException {
    UnaryOperator<String> change =
        text -> {
          Set<String> words =
              ServiceList.wordsOf(text).collect(Collectors.toCollection(TreeSet::new));
          own.forEach(word -> words.remove(word + ASKED));
          words.addAll(own);
          editor.accept(words);
          return String.join(" ", words) + "\n";
        };
    String saved = identity.readText(SERVICES);
    if (!change.apply(saved).equals(saved)) { // else it needs no request to a store
      identity.changeText(SERVICES, change);
    }
  }

  private void giveToThoseThatWait(List<InvitedBroker> brokers) throws IOException {
    if (brokers.equals(allServed)) { // the same list while nothing changes, so this costs nothing
      return;
    }
    Set<String> names =
        brokers.stream()
            .filter(broker -> broker.awaitsServices() && broker.denied() == null)
            .map(InvitedBroker::name)
            .collect(Collectors.toSet());
    if (names.isEmpty()) {
      allServed = brokers;
    } else {
      SortedSet<String> offered = identity.offered();
      offered.addAll(own);
      // The earliest time, so that this never replaces a list that an operator has chosen.
      ServiceList list = ServiceList.of(Set.of()).changedTo(offered, 1);
      identity.changeNamed(
          names, broker -> broker.awaitsServices() ? broker.withServices(list) : broker);
    }
  }
}
