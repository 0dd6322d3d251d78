package io.engramdb.node.changes;

import io.engramdb.node.base.Futures;
import io.engramdb.node.changes.v1.ShardReply;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.AsyncReply;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyWriter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What START and READ share: steps on the shard thread, retries and the outcome. */
abstract class ChangeCommand implements AsyncReply {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeCommand.class);

  /** How long a command waits for a failover or a slot move before it reports the trouble. */
  static final long PATIENCE_MS = 3000;

  private static final long FIRST_BACKOFF_MS = 2;
  private static final long MAX_BACKOFF_MS = 100;

  final ChangesNode node;
  private final Args request;
  private final long startNanos = System.nanoTime();
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private @Nullable CommandError failure;
  private long backoffMs = FIRST_BACKOFF_MS;

  ChangeCommand(ChangesNode node, Args request) {
    this.node = node;
    this.request = request.detached();
  }

  /** The first step. */
  abstract void begin();

  abstract void writeResult(ReplyWriter reply);

  /** Begins after the handler has returned, because steps may begin a turn of the shard. */
  final void start() {
    node.host().scheduler().execute(() -> guarded(this::begin));
  }

  final void guarded(Runnable step) {
    try {
      if (!done.isDone()) {
        step.run();
      }
    } catch (CommandError error) {
      fail(error);
    } catch (RuntimeException e) {
      LOG.error("CHANGES failed", e);
      fail(CommandError.err("internal error, see the node's log"));
    }
  }

  /** Continues in a task of its own, so that steps that end at once do not nest. */
  final <T> void then(CompletableFuture<T> stage, Consumer<T> next) {
    Futures.whenDone(
        stage,
        (_, _) -> node.host().scheduler().execute(() -> guarded(() -> next.accept(stage.join()))));
  }

  final void thenAll(List<CompletableFuture<ShardReply>> calls, Consumer<List<ShardReply>> next) {
    then(
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)),
        _ -> next.accept(calls.stream().map(CompletableFuture::join).toList()));
  }

  final void retry(Runnable step) {
    node.host().scheduler().schedule(() -> guarded(step), backoffMs);
    backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS);
  }

  final long elapsedMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
  }

  final void succeed() {
    done.complete(null);
  }

  final @Nullable CommandError failure() {
    return failure;
  }

  private void fail(CommandError error) {
    failure = error;
    node.metrics().failed(error);
    done.complete(null);
  }

  @Override
  public final CompletableFuture<?> completion() {
    return done;
  }

  @Override
  public final Args request() {
    return request;
  }

  @Override
  public final long startNanos() {
    return startNanos;
  }

  @Override
  public final void write(ReplyWriter reply) {
    if (failure != null) {
      throw failure;
    }
    writeResult(reply);
  }

  @Override
  public void ended() {
    done.cancel(false);
  }
}
