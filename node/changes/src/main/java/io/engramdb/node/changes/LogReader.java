package io.engramdb.node.changes;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.Futures;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.ChangeStart.From;
import io.engramdb.node.changes.v1.CursorData;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.extension.ServerFeature;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * The change cursor for another feature, with that feature's own {@link ScanOutput}. It has its own
 * workers, so clients of CHANGES cannot delay it.
 *
 * <p>Shard thread only. A result fails with the {@link CommandError} that CHANGES would return, and
 * canceling it ends the work.
 */
public final class LogReader {

  /** The code of the error for a position that is in no log or archive. */
  public static final String EXPIRED = ChangeErrors.EXPIRED;

  /** The code of the error for a cursor of another history. */
  public static final String FOREIGN = ChangeErrors.FOREIGN_CODE;

  /** For {@link #read}: return at the end of the log. */
  public static final long NO_BLOCK = ChangeRead.NO_BLOCK;

  /**
   * The result of a read.
   *
   * @param behind whether acknowledged writes may follow the cursor
   * @param chunks the outputs of the calls, cut at any byte
   */
  public record Page(String cursor, boolean behind, List<ByteString> chunks) {}

  private final ChangesNode node;

  /** Registers the call with this name, by which the nodes read each other's logs. */
  public LogReader(ServerFeature.Host host, String callName, ScanOutput.Factory outputs) {
    node = ChangesNode.install(host, new ShardService(host, callName, outputs));
  }

  /** Returns a cursor before the first batch at or after a log time. */
  public CompletableFuture<String> start(long logTime, SlotSet slots) {
    CursorData identity =
        CursorData.newBuilder()
            .setCluster(node.cluster())
            .setReader(ThreadLocalRandom.current().nextLong())
            .build();
    ChangeStart start = new ChangeStart(node, new Args(), From.LOG_TIME, logTime, slots, identity);
    return run(start, start::cursor);
  }

  /** Reads after a cursor. The outputs find {@code selector} in their requests. */
  public CompletableFuture<Page> read(String cursor, int selector, int maxEvents, long blockMs) {
    ChangeCursor from;
    try {
      from = node.parse(cursor);
    } catch (CommandError unusable) {
      return CompletableFuture.failedFuture(unusable);
    }
    if (!from.unexported().isEmpty() || from.parts().stream().anyMatch(p -> p.export() != null)) {
      return CompletableFuture.failedFuture(ChangeErrors.DAMAGED);
    }
    ChangeRead read =
        new ChangeRead(
            node, new Args(), request -> request.setSelector(selector), from, maxEvents, blockMs);
    return run(read, read::page);
  }

  private static <T> CompletableFuture<T> run(ChangeCommand command, Supplier<T> result) {
    CompletableFuture<T> outcome = new CompletableFuture<>();
    Futures.whenDone(
        command.completion(),
        (_, thrown) -> {
          Throwable failure = thrown != null ? thrown : command.failure();
          if (failure == null) {
            outcome.complete(result.get());
          } else {
            outcome.completeExceptionally(failure);
          }
        },
        outcome::completeExceptionally);
    Futures.whenDone(outcome, (_, _) -> command.ended());
    command.start();
    return outcome;
  }
}
