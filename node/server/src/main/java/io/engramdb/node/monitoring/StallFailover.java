package io.engramdb.node.monitoring;

import io.engramdb.node.durability.DurabilitySettings;
import io.engramdb.node.peer.SilentMembers;
import io.engramdb.snapshot.time.RunningClock;
import io.engramdb.txlog.api.LogStatus;
import io.engramdb.txlog.ratis.RatisTxLog;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up Raft leadership on behalf of an unresponsive shard thread. No lease is released, so the
 * successor waits it out as after a crash. Used by the watchdog thread only.
 */
public final class StallFailover {
  private static final Logger LOG = LoggerFactory.getLogger(StallFailover.class);
  private static final long TRANSFER_TIMEOUT_MS = 1000;

  private final RatisTxLog log;
  private final Supplier<List<String>> otherDataMembers;
  private final SilentMembers silent;
  private final BiConsumer<String, Throwable> fatal;

  /** The term in which each member was last chosen during this stall; it may be stuck too. */
  private final Map<String, Long> chosenInTerm = new HashMap<>();

  private CompletableFuture<Void> resignation = CompletableFuture.completedFuture(null);
  private long resignedTerm;
  private long resignedNanos;
  private long attempts;

  public StallFailover(
      RatisTxLog log,
      Supplier<List<String>> otherDataMembers,
      SilentMembers silent,
      BiConsumer<String, Throwable> fatal) {
    this.log = log;
    this.otherDataMembers = otherDataMembers;
    this.silent = silent;
    this.fatal = fatal;
  }

  /** Resigns if this node leads and another data node could take over; returns whether it did. */
  boolean resignIfLeader() {
    LogStatus status = log.status();
    if (!status.leading() || !resignation.isDone()) {
      return false;
    }
    long sinceMs = TimeUnit.NANOSECONDS.toMillis(RunningClock.nanoTime() - resignedNanos);
    if (status.term() == resignedTerm) {
      if (sinceMs > DurabilitySettings.DEFAULT_STEP_DOWN_WITHIN_MS) {
        fatal.accept(
            "the watchdog could not step down",
            new IllegalStateException("still the leader of term " + resignedTerm));
      }
      return false;
    }
    Optional<String> successor = successor(status);
    // Backs off, in case all data nodes are slow and pass the role around.
    if (successor.isEmpty() || (attempts > 0 && sinceMs < attempts * TRANSFER_TIMEOUT_MS)) {
      return false;
    }
    resignedTerm = status.term();
    resignedNanos = RunningClock.nanoTime();
    attempts++;
    chosenInTerm.put(successor.get(), resignedTerm);
    LOG.warn("The shard thread is unresponsive: transferring leadership to {}", successor.get());
    resignation = log.resign(resignedTerm, successor.get(), TRANSFER_TIMEOUT_MS);
    return true;
  }

  /** Whether clients have another primary to go to. */
  boolean anotherDataNodeLeads() {
    String leader = log.status().leader();
    return leader != null && otherDataMembers.get().contains(leader);
  }

  /** Called while the shard thread is responsive. */
  void reset() {
    chosenInTerm.clear();
    attempts = 0;
  }

  private Optional<String> successor(LogStatus status) {
    List<String> dataNodes = otherDataMembers.get();
    return status.peers().stream()
        .filter(peer -> dataNodes.contains(peer.name()) && silent.answers(peer))
        .filter(peer -> peer.matchIndex() >= 0)
        .min(
            Comparator.<LogStatus.Peer>comparingLong(
                    peer -> chosenInTerm.getOrDefault(peer.name(), 0L))
                .thenComparingLong(peer -> -peer.matchIndex()))
        .map(LogStatus.Peer::name);
  }
}
