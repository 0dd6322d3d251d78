package io.engramdb.node.spreading;

import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.shard.ShardState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The data node that a {@link PrimarySpreader} observes and acts on. Shard thread only. */
public interface SpreadingMember {

  Site site();

  String shardId();

  ShardState state();

  /** The Raft leader, which may not serve yet; null if unknown or if it holds no data. */
  @Nullable String leader();

  /** The last epoch in which this node was the primary. */
  long epoch();

  long appliedIndex();

  boolean isStopping();

  boolean isMovingSlots();

  /** Whether a leadership transfer would abort work, such as a snapshot or a member change. */
  boolean isBusy();

  /** The other data nodes of the shard. */
  List<String> replicas();

  List<ShardDescriptor> otherShards();

  /** How many leadership transfers this node has begun, for any reason. */
  long transferCount();

  /** Asks a replica to warm up for leading, and returns whether the transfer should wait. */
  default boolean awaitsWarmUp(String target) {
    return false;
  }

  void transferLeadership(String target, Runnable onFailure);

  void send(String member, byte[] message);

  /** Sends to the data nodes of all other shards. */
  void broadcast(byte[] message);
}
