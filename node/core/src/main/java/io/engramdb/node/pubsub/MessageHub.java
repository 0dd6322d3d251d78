package io.engramdb.node.pubsub;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.GlobPattern;
import io.engramdb.node.command.Secrets;
import io.engramdb.node.command.Subscriptions.Kind;
import io.engramdb.node.command.TrackingState;
import io.engramdb.node.engine.KeyPredicate;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.pubsub.PatternIndex.Listened;
import io.engramdb.node.shard.KeyChangeListener;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Subscribing and publishing on one node. What is published on any node of the shard reaches the
 * listeners of all: each node serves its own, and the {@link MessageRelay} carries messages between
 * them. Shard thread only.
 */
public final class MessageHub {

  private final ChannelDirectory channels = new ChannelDirectory();
  private final ChannelDirectory shardChannels = new ChannelDirectory();
  private final PatternIndex patterns = new PatternIndex();
  private final Set<ConnectedClient> monitors = new LinkedHashSet<>();
  private final Shard shard;
  private final Outbox outbox;
  private final NodeMetrics metrics;
  private final KeyspaceEvents events;
  private final TrackingTable tracking;
  private String eventLetters = "";
  private boolean eventsReplaced;

  /**
   * @param clients the connection of a number, or null
   */
  public MessageHub(
      Shard shard,
      LongFunction<@Nullable ConnectedClient> clients,
      MessageRelay relay,
      NodeMetrics metrics) {
    this.shard = shard;
    this.metrics = metrics;
    outbox = new Outbox(shard, relay);
    shard.speakThrough(outbox, outbox);
    events =
        new KeyspaceEvents(
            (channel, payload) -> deliver(false, channel, payload, false),
            shard.keyspaces(),
            () -> eventsReplaced || shard.state() == ShardState.LOADING);
    tracking =
        new TrackingTable(outbox, clients, metrics, shard.memory().budget(), shard.keyspaces());
    // Whoever leads next may change what is cached before this node hears of it.
    outbox.attach(tracking::broadcast, tracking::invalidateAll);
  }

  // --- subscribing

  public void subscribe(ConnectedClient client, Kind kind, Bytes name) {
    boolean first = !client.state().subscriptions.any();
    if (client.state().subscriptions.add(kind, name)) {
      metrics.pubsubClients += first ? 1 : 0;
      switch (kind) {
        case CHANNEL -> channels.add(name, client);
        case PATTERN -> patterns.add(name, client);
        case SHARD_CHANNEL -> shardChannels.add(name, client);
      }
      count();
    }
  }

  public void unsubscribe(ConnectedClient client, Kind kind, Bytes name) {
    if (client.state().subscriptions.remove(kind, name)) {
      switch (kind) {
        case CHANNEL -> channels.remove(name, client);
        case PATTERN -> patterns.remove(name, client);
        case SHARD_CHANNEL -> shardChannels.remove(name, client);
      }
      metrics.pubsubClients -= client.state().subscriptions.any() ? 0 : 1;
      count();
    }
  }

  /** The client has gone, or begins anew. */
  public void forget(ConnectedClient client) {
    untrack(client);
    monitors.remove(client);
    client.state().monitoring = false;
    if (client.state().subscriptions.any()) {
      for (Kind kind : Kind.values()) {
        for (Bytes name : List.copyOf(client.state().subscriptions.of(kind))) {
          unsubscribe(client, kind, name);
        }
      }
    }
  }

  private void count() {
    metrics.pubsubChannels = channels.names().size();
    metrics.pubsubPatterns = patterns.size();
    metrics.pubsubShardChannels = shardChannels.names().size();
  }

  // --- publishing

  /**
   * A client publishes.
   *
   * @return listeners of this node
   */
  public int publish(boolean sharded, Bytes channel, byte[] payload) {
    outbox.relay(sharded, channel, payload);
    return deliver(sharded, channel, payload, !sharded);
  }

  /** What {@link #publish} would return now. */
  public int countReceivers(boolean sharded, Bytes channel) {
    int receivers = countApplications((sharded ? shardChannels : channels).listeners(channel));
    for (Listened listened : patterns.all()) {
      if (!sharded && listened.pattern().matches(channel.array())) {
        receivers += countApplications(listened.clients());
      }
    }
    return receivers;
  }

  private static int countApplications(Iterable<ConnectedClient> clients) {
    int count = 0;
    for (ConnectedClient client : clients) {
      count += client.state().onSentinelPort ? 0 : 1;
    }
    return count;
  }

  /** Another node has published. */
  public void received(boolean sharded, Bytes channel, byte[] payload) {
    shard.beginTurn();
    shard.runEnded();
    deliver(sharded, channel, payload, !sharded);
    // It left there after its record was committed: there is nothing more to wait for.
    outbox.release(0);
  }

  /** Publishes an event of this node, which depends on no record, to the chosen subscribers. */
  public void publishLocally(Bytes channel, byte[] payload, Predicate<ClientState> audience) {
    shard.beginTurn();
    shard.runEnded();
    deliver(false, channel, payload, false, audience.and(client -> !client.viaEndpoint));
    outbox.release(0);
  }

  /** Application messages and keyspace events never reach the Sentinel port. */
  private int deliver(boolean sharded, Bytes channel, byte[] payload, boolean onAllShards) {
    return deliver(sharded, channel, payload, onAllShards, client -> !client.onSentinelPort);
  }

