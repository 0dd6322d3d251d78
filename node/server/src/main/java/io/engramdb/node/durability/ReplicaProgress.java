package io.engramdb.node.durability;

import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.peer.ShardMessages;
import io.engramdb.node.peer.v1.ProgressQuery;
import io.engramdb.node.peer.v1.ProgressReport;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.txlog.api.LogStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Tracks how far reads on each data replica see the log, for WAIT and {@link RollbackFailover}. The
 * primary queries a replica for an index; the replica reports once it has applied that index and
 * serves reads. Each replica has at most one query outstanding. Shard thread only.
 */
@NullMarked
public final class ReplicaProgress {
  /** Messages can be lost: after this long the replica drops a query and the primary repeats it. */
  private static final long QUERY_LIFETIME_NS = 100_000_000;

  /** A replica that has not reached a queried index for this long is busy or behind. */
  private static final long LAGGING_NS = 3 * QUERY_LIFETIME_NS;

  private static final long POLL_MS = 1;

  private final MessageRouter messages;
  private final ShardScheduler scheduler;
  private final Supplier<List<String>> dataReplicas;
  private final LongSupplier readableIndex;
  private final Runnable expediteDelivery;
  private final Map<String, Replica> replicas = new HashMap<>();
  private WarmUp warmUp = WarmUp.NONE;
  private boolean hasLed;

  private static final class Replica {
    long reportedIndex = -1;
    boolean loading;
    boolean warm;
    boolean askedToWarmUp;
    boolean warmingUp;
    long queriedIndex = -1;
    long queriedAtNs;

    /** When the first query since the last answered one was sent. */
    long unansweredSinceNs;
  }

  /**
   * Creates the tracker of one node, which serves both roles.
   *
   * @param dataReplicas names of the other voters that hold data
   * @param readableIndex newest index that reads on this node see; -1 while it serves none
   * @param expediteDelivery called while a queried index is not readable yet
   */
  public ReplicaProgress(
      MessageRouter messages,
      ShardScheduler scheduler,
      Supplier<List<String>> dataReplicas,
      LongSupplier readableIndex,
      Runnable expediteDelivery) {
    this.messages = messages;
    this.scheduler = scheduler;
    this.dataReplicas = dataReplicas;
    this.readableIndex = readableIndex;
    this.expediteDelivery = expediteDelivery;
    messages.onShardThread(ShardMessages.PROGRESS_QUERY, this::queried);
    messages.onShardThread(ShardMessages.PROGRESS_REPORT, this::reported);
  }

  /**
   * Returns whether a member that has this index on disk counts for WAIT: a log-only voter does, a
   * data replica once it has reported the index. Queries a replica that has not.
   */
  public boolean confirm(String member, long index) {
    if (!dataReplicas.get().contains(member)) {
      return true;
    }
    Replica replica = replicas.computeIfAbsent(member, _ -> new Replica());
    if (replica.reportedIndex >= index) {
      return true;
    }
    long nowNs = scheduler.nanoTime();
    boolean answered = replica.reportedIndex >= replica.queriedIndex;
    if (answered) {
      replica.unansweredSinceNs = nowNs;
    }
    if (answered || nowNs - replica.queriedAtNs >= QUERY_LIFETIME_NS) {
      replica.queriedIndex = index;
      replica.queriedAtNs = nowNs;
      messages.send(
          member, ShardMessages.PROGRESS_QUERY, ProgressQuery.newBuilder().setIndex(index).build());
    }
    return false;
  }

  /** Whether a replica is known to apply the log late, although it may have all of it on disk. */
  public boolean isLagging(String member) {
    Replica replica = replicas.get(member);
    return replica != null
        && replica.reportedIndex < replica.queriedIndex
        && scheduler.nanoTime() - replica.unansweredSinceNs >= LAGGING_NS;
  }

  /** Whether a replica's last report says that it has no data in memory. */
  public boolean isLoading(String member) {
    Replica replica = replicas.get(member);
    return replica != null && replica.loading;
  }

  /** Sets how this node prepares to lead; before it starts. */
  public void warmUpWith(WarmUp own) {
    warmUp = own;
  }

  public WarmUp ownWarmUp() {
    return warmUp;
  }

  /** Whether a replica has led or rehearsed since it started. */
  public boolean isWarm(String member) {
    Replica replica = replicas.get(member);
    return replica != null && replica.warm;
  }

  /** Asks a replica to warm up. Repeat it until it returns false, and then transfer leadership. */
  public boolean awaitsWarmUp(String member) {
    Replica replica = replicas.computeIfAbsent(member, _ -> new Replica());
    replica.warmingUp |= !replica.askedToWarmUp;
    replica.askedToWarmUp = true;
    messages.send(
        member, ShardMessages.PROGRESS_QUERY, ProgressQuery.newBuilder().setWarmUp(true).build());
    return replica.warmingUp;
  }

  /** Whether some data replicas are up, but none has served reads since this node was elected. */
  public boolean areAllLoading(Predicate<String> isUp) {
    List<String> running = dataReplicas.get().stream().filter(isUp).toList();
    return !running.isEmpty()
        && running.stream()
            .map(replicas::get)
            .allMatch(each -> each == null || each.reportedIndex < 0);
  }

  /** Makes {@link #confirm} query every replica again. */
  void forgetReports() {
    replicas.clear();
  }

  /** Called periodically, so that a WAIT that does not block also gets a recent count. */
  public void refresh(LogStatus status) {
    if (!status.leading()) {
      replicas.clear();
      return;
    }
    hasLed = true;
    for (LogStatus.Peer peer : status.peers()) {
      confirm(peer.name(), Math.min(peer.matchIndex(), status.commitIndex()));
    }
  }

  private void reported(String from, ProgressReport report) {
    Replica replica = replicas.get(from);
    if (replica != null) {
      replica.reportedIndex = Math.max(replica.reportedIndex, report.getIndex());
      replica.loading = report.getIndex() < 0;
      replica.warm = report.getWarm();
      replica.warmingUp = report.getWarmingUp();
    }
  }

  private void queried(String primary, ProgressQuery query) {
    if (query.getWarmUp()) {
      warmUp.request();
    }
    reportWhenReadable(primary, query.getIndex(), scheduler.nanoTime());
  }

  private void reportWhenReadable(String primary, long index, long queriedAtNs) {
    long readable = readableIndex.getAsLong();
    if (readable >= index || readable < 0) {
      messages.send(
          primary,
          ShardMessages.PROGRESS_REPORT,
          ProgressReport.newBuilder()
              .setIndex(readable)
              .setWarm(hasLed || warmUp.hasRehearsed())
              .setWarmingUp(warmUp.isPending())
              .build());
    } else if (scheduler.nanoTime() - queriedAtNs < QUERY_LIFETIME_NS) {
      expediteDelivery.run();
      scheduler.schedule(() -> reportWhenReadable(primary, index, queriedAtNs), POLL_MS);
    }
  }
}
