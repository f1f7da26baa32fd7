package org.beaconrelay.server;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToLongFunction;
import org.beaconrelay.protocol.InfoHash;
import org.beaconrelay.server.rendezvous.KeyedHash;

/// Selects shards: the one that owns an info_hash, and the shards with little load.
///
/// **Thread:** any, after [#init].
final class Router {
  private final KeyedHash keyedHash = KeyedHash.random();
  private List<Shard> shards = List.of();

  /// Sets the shards. Call it before any link is accepted.
  void init(List<Shard> shards) {
    this.shards = shards;
  }

  long hash(InfoHash infoHash) {
    return keyedHash.of(infoHash);
  }

  /// The upper half of the hash selects the shard. The lower half selects the slot in that shard's
  /// table.
  Shard owner(long hash) {
    return shards.get((int) (((hash >>> Integer.SIZE) * shards.size()) >>> Integer.SIZE));
  }

  boolean hasSeveral() {
    return shards.size() > 1;
  }

  /// The shard for the handshake of a new link.
  Shard forLink() {
    return betterOfTwo(ShardLoad::rankForLink);
  }

  /// The shard for a new pair: the one that has matched it, unless another is better. A move costs
  /// a wake-up.
  Shard forPair(Shard own) {
    Shard other = betterOfTwo(ShardLoad::rankForPair);
    return other.load().rankForPair() < own.load().rankForPair() ? other : own;
  }

  /// Loads are a moment old. If all shards chose the best one, they would overrun it.
  private Shard betterOfTwo(ToLongFunction<ShardLoad> rank) {
    if (!hasSeveral()) {
      return shards.getFirst();
    }
    ThreadLocalRandom random = ThreadLocalRandom.current();
    int index = random.nextInt(shards.size());
    Shard one = shards.get(index);
    Shard other = shards.get((index + random.nextInt(1, shards.size())) % shards.size());
    return rank.applyAsLong(other.load()) < rank.applyAsLong(one.load()) ? other : one;
  }

  Shard leastLoaded() {
    Shard least = shards.getFirst();
    for (int i = 1; i < shards.size(); i++) {
      Shard shard = shards.get(i);
      least = shard.load().permille() < least.load().permille() ? shard : least;
    }
    return least;
  }

  /// The accepted sockets that no shard has taken up yet.
  int arrivingLinks() {
    int sum = 0;
    for (int i = 0; i < shards.size(); i++) {
      sum += shards.get(i).load().arrivingLinks();
    }
    return sum;
  }
}
