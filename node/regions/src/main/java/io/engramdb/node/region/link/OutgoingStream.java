package io.engramdb.node.region.link;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.engramdb.node.base.Futures;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.LogReader;
import io.engramdb.node.changes.LogReader.Page;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.region.link.v1.Hello;
import io.engramdb.node.shard.ShardScheduler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A peer's position in this region's log. The node keeps it, so that the peer can request pages
 * before it has received the previous ones. Shard thread only.
 */
final class OutgoingStream {

  /** Answers a request while the read takes long, so that the peer can detect a dead link. */
  private static final Page KEEPALIVE = new Page("", true, List.of());

  private static final long KEEPALIVE_MS = 2000;
  private static final long BLOCK_MS = 1000;

  /** The time between two reads at the end of the log. It trades lag for larger batches. */
  private static final long PACE_MS = 10;

  private static final long IDLE_MS = 30_000;

  private final Hello hello;
  private final SlotSet slots;
  private final OperationLog log;
  private final ShardScheduler scheduler;
  private String cursor;
  private boolean behind = true;
  private long nextSequence;
  private long requestNs;
  private long readNs;
  private boolean closed;

  /** The next page, from the first request for it until a request takes it. */
  private @Nullable CompletableFuture<Page> page;

  private @Nullable CompletableFuture<?> step;
  private @Nullable CompletableFuture<Page> request;

  OutgoingStream(Hello hello, SlotSet slots, OperationLog log, ShardScheduler scheduler) {
    this.hello = hello;
    this.slots = slots;
    this.log = log;
    this.scheduler = scheduler;
    cursor = hello.getCursor();
    requestNs = scheduler.nanoTime();
  }

  Hello hello() {
    return hello;
  }

  /** Whether a request with this number follows directly on an answered one. */
  boolean expects(long sequence) {
    return sequence == nextSequence && request == null;
  }

  /** Returns the next page, or one without a cursor if that takes long. */
  CompletableFuture<Page> next() {
    CompletableFuture<Page> answer = new CompletableFuture<>();
    request = answer;
    nextSequence++;
    requestNs = scheduler.nanoTime();
    if (page == null) {
      CompletableFuture<Page> result = new CompletableFuture<>();
      page = result;
      Futures.whenDone(result, (_, _) -> answer());
      long waitMs = behind ? 0 : PACE_MS - NANOSECONDS.toMillis(requestNs - readNs);
      if (waitMs > 0) {
        scheduler.schedule(() -> read(result), waitMs);
      } else {
        read(result);
      }
    }
    answer();
    return answer;
  }

  private void read(CompletableFuture<Page> result) {
    if (closed) {
      return;
    }
    readNs = scheduler.nanoTime();
    if (cursor.isEmpty()) {
      run(
          log.start(hello.getFromMs(), slots),
          result,
          start -> {
            cursor = start;
            read(result);
          });
      return;
    }
    long blockMs = hello.getOrigin() == hello.getSource() ? BLOCK_MS : LogReader.NO_BLOCK;
    run(
        log.read(cursor, hello.getOrigin(), blockMs),
        result,
        found -> {
          cursor = found.cursor();
          behind = found.behind();
          result.complete(found);
        });
  }

  private <T> void run(
      CompletableFuture<T> work, CompletableFuture<Page> result, Consumer<T> next) {
    step = work;
    Futures.whenDone(
        work,
        (value, failure) -> {
          step = null;
          if (failure == null) {
            next.accept(value);
          } else {
            result.completeExceptionally(failure);
          }
        },
        result::completeExceptionally);
  }

  private void answer() {
    CompletableFuture<Page> waiting = request;
    CompletableFuture<Page> ready = page;
    if (waiting == null || ready == null || !ready.isDone()) {
      return;
    }
    request = null;
    page = null;
    if (ready.isCompletedExceptionally()) {
      waiting.completeExceptionally(ready.exceptionNow());
    } else {
      waiting.complete(ready.resultNow());
    }
  }

  /** Answers a request that has waited for long, and returns whether the peer has gone. */
  boolean tick() {
    long waitedMs = NANOSECONDS.toMillis(scheduler.nanoTime() - requestNs);
    CompletableFuture<Page> waiting = request;
    if (waiting != null && waitedMs >= KEEPALIVE_MS) {
      request = null;
      waiting.complete(KEEPALIVE);
    }
    return waitedMs >= IDLE_MS;
  }

  /** Ends the work, and fails a waiting request. */
  void close(CommandError reason) {
    closed = true;
    if (page != null) {
      page.completeExceptionally(reason);
    }
    if (step != null) {
      step.cancel(false);
    }
  }
}
