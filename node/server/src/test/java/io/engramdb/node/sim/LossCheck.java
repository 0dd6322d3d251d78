package io.engramdb.node.sim;

import io.engramdb.node.metrics.LatencyHistogram;
import io.engramdb.node.sim.History.Kind;
import io.engramdb.node.sim.History.Operation;
import io.engramdb.node.sim.History.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Judges what async clients lose: in each epoch a suffix of the executed writes, in whole batches,
 * and answered within the window. It then leaves {@link History} every operation that was not lost,
 * to be judged like those of sync clients.
 */
final class LossCheck {
  private static final long MS = 1_000_000;

  /** A reply's way to the client. */
  private static final long TRAVEL_NANOS = MS;

  /** A node's clock may be that much slower than the world's. */
  private static final double CLOCK_ERROR = 1.03;

  /** An operation that a primary has executed; superseded if a later one was serving then. */
  private record Execution(Operation operation, long epoch, long nanos, boolean superseded) {}

  private final SimWorld world;
  private final Consumer<String> violation;
  private final long maxLagMs;
  private final List<Execution> executions = new ArrayList<>();

  /** The first and the last value that each transaction writes. */
  private final Map<String, String> batches = new HashMap<>();

  /** For operations that were executed without a lease: whether a commit has followed. */
  private final Map<Operation, BooleanSupplier> leaseless = new HashMap<>();

  private int lostWrites;

  LossCheck(SimWorld world, long maxLagMs) {
    this.world = world;
    this.violation = world::violation;
    this.maxLagMs = maxLagMs;
  }

  long maxLagMs() {
    return maxLagMs;
  }

  /** Acknowledged writes that {@link #judge} has not found in the log. */
  int lostWrites() {
    return lostWrites;
  }

  void executed(Operation operation, SimNode node) {
    long epoch = node.shard().pipeline().epoch();
    SimNode newest = world.leading();
    boolean superseded = newest != null && newest.shard().pipeline().epoch() > epoch;
    executions.add(new Execution(operation, epoch, world.log().nowNs(), superseded));
    if (!node.shard().lease().isValid(node.scheduler().nanoTime())) {
      LatencyHistogram commits = node.shard().metrics().commitLatency;
      long before = commits.count();
      leaseless.put(operation, () -> commits.count() > before);
    }
  }

  void answered(Operation operation) {
    BooleanSupplier committed = leaseless.remove(operation);
    if (committed != null && operation.outcome == Outcome.DONE && !committed.getAsBoolean()) {
      violation.accept("answered without a lease or a commit: " + operation);
    }
  }

  void batch(String firstValue, String lastValue) {
    batches.put(firstValue, lastValue);
  }

  /** Call before {@link History#violations}, with the same places. */
  void judge(Map<String, Integer> places) {
    batches.forEach(
        (first, last) -> {
          if (places.containsKey(first) != places.containsKey(last)) {
            violation.accept("half a batch is in the log: " + first + ", " + last);
          }
        });
    Map<Long, Execution> firstLost = new HashMap<>();
    for (Execution execution : executions) {
      Operation operation = execution.operation();
      boolean inLog = operation.value == null || places.containsKey(operation.value);
      boolean done = operation.outcome == Outcome.DONE;
      if (done && execution.superseded()) {
        violation.accept("answered while a later primary served: " + operation);
      }
      Execution first = firstLost.get(execution.epoch());
      if (operation.kind == Kind.WRITE && inLog && first != null) {
        violation.accept("no suffix: " + operation + " outlives " + first.operation());
      }
      if (done && !inLog && operation.mayBeLost) {
        if (operation.kind == Kind.WRITE) {
          lostWrites++;
          firstLost.putIfAbsent(execution.epoch(), execution);
        }
        judgeWindow(operation, first == null ? execution : first);
        operation.outcome = Outcome.UNKNOWN;
      }
    }
  }

  private void judgeWindow(Operation lost, Execution first) {
    if (lost.endedNanos - first.nanos() > maxLagMs * MS * CLOCK_ERROR + TRAVEL_NANOS) {
      violation.accept("beyond the window: " + lost + " after " + first.operation());
    }
  }
}
