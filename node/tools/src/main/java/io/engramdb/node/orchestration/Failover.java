package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.AdminRetry;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.snapshot.time.RunningClock;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A planned change of a shard's primary. */
public final class Failover {

  /** The outcome; {@code changed} is false if the target was the primary already. */
  public record Result(String shard, String previous, String primary, boolean changed) {}

  private static final Duration MIN_PAUSE = Duration.ofMillis(500);

  private Failover() {}

  /**
   * Transfers leadership and waits until the new primary serves.
   *
   * @param selector a shard id or member name; needed only if several shards would match
   * @param target null for the replica that has applied the most
   */
  public static Result run(
      ClusterAccess connection,
      @Nullable String selector,
      @Nullable String target,
      Duration timeout) {
    return transfer(connection, choose(connection, selector, target), timeout);
  }

  /** The same, but the successor may first warm up for at most {@code warmUpLimit}. */
  public static Result runWarm(
      ClusterAccess connection,
      @Nullable String selector,
      @Nullable String target,
      Duration warmUpLimit,
      Duration timeout,
      Consumer<String> progress) {
    Result result = choose(connection, selector, target);
    ObservedMember successor =
        connection.observeDataNodes().shard(result.shard()).member(result.primary()).orElse(null);
    if (result.changed() && successor != null && connection.warmUp(successor)) {
      progress.accept(
          result.primary() + " is warming up, which can take minutes; --now skips that");
      long startNanos = RunningClock.nanoTime();
      do {
        Poll.pause(MIN_PAUSE);
      } while (RunningClock.nanoTime() - startNanos < warmUpLimit.toNanos()
          && connection.warmUp(successor));
    }
    return transfer(connection, result, timeout);
  }

  private static Result choose(
      ClusterAccess connection, @Nullable String selector, @Nullable String target) {
    ObservedCluster cluster = connection.observeDataNodes();
    ObservedShard shard =
        selector != null
            ? cluster.shard(selector)
            : cluster.only(
                each -> target == null || each.member(target).isPresent(), "member " + target);
    String previous = shard.requirePrimary().name();
    // Chosen once, so that a retry cannot transfer leadership back.
    String next = target == null ? bestReplica(shard) : eligible(shard, target);
    return new Result(shard.id(), previous, next, !next.equals(previous));
  }

  /**
   * Repeats a transfer that a busy target has missed. The shard holds its clients during each
   * attempt, so it then serves for at least twice as long, and no attempt starts without its time.
   */
  private static Result transfer(ClusterAccess connection, Result result, Duration timeout) {
    long endNanos = RunningClock.nanoTime() + timeout.toNanos();
    while (true) {
      long startNanos = RunningClock.nanoTime();
      try {
        return attempt(connection, result, Duration.ofNanos(endNanos - startNanos));
      } catch (AdminException e) {
        long attemptNanos = RunningClock.nanoTime() - startNanos;
        long pauseNanos = Math.max(MIN_PAUSE.toNanos(), 2 * attemptNanos);
        if (e.reason() != Reason.OPERATION_FAILED
            || endNanos - RunningClock.nanoTime() < pauseNanos + attemptNanos
            || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        LockSupport.parkNanos(pauseNanos);
      }
    }
  }

  private static Result attempt(ClusterAccess connection, Result result, Duration timeout) {
    String next = result.primary();
    return AdminRetry.within(
        timeout,
        remaining -> {
          ObservedMember primary =
              connection.observeDataNodes().shard(result.shard()).requirePrimary();
          if (primary.name().equals(next)) {
            return result;
          }
          connection.failover(primary, next, remaining);
          throw new AdminException(Reason.BUSY, next + " is elected but does not serve yet");
        });
  }

  private static String bestReplica(ObservedShard shard) {
    return shard.members().stream()
        .filter(
            member ->
                member.up() && !member.primary() && member.info().getRole() == MemberRole.DATA)
        .max(Comparator.comparingLong(ObservedMember::appliedIndex))
        .orElseThrow(() -> new AdminException(Reason.FAILED_PRECONDITION, "no replica is up"))
        .name();
  }

  private static String eligible(ObservedShard shard, String target) {
    ObservedMember member =
        shard
            .member(target)
            .orElseThrow(
                () -> new AdminException(Reason.NOT_FOUND, "the shard has no member " + target));
    if (!member.up()) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION, target + " is not up: " + member.detail());
    }
    return target;
  }
}
