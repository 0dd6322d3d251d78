package io.engramdb.node.sentinel;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.Subscriptions;
import io.engramdb.node.pubsub.MessageHub;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Publishes {@link SentinelEvents} to this node's subscribers. */
public final class EventPublisher {

  private final Supplier<SentinelView> views;
  private final MessageHub hub;
  private final SentinelEvents sentinelPort = new SentinelEvents(true, this::toSentinelPort);
  private final SentinelEvents clientPort = new SentinelEvents(false, this::toClientPort);

  // What the log has shown since the last view with a live master.
  private boolean termBegan;
  private boolean unplanned;
  private boolean awaitedTerm;

  public EventPublisher(Supplier<SentinelView> views, MessageHub hub) {
    this.views = views;
    this.hub = hub;
  }

  /**
   * Notes that the first entry of a term is committed. Call {@link #poll} soon afterwards.
   *
   * @param planned whether the previous primary had released its lease
   */
  public void termBegan(boolean planned) {
    termBegan = true;
    unplanned |= !planned;
  }

  /** Call periodically. */
  public void poll() {
    SentinelView view = views.get();
    if (!termBegan && !awaitedTerm && clientPort.isFailover(view)) {
      // The term's first entry tells the kind of failover. A lagging node does not wait for it.
      awaitedTerm = true;
      return;
    }
    long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    sentinelPort.update(view, unplanned, nowMs);
    clientPort.update(view, unplanned, nowMs);
    if (view.masterAddress() != null) {
      termBegan = false;
      unplanned = false;
      awaitedTerm = false;
    }
  }

  private void toSentinelPort(String channel, String payload) {
    publish(channel, payload, client -> client.onSentinelPort);
  }

  /** An application that subscribes to {@code *} receives only changes of the master's address. */
  private void toClientPort(String channel, String payload) {
    boolean toAll = channel.equals(SentinelEvents.SWITCH_MASTER) && clientPort.knowsMaster();
    publish(
        channel, payload, client -> !client.onSentinelPort && (toAll || asksFor(client, channel)));
  }

  /** Whether the client names the channel, or has a pattern that begins like an event's name. */
  private static boolean asksFor(ClientState client, String channel) {
    return client.subscriptions.of(Subscriptions.Kind.CHANNEL).contains(Bytes.utf8(channel))
        || client.subscriptions.of(Subscriptions.Kind.PATTERN).stream()
            .anyMatch(pattern -> pattern.length() > 0 && "+-[".indexOf(pattern.array()[0]) >= 0);
  }

  private void publish(String channel, String payload, Predicate<ClientState> audience) {
    hub.publishLocally(Bytes.utf8(channel), payload.getBytes(StandardCharsets.UTF_8), audience);
  }
}
