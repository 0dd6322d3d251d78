package io.engramdb.node.importer;

import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * What the attempts of an import share, and the checks that both methods make. One thread, but any
 * may warn, report the stage, request the stop and call {@link #ownsTarget}.
 */
final class ImportJob {
  private static final int MAX_WARNINGS = 10_000;

  /** SWAPDB looks like a write without an event, so the first ones only cause a new scan. */
  private static final int MAX_MISSED_WRITES = 2;

  /** How far the current attempt has come. */
  enum Stage {
    CONNECTING,
    COPYING,
    COPIED
  }

  private final ImportOptions options;
  private final ImportProgress progress;
  private final AtomicBoolean stop;
  private final SourceWriters writers;
  private final TargetWatch watch;
  private final String clientName;
  private final Definitions definitions = new Definitions(this::warn);
  private final Set<String> warnings = new LinkedHashSet<>();
  private final List<ImportTarget> targets = new ArrayList<>();
  private @Nullable Topology targetTopology;
  private volatile Stage stage = Stage.CONNECTING;
  private volatile boolean written;

  /** Whether every key of the target is from this source, so that the import may delete it. */
  private volatile boolean ownsTarget;

  private int missedWrites;

  ImportJob(
      ImportOptions options,
      ImportProgress progress,
      AtomicBoolean stop,
      SourceWriters writers,
      TargetWatch watch,
      String clientName) {
    this.options = options;
    this.progress = progress;
    this.stop = stop;
    this.writers = writers;
    this.watch = watch;
    this.clientName = clientName;
  }

  ImportOptions options() {
    return options;
  }

  ImportProgress progress() {
    return progress;
  }

  AtomicBoolean stop() {
    return stop;
  }

  SourceWriters writers() {
    return writers;
  }

  Definitions definitions() {
    return definitions;
  }

  /** Examines the target before the first attempt. */
  void claimTarget(SourceAndTarget sides) throws IOException {
    watch.requireNoOtherImport(sides.targetTopology());
    boolean empty = true;
    for (ServerAddress primary : sides.targetTopology().primaries()) {
      Object keyspace = sides.target().ask(primary, "INFO", "keyspace");
      empty &= !Connection.text(keyspace).contains("keys=");
    }
    if (!empty && options.targetKeys() == ImportOptions.TargetKeys.REFUSE) {
      throw new ImportException(
          "the target has keys already; --resume continues an earlier import of this source, and"
              + " --into-existing adds to them");
    }
    written = !empty && options.targetKeys() == ImportOptions.TargetKeys.RESUME;
    ownsTarget = (empty || written) && !options.singleShard();
    if (!written) {
      definitions.keepExisting(sides);
    }
  }

  void beginAttempt(SourceAndTarget sides) throws IOException {
    targetTopology = sides.targetTopology();
    checkTarget();
  }

  /** Connects to the target until the end of the attempt. */
  ImportTarget openTarget(SourceAndTarget sides) throws IOException {
    targets.add(ImportTarget.open(sides.targetTopology(), clientName));
    return targets.getLast();
  }

  /** Whether a shard of the target has failed over, or was lost in another way. */
  boolean targetWasInterrupted() {
    return targets.stream().anyMatch(ImportTarget::wasInterrupted);
  }

  /** Waits for outstanding writes, which must not overtake those of the next attempt. */
  Stage endAttempt() {
    targets.forEach(ImportTarget::drainAndClose);
    targets.clear();
    Stage reached = stage;
    stage = Stage.CONNECTING;
    return reached;
  }

  synchronized void copyHasBegun() {
    written = true;
    stage = stage == Stage.CONNECTING ? Stage.COPYING : stage;
  }

  synchronized void copyIsComplete() {
    written = true;
    stage = Stage.COPIED;
  }

  /** Whether the target may have keys of this source. */
  boolean hasWritten() {
    return written;
  }

  boolean ownsTarget() {
    return ownsTarget;
  }

  /** Call often. */
  void check() throws IOException {
    if (stop.get()) {
      throw new ImportException("it was told to end before it had what it was to wait for");
    }
    writers.check();
  }

  /** Call about once a second. */
  void checkTarget() throws IOException {
    Topology topology = Objects.requireNonNull(targetTopology);
    if (watch.hasEvicted(topology)) {
      if (options.targetKeys() != ImportOptions.TargetKeys.KEEP || ownsTarget) {
        throw new ImportException("the target has evicted keys: it needs more memory or shards");
      }
      warn("the target has evicted keys, which may include imported ones");
    }
    if (ownsTarget && watch.hasOtherWriter(topology)) {
      ownsTarget = false;
      warn("another client writes to the target, so the import can't repair an interruption");
    }
  }

  /** Returns the failure for a write that the source has not announced. */
  IOException missedWrite(Key key) {
    String message = "the source has changed " + key + " without an event: " + ChangedKeys.ADVICE;
    return ++missedWrites > MAX_MISSED_WRITES
        ? new ImportException(message)
        : new CopyInterruptedException(message, true);
  }

  /** The state in the result. */
  String state() {
    return switch (options.until()) {
      case SNAPSHOT -> "snapshot";
      case CAUGHT_UP -> "caught up";
      case CUT_OVER -> "cut over";
      case TOLD -> "stopped";
    };
  }

  /** Shows each warning once. */
  synchronized void warn(String message) {
    if (warnings.size() < MAX_WARNINGS ? warnings.add(message) : !warnings.contains(message)) {
      progress.say("warning: " + message);
    }
  }

  synchronized List<String> warnings() {
    return List.copyOf(warnings);
  }
}
