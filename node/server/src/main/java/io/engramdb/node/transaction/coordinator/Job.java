package io.engramdb.node.transaction.coordinator;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.transaction.v1.Age;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Work that must run atomically: a command, or the commands of a transaction.
 *
 * @param <T> its result
 */
public final class Job<T> {
  /** What a job may share with others, and how it commits. */
  public enum Mode {
    /** Needs no lock, unless its keys keep changing. */
    READ,
    /** May join a group. */
    WRITE,
    /** Takes an element for a blocked client: runs alone, and not after that client has gone. */
    TAKE
  }

  /** Fails with a {@link CommandError} or an {@link Interruption}. */
  public final CompletableFuture<T> result = new CompletableFuture<>();

  final Mode mode;
  final Set<DatabaseKey> keys;
  final long sizeBytes;
  final Age age;

  /** When it fails if it is still undecided. */
  long deadlineMs;

  /** How many scripts it runs. */
  public int scripts;

  /** Whether it makes further calls after the first replies, for which a group would wait. */
  public boolean runsInSteps;

  /** Null unless the client's endpoint relies on receipts. */
  public @Nullable JobReceipt<T> receipt;

  private long excusedMs;

  private final Function<Attempt, CompletableFuture<T>> program;

  /**
   * A job that is not submitted.
   *
   * @param keys those that it declares
   * @param program adds its commands to an attempt, once for each attempt
   */
  public Job(
      Mode mode,
      Set<DatabaseKey> keys,
      long sizeBytes,
      Age age,
      Function<Attempt, CompletableFuture<T>> program) {
    this.mode = mode;
    this.keys = keys;
    this.sizeBytes = sizeBytes;
    this.age = age;
    this.program = program;
  }

  /** Postpones the deadline by time in which a script ran, up to the limit of its scripts. */
  void excuse(long ms) {
    long granted = Math.min(ms, scripts * ScriptHost.MAX_RUN_MS - excusedMs);
    excusedMs += granted;
    deadlineMs += granted;
  }

  /** Returns what delivers the result, once the attempt has committed. */
  CompletableFuture<Runnable> runIn(Attempt attempt) {
    return program
        .apply(attempt)
        .thenApply(
            value -> {
              if (receipt != null) {
                attempt.receipts.add(this, receipt, value);
              }
              return () -> result.complete(value);
            });
  }
}