  private int deliver(
      boolean sharded,
      Bytes channel,
      byte[] payload,
      boolean onAllShards,
      Predicate<ClientState> audience) {
    int receivers = 0;
    ChannelMessage message = null;
    for (ConnectedClient client : (sharded ? shardChannels : channels).listeners(channel)) {
      message = message == null ? ChannelMessage.ofChannel(sharded, channel, payload) : message;
      if (audience.test(client.state())) {
        send(client, message, onAllShards);
        receivers++;
      }
    }
    if (sharded || patterns.isEmpty()) {
      return receivers;
    }
    for (Listened listened : patterns.all()) {
      if (listened.pattern().matches(channel.array())) {
        ChannelMessage matched = ChannelMessage.ofPattern(listened.text(), channel, payload);
        for (ConnectedClient client : listened.clients()) {
          if (audience.test(client.state())) {
            send(client, matched, onAllShards);
            receivers++;
          }
        }
      }
    }
    return receivers;
  }

  private void send(ConnectedClient client, ChannelMessage message, boolean onAllShards) {
    if (!onAllShards || !client.state().ignoresPublished) {
      outbox.add(client, message);
    }
  }

  /** Invalidates everything that one client has cached. */
  public void invalidateCache(ConnectedClient client) {
    tracking.invalidateAll(client);
  }

  /** Invalidates cached keys that another shard may change from now on. */
  public void invalidateMoved(KeyPredicate moved) {
    tracking.invalidateMoved(moved);
    shard.runEnded();
  }

  /** Ends the subscriptions to shard channels that another shard serves now. */
  public void unsubscribeMoved(Predicate<Bytes> moved) {
    for (Bytes name : shardChannels.names().stream().filter(moved).toList()) {
      for (ConnectedClient client : List.copyOf(shardChannels.listeners(name))) {
        if (client.state().viaEndpoint) {
          // The endpoint has subscribed on the new owner too.
          continue;
        }
        unsubscribe(client, Kind.SHARD_CHANNEL, name);
        int remaining = client.state().subscriptions.confirmed(Kind.SHARD_CHANNEL);
        outbox.add(client, new ShardUnsubscription(name, remaining));
      }
    }
    shard.runEnded();
  }

  public boolean publishesKeyspaceEvents() {
    return events.isOn();
  }

  /** Which events of keys are published: the letters of {@code notify-keyspace-events}. */
  public void configureEvents(String letters) {
    eventLetters = letters;
    events.configure(letters);
    if (events.isOn()) {
      shard.changes().subscribe(events);
    } else {
      shard.changes().unsubscribe(events);
    }
  }

  /** Returns a listener that collects the events of scratch databases; null if events are off. */
  public @Nullable KeyChangeListener collectEvents(Keyspaces scratch, Consumer<KeyEvent> sink) {
    return events.isOn() ? KeyEvent.collector(scratch, eventLetters, sink) : null;
  }

  /** Whether an event depends on the type of a value that is overwritten. */
  public boolean reportsOverwrites() {
    return events.reportsOverwrites();
  }

  /** Makes changes without their own keyspace events, because others were collected for them. */
  public <T> T withoutEvents(Supplier<T> changes) {
    eventsReplaced = true;
    try {
      return changes.get();
    } finally {
      eventsReplaced = false;
    }
  }

  /** Publishes a collected event, on this node alone. */
  public void publishEvent(Bytes channel, byte[] payload) {
    deliver(false, channel, payload, false);
  }

  // --- MONITOR

  /** This client sees every command from now on. */
  public void monitor(ConnectedClient client) {
    client.state().monitoring = true;
    monitors.add(client);
  }

  /** Whether anybody looks on. */
  public boolean isMonitored() {
    return !monitors.isEmpty();
  }

  /**
   * A command has run: those who look on see it.
   *
   * @param fromScript a script has called it
   */
  public void ran(Args args, Secrets secrets, ClientState client, boolean fromScript) {
    MonitorLine line = new MonitorLine(args, secrets, client, fromScript, Instant.now());
    for (ConnectedClient monitor : monitors) {
      outbox.addEarly(monitor, line);
    }
  }

  // --- tracking

  /** Keys that this client reads, or all with these prefixes, are watched over for it. */
  public void track(ConnectedClient client, TrackingState state, List<Bytes> prefixes) {
    tracking.enable(client, state, prefixes);
    shard.changes().subscribe(tracking);
  }

  public void untrack(ConnectedClient client) {
    if (client.state().tracking != null) {
      tracking.disable(client);
      if (!tracking.isOn()) {
        shard.changes().unsubscribe(tracking);
      }
    }
  }

  /** The directive {@code tracking-table-max-keys}. */
  public void limitTrackedKeys(long maxKeys) {
    tracking.limit(maxKeys);
  }

  // --- PUBSUB

  /** Channels with listeners; all, or those that match. */
  public List<Bytes> channels(boolean sharded, @Nullable GlobPattern pattern) {
    List<Bytes> names = new ArrayList<>();
    for (Bytes name : (sharded ? shardChannels : channels).names()) {
      if (pattern == null || pattern.matches(name.array())) {
        names.add(name);
      }
    }
    return names;
  }

  public int listenerCount(boolean sharded, Bytes channel) {
    return (sharded ? shardChannels : channels).listeners(channel).size();
  }

  public int patternCount() {
    return patterns.size();
  }
}
