package io.engramdb.node.checkpoint;

import io.engramdb.txlog.api.MemberMessages;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The other members of the shard, as far as snapshots go between them.
 *
 * @param messages the way to them
 * @param holders who of them has data, as it is now
 * @param alone whether there are no others at all, with data or without
 * @param votes whether this member has a vote, or will have
 * @param mayBeginEmpty whether this member may begin without what the shard began with, and fetch
 *     it: true if its configuration names other members
 * @param reader reads files for others, one piece after the other
 * @param bytesPerSecond how fast a snapshot is fetched at most
 * @param restart begins the node anew, with what its directory holds then; any thread
 */
public record SnapshotPeers(
    MemberMessages messages,
    Supplier<Holders> holders,
    BooleanSupplier alone,
    boolean votes,
    boolean mayBeginEmpty,
    Executor reader,
    LongSupplier bytesPerSecond,
    Runnable restart) {

  /**
   * Those that hold data.
   *
   * @param all their names, snapshotters included
   * @param snapshotters those of them that are there for nothing but snapshots
   */
  public record Holders(List<String> all, List<String> snapshotters) {}

  /** A voter among data nodes alone. */
  public SnapshotPeers(
      MemberMessages messages,
      List<String> dataMembers,
      boolean alone,
      Executor reader,
      LongSupplier bytesPerSecond,
      Runnable restart) {
    this(
        messages,
        () -> new Holders(dataMembers, List.of()),
        () -> alone,
        true,
        false,
        reader,
        bytesPerSecond,
        restart);
  }

  List<String> dataMembers() {
    return holders.get().all();
  }

  List<String> snapshotters() {
    return holders.get().snapshotters();
  }

  /** Whether this member copies snapshots of snapshotters while it does not lead. */
  boolean copiesAsReplica() {
    return votes && !snapshotters().isEmpty();
  }

  /** Whether there are both a snapshotter and other data nodes, which copy its snapshots. */
  boolean replicasCopy() {
    return copiesAsReplica() && dataMembers().size() > snapshotters().size();
  }
}
