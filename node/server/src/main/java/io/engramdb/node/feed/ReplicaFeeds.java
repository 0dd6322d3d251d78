package io.engramdb.node.feed;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.checkpoint.BackgroundReservation;
import io.engramdb.node.checkpoint.Genesis;
import io.engramdb.node.checkpoint.SnapshotSettings;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.command.PushMessage;
import io.engramdb.node.command.ReplicaState;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.SnapshotStatus;
import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.feature.Features;
import io.engramdb.node.session.SessionRegistry;
import io.engramdb.node.shard.ShardQuestion;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.Workers;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.txlog.api.TxLog;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicas of other makes, each with a {@link ReplicaFeed} on a thread of its own. What a feed
 * sends goes to the connection on the shard's thread, one piece at a time, and the next one only
 * when little waits for the replica. {@link #attach} on the shard's thread.
 */
public final class ReplicaFeeds implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaFeeds.class);

  /** Replicas that are served at a time; each costs a thread and reads the log. */
  private static final int MAX_FEEDS = 16;

  /** Bytes that may wait for a replica before its feed waits. */
  private static final long HIGH_WATER_BYTES = 1 << 20;

  private static final int LOOK_AGAIN_MS = 2;
  private static final long MS_PER_SECOND = 1000;

  private final Configuration configuration;
  private final SnapshotSettings snapshots;
  private final DurableShard durable;
  private final SessionRegistry sessions;
  private final CommittedLog log;
  private final Features features;
  private final ShardScheduler scheduler;
  private final ShardQuestion shard;
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

  /** Who is served; shard thread only. */
  private final Map<ClientState, ReplicaFeed> served = new LinkedHashMap<>();

  private volatile boolean closed;

  public ReplicaFeeds(
      Configuration configuration,
      SnapshotSettings snapshots,
      DurableShard durable,
      SessionRegistry sessions,
      TxLog log,
      Features features,
      ShardScheduler scheduler) {
    this.configuration = configuration;
    this.snapshots = snapshots;
    this.durable = durable;
    this.sessions = sessions;
    this.log = CommittedLog.of(log);
    this.features = features;
    this.scheduler = scheduler;
    shard = new ShardQuestion(scheduler);
  }

  /** Begins to serve a client; null, or why it can't be. */
  public @Nullable String attach(ClientState client) {
    ReplicaState replica = client.replica;
    Genesis genesis = durable.genesis();
    if (replica == null || genesis == null || !durable.shard().state().showsData()) {
      return "this node can't serve a replica just now";
    }
    if (replica.slotFilter != null && !durable.shard().keyspaces().hasSlots()) {
      return "slot-filter needs cluster mode";
    }
    Keyspaces keyspaces = durable.shard().keyspaces();
    for (int i = 0; replica.slotFilter != null && i < keyspaces.count(); i++) {
      String reason = keyspaces.database(i).refuseMove(replica.slotFilter);
      if (reason != null) {
        return reason;
      }
    }
    if (threads.size() >= MAX_FEEDS) {
      return "there are " + MAX_FEEDS + " replicas already";
    }
    BackgroundReservation memory = new BackgroundReservation(durable.shard().forFeatures(), shard);
    ReplicaFeed feed =
        new ReplicaFeed(
            new Node(genesis, memory),
            new Connection(client.id, replica),
            new ReplicaFeed.Request(
                replica.partial,
                replica.takesEndMark,
                replica.functionsOnly,
                replica.partial && replica.listeningPort > 0,
                replica.takesLogIndex,
                replica.takesSlots,
                filter(replica.slotFilter)),
            ReplicationIds.create(genesis.incarnation(), keyspaces.source().replicationId()),
            Workers.SYSTEM);
    Thread thread =
        Thread.ofPlatform()
            .daemon()
            .name("replica-" + client.id)
            .unstarted(() -> run(feed, client, memory));
    threads.add(thread);
    served.put(client, feed);
    thread.start();
    return null;
  }

  private @Nullable SlotFilter filter(@Nullable SlotSet slots) {
    return slots == null
        ? null
        : new SlotFilter(
            durable.exportSlots(slots),
            new CommandKeys(features)::slotsOf,
            KeyedState.allOf(durable.shard().keyspaces()));
  }

  /** Whether a replication id belongs to a replica of this shard. Waits for the shard thread. */
  public boolean isOwnReplica(String id) {
    Genesis genesis = shard.ask(durable::genesis);
    // A shard serves no replica before its first record is committed.
    return genesis != null && ReplicationIds.descendsFrom(id, genesis.incarnation());
  }

  /** Ends the connections of all who replicate from here. Shard thread only. */
  public void leave() {
    sessions.kill(each -> served.containsKey(each.state()));
  }

  /**
   * How many have acknowledged everything up to a position of the log; those that have not are
   * asked. Shard thread only.
   */
  public int copies(long index) {
    int copies = 0;
    for (Map.Entry<ClientState, ReplicaFeed> each : served.entrySet()) {
      ReplicaState said = Objects.requireNonNull(each.getKey().replica);
      if (said.takesSlots || said.slotFilter != null) {
        // An importing shard keeps only some of the writes.
        continue;
      }
      ReplicaFeed feed = each.getValue();
      if (said.acknowledgedMs > 0 && feed.indexAt(said.acknowledgedOffset) >= index) {
        copies++;
      } else {
        feed.askForOffset();
      }
    }
    return copies;
  }

  private void run(ReplicaFeed feed, ClientState client, BackgroundReservation memory) {
    LOG.info("{} is a replica from now on", client.address);
    try {
      feed.run();
    } catch (InterruptedException e) {
      // The node ends.
      Thread.currentThread().interrupt();
    } catch (Throwable e) {
      // Whatever it is: a connection that nobody serves must not stay.
      if (closed) {
        return;
      }
      LOG.info("the replica {} is served no more: {}", client.address, e.toString());
      scheduler.execute(() -> sessions.kill(each -> each.state() == client));
    } finally {
      threads.remove(Thread.currentThread());
      if (!closed) {
        scheduler.execute(() -> served.remove(client));
        memory.release();
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    threads.forEach(Thread::interrupt);
  }

  /** Bytes as they are. */
  private static final class Piece extends PushMessage {
    Piece(byte[] bytes) {
      keep(2, bytes);
      keep(3, bytes);
    }

    @Override
    public void writeTo(ReplyWriter writer) {
      throw new IllegalStateException("its bytes are there already");
    }
  }

  /** The way to one replica. */
  private final class Connection implements ReplicaFeed.Peer {
    private final long clientId;
    private final ReplicaState replica;

    Connection(long clientId, ReplicaState replica) {
      this.clientId = clientId;
      this.replica = replica;
    }

    @Override
    public void sent(long index) {
      replica.sentIndex = index;
    }

    @Override
    public void send(byte[] bytes) throws IOException {
      CompletableFuture<Boolean> done = new CompletableFuture<>();
      scheduler.execute(() -> deliver(new Piece(bytes), done));
      try {
        if (!done.get()) {
          throw new IOException("its connection is closed");
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("the node ends", e);
      } catch (ExecutionException e) {
        throw new IllegalStateException(e.getCause());
      }
    }

    @Override
    public boolean hasAcknowledged() throws IOException {
      return shard
          .ask(
              () -> {
                ConnectedClient client = sessions.find(clientId);
                ReplicaState replica = client == null ? null : client.state().replica;
                return Optional.ofNullable(replica).map(state -> state.acknowledgedMs > 0);
              })
          .orElseThrow(() -> new IOException("its connection is closed"));
    }

    private void deliver(Piece piece, CompletableFuture<Boolean> done) {
      ConnectedClient client = sessions.find(clientId);
      if (client != null) {
        client.push(piece, 0);
      }
      awaitRoom(done);
    }

    private void awaitRoom(CompletableFuture<Boolean> done) {
      ConnectedClient client = sessions.find(clientId);
      if (client == null) {
        done.complete(false);
      } else if (client.outputBytes() <= HIGH_WATER_BYTES) {
        done.complete(true);
      } else {
        scheduler.schedule(() -> awaitRoom(done), LOOK_AGAIN_MS);
      }
    }
  }

  /** This node, asked from a feed's thread. */
  private final class Node implements ReplicaFeed.Member {
    private final Genesis genesis;
    private final BackgroundReservation memory;
    private final CommandTable commands = durable.shard().commandTable();

    Node(Genesis genesis, BackgroundReservation memory) {
      this.genesis = genesis;
      this.memory = memory;
    }

    @Override
    public ModuleTypes moduleTypes() {
      return features.valueTypes();
    }

    @Override
    public CommandTable commands() {
      return commands;
    }

    @Override
    public void reserve(long bytes) throws IOException {
      memory.resize(bytes);
    }

    @Override
    public void reserveToConvert(SnapshotManifest snapshot) throws IOException {
      memory.forConverting(snapshot.sizeBytes());
    }

    @Override
    public long appliedIndex() {
      return shard.ask(() -> durable.appliedIndex());
    }

    @Override
    public CommittedLog log() {
      return log;
    }

    @Override
    public SnapshotStatus snapshots() {
      return shard.ask(() -> durable.snapshotStatus());
    }

    @Override
    public @Nullable String startSnapshot() {
      return shard.ask(() -> durable.startSnapshot());
    }

    @Override
    public @Nullable SnapshotManifest newest() throws IOException {
      List<SnapshotManifest> kept = snapshots.directory().kept(genesis.incarnation(), 1);
      return kept.isEmpty() ? null : kept.getFirst();
    }

    @Override
    public SeekableByteChannel open(SnapshotManifest snapshot) throws IOException {
      return snapshots.directory().openFile(snapshot);
    }

    @Override
    public long pingMs() {
      return configuration.number("repl-ping-replica-period") * MS_PER_SECOND;
    }
  }
}
