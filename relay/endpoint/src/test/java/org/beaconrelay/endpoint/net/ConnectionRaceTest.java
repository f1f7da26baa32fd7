package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Connects to addresses a, b and c, with a clock that the test moves.
final class ConnectionRaceTest implements ConnectionRace.Course<String> {
  private final EmbeddedChannel clock = new EmbeddedChannel();
  private final Map<String, ChannelPromise> attempts = new HashMap<>();
  private final List<String> results = new ArrayList<>();
  private ConnectionRace<String> race;

  @BeforeEach
  void start() {
    clock.freezeTime();
    race = new ConnectionRace<>(clock.eventLoop(), List.of("a", "b", "c"), this);
    race.start();
  }

  @Override
  public ChannelFuture connect(String address) {
    ChannelPromise attempt = new EmbeddedChannel().newPromise();
    attempts.put(address, attempt);
    return attempt;
  }

  @Override
  public void onConnected(String address, Channel connection) {
    results.add(address + " connected");
  }

  @Override
  public void onFailure(String address, Throwable problem, boolean isLast) {
    results.add(address + (isLast ? " failed last" : " failed"));
  }

  private void pass(long ms) {
    clock.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
    clock.runScheduledPendingTasks();
  }

  private ChannelPromise attempt(String address) {
    return Objects.requireNonNull(attempts.get(address), address);
  }

  private void succeed(String address) {
    attempt(address).setSuccess();
    runTasks();
  }

  private void fail(String address) {
    attempt(address).setFailure(new ConnectException("connection refused"));
    runTasks();
  }

  private void runTasks() {
    attempts.values().forEach(each -> ((EmbeddedChannel) each.channel()).runPendingTasks());
  }

  @Test
  void givesTheFirstAHeadStart() {
    pass(249);
    assertThat(attempts).containsOnlyKeys("a");
    succeed("a");
    pass(10_000);
    assertThat(attempts).containsOnlyKeys("a");
    assertThat(results).containsExactly("a connected");
  }

  @Test
  void doesNotWaitForASilentAddress() {
    pass(250);
    succeed("b");
    assertThat(results).containsExactly("b connected");
    assertThat(attempt("a").channel().isOpen()).isFalse();
    assertThat(attempt("b").channel().isOpen()).isTrue();
    succeed("a"); // too late
    assertThat(results).containsExactly("b connected");
  }

  @Test
  void triesTheNextAtOnceAfterAFailure() {
    fail("a");
    assertThat(attempts).containsOnlyKeys("a", "b");
    fail("b");
    fail("c");
    assertThat(results).containsExactly("a failed", "b failed", "c failed last");
  }

  @Test
  void closesEverythingWhenItIsStopped() {
    pass(250);
    race.stop();
    pass(10_000);
    assertThat(attempts.keySet()).containsExactlyInAnyOrder("a", "b");
    assertThat(attempts.values()).noneMatch(each -> each.channel().isOpen());
  }
}
