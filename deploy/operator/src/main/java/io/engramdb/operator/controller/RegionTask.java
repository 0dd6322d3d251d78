package io.engramdb.operator.controller;

import io.engramdb.node.orchestration.Advice;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of a change on its own thread, because a pass must not wait for a copy. */
@NullMarked
final class RegionTask {
  private static final Logger LOG = LoggerFactory.getLogger(RegionTask.class);

  /** The operator repeats the change by itself. */
  private static final Map<Advice, String> WORDING = Map.of(Advice.REPEAT, "");

  private final RegionChange change;
  private final Thread thread;
  private volatile @Nullable String step;
  private volatile @Nullable String failure;
  private volatile long endNanos;
  private volatile boolean cancelled;

  private RegionTask(RegionChange change, Consumer<String> progress) {
    this.change = change;
    // An interrupt also ends the socket calls of a virtual thread.
    thread = Thread.ofVirtual().name("regions").unstarted(() -> run(progress));
  }

  static RegionTask start(RegionChange change, Consumer<String> progress) {
    RegionTask task = new RegionTask(change, progress);
    task.thread.start();
    return task;
  }

  private void run(Consumer<String> progress) {
    try {
      change.run(
          line -> {
            step = line;
            progress.accept(line);
          });
    } catch (IOException e) {
      failure = Advice.reword(String.valueOf(e.getMessage()), WORDING::get);
    } catch (RuntimeException e) {
      LOG.error("Unexpected failure", e);
      failure = e.toString();
    } finally {
      endNanos = System.nanoTime();
    }
  }

  /** False once it is cancelled, also if the spec returns to this change. */
  boolean isFor(RegionChange wanted) {
    return !cancelled && change.equals(wanted);
  }

  boolean isRunning() {
    return thread.isAlive();
  }

  boolean hasEndedFor(Duration time) {
    return !isRunning() && System.nanoTime() - endNanos >= time.toNanos();
  }

  /** Null while it still connects and checks. */
  @Nullable String step() {
    return step;
  }

  @Nullable String failure() {
    return failure;
  }

  void cancel() {
    cancelled = true;
    thread.interrupt();
  }
}
