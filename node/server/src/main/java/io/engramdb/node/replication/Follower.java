package io.engramdb.node.replication;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.command.SourceStatus;
import io.engramdb.node.engine.ReplicationSource;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sees to it that the shard follows the server that its log names, as long as this node is the
 * primary. Shard thread only.
 */
public final class Follower implements AutoCloseable {

  /** What it needs of its node. */
  public interface Node {
    /** How to log in there, as configured now. Any thread. */
    ServerAddress address(String host, int port);

    /** The address to report to the source; the host may be empty. Any thread. */
    Endpoint announced();

    /** Whether the id belongs to a replica of this shard. Any thread but the shard's. */
    boolean isOwnReplica(String replicationId);

    /** Leaves those who replicate from here: they begin anew once the data here are whole again. */
    void leaveReplicas();

    /** Host and port of the server to follow if the log does not say; none for nobody. */
    List<String> configured();
  }

  private final Shard shard;
  private final ShardScheduler scheduler;
  private final Node node;
  private final InstantSource clock;
  private @Nullable Following following;

  /** Ended by a rollback. Its successor must pause, or it would copy and roll back in a loop. */
  private @Nullable Following rolledBack;

  /** One server that is followed. */
  private record Following(BatchRunner runner, SourceReader reader, Thread thread) {}

  public Follower(Shard shard, ShardScheduler scheduler, Node node, InstantSource clock) {
    this.shard = shard;
    this.scheduler = scheduler;
    this.node = node;
    this.clock = clock;
  }

  /** Begins to follow, or ends it; to be called again and again. */
  public void look() {
    Following present = following;
    if (present != null && !present.runner.isWanted()) {
      rolledBack = present.runner.rollback() == null ? null : present;
      close();
    }
    if (following != null || shard.state() != ShardState.LEADING) {
      return;
    }
    ReplicationSource source = shard.keyspaces().source();
    if (!source.isDecided()) {
      followConfigured();
    }
    if (source.exists()) {
      begin(source);
    }
  }

  private void followConfigured() {
    List<String> configured = node.configured();
    if (!configured.isEmpty()) {
      BatchRunner.follow(shard, configured.getFirst(), Long.parseLong(configured.getLast()));
    }
  }

  private void begin(ReplicationSource source) {
    shard.endWaits();
    ServerAddress address = node.address(source.host(), source.port());
    BatchRunner runner = new BatchRunner(shard, scheduler, node::leaveReplicas);
    SourceReader reader =
        new SourceReader(
            address,
            () -> node.address(address.host(), address.port()),
            node::announced,
            node::isOwnReplica,
            source.offset(),
            runner,
            new ShardTarget(address, shard.keyspaces().count(), runner),
            clock);
    if (rolledBack != null) {
      reader.inherit(rolledBack.reader, Objects.requireNonNull(rolledBack.runner.rollback()));
      rolledBack = null;
    }
    Thread thread = Thread.ofPlatform().daemon().name("source-" + address).start(reader);
    following = new Following(runner, reader, thread);
  }

  /** The link to the source; null if there is none to be. */
  public @Nullable SourceStatus status() {
    Following present = following;
    return present == null || !present.runner.isWanted() ? null : present.reader.status();
  }

  public boolean isLinked() {
    SourceStatus status = status();
    return status != null && status.link() == SourceStatus.Link.CONNECTED;
  }

  @Override
  public void close() {
    Following present = following;
    following = null;
    if (present != null) {
      present.runner.end();
      present.reader.end();
      // It may wait for a shard that runs nothing any more.
      present.thread.interrupt();
    }
  }
}
