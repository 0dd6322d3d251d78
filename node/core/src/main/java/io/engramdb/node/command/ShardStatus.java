package io.engramdb.node.command;

import io.engramdb.node.base.Endpoint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Port: where this node's shard stands, for INFO, ROLE, CLUSTER and their like. Implemented by the
 * wiring. Shard thread only; every method answers at once from what is known.
 */
public interface ShardStatus {

  /** Progress of a planned hand-over, as INFO names it. */
  enum Failover {
    NONE("no-failover"),
    WAITING_FOR_SYNC("waiting-for-sync"),
    IN_PROGRESS("failover-in-progress");

    private final String wireName;

    Failover(String wireName) {
      this.wireName = wireName;
    }

    public String wireName() {
      return wireName;
    }
  }

  /** This node. */
  ShardMember self();

  /** All members, this node and log-only voters included, in configured order. */
  List<ShardMember> members();

  /** The address of a member that clients are told. */
  default Endpoint announced(ShardMember member) {
    return member.endpoint();
  }

  /** The address of a member in the replica lists of INFO and ROLE. */
  default Endpoint announcedAsReplica(ShardMember member) {
    return member.endpoint();
  }

  /** Those that ask to join. */
  default List<ShardMember> newcomers() {
    return List.of();
  }

  /** The voter that is primary as far as this node knows; null if there is none just now. */
  @Nullable ShardMember primary();

  /** Whether this node accepts writes: elected, caught up, waited out. */
  boolean isPrimary();

  /** Lower-case name of the shard's state: {@code leading}, {@code following}, … */
  String stateName();

  /** Whether this node can't serve its data yet (restoring, rebuilding). */
  boolean loading();

  /** The progress of a start or a rebuild; null if none is running. */
  default @Nullable LoadStatus loadStatus() {
    return null;
  }

  /** Raft term. */
  long term();

  /** Epoch of the newest record that this node wrote or applied. */
  long epoch();

  /** Newest log index known to be committed. */
  long commitIndex();

  /** Newest log index that the data holds; on the primary records in flight are beyond it. */
  long appliedIndex();

  /** Newest log index that this node has appended. */
  long lastIndex();

  /** Oldest log index that this node still has. */
  long firstIndex();

  /** Sequence of the newest record written (primary) or applied (replica). */
  long recordSequence();

  /** Records that are appended and not committed. */
  int recordsInFlight();

  /** Bytes of the records in flight. */
  long bytesInFlight();

  /** Clients whose last command answers later, or whose next one may not run yet. */
  int waitingClients();

  BlockingStatus blocking();

  ClientTotals clientTotals();

  /** Replies that wait for a commit. */
  int parkedReplies();

  /** Milliseconds for which the primary may still answer reads; 0 without a lease. */
  long leaseRemainingMs();

  /** Shard time of the primary's last sign of life, Unix milliseconds; 0 if there was none. */
  long primaryContactMs();

  /** What the primary knows of every other voter; empty on a replica. */
  List<PeerPosition> peers();

  /** Replicas of other makes that this node serves. */
  default List<AttachedReplica> attachedReplicas() {
    return List.of();
  }

  /** Bytes of the log on this node's disk. */
  long logSizeBytes();

  /** Whether the log disk is below its reserve. */
  boolean logDiskLow();

  /** Whether a feature is filling the shard, as when its cluster joins a group of regions. */
  default boolean holdsIncompleteCopy() {
    return false;
  }

  Failover failover();

  /** The link of this primary to the server that it follows; null if there is none. */
  default @Nullable SourceStatus source() {
    return null;
  }

  /** What goes between this node's snapshots and the others'. */
  default SnapshotTraffic snapshotTraffic() {
    return SnapshotTraffic.NONE;
  }

  /** Snapshots of this node. */
  default SnapshotStatus snapshots() {
    return SnapshotStatus.NONE;
  }

  /** Snapshots of this shard in a store. */
  default SnapshotStoreStatus snapshotStore() {
    return SnapshotStoreStatus.NONE;
  }

  /** The shard's archived log. */
  default ArchiveStatus archive() {
    return ArchiveStatus.NONE;
  }
}
