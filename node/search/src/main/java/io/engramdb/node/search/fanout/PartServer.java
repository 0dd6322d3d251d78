package io.engramdb.node.search.fanout;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.Failures;
import io.engramdb.node.base.Futures;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.peer.PeerRequest;
import io.engramdb.node.search.fanout.v1.FetchRequest;
import io.engramdb.node.search.fanout.v1.PartReply;
import io.engramdb.node.search.fanout.v1.PartReply.Status;
import io.engramdb.node.search.fanout.v1.PartRequest;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests of other nodes' {@link PartCall}s. A repetition joins the running execution.
 * Each execution holds memory of the shard's queries, which bounds their number.
 */
public final class PartServer {
  private static final Logger LOG = LoggerFactory.getLogger(PartServer.class);

  /** Larger messages would delay the lane's other traffic, and may be dropped by the receiver. */
  static final int PIECE_BYTES = 512 << 10;

  /** An execution ends when its caller has been silent for this long. */
  private static final long ABANDONED_MS = 15_000;

  private static final int EXECUTION_BYTES = 1024;
  private static final PartReply RUNNING = PartReply.newBuilder().setStatus(Status.RUNNING).build();

  /** Computes parts. */
  @FunctionalInterface
  public interface Handler {
    /** May throw. The future must complete on the shard thread; closing the budget cancels it. */
    CompletableFuture<EncodedPart> run(PartRequest request, QueryBudget budget);

    /** What to report for a request that was refused memory or has thrown in {@link #run}. */
    default RuntimeException failedToStart(PartRequest request, RuntimeException failure) {
      return failure;
    }
  }

  private record Key(String caller, long id) {}

  private final Ticker ticker;
  private final Supplier<QueryMemory> memory;
  private final Handler handler;
  private final Map<Key, Execution> executions = new HashMap<>();
  private long lastExecution;

  public PartServer(Ticker ticker, Supplier<QueryMemory> memory, Handler handler) {
    this.ticker = ticker;
    this.memory = memory;
    this.handler = handler;
    lastExecution = ticker.nowNs();
  }

  /** Registers the handlers on a lane. */
  public void serve(MessageRouter router) {
    router.serve(PartMessages.RUN, this::run);
    router.serve(PartMessages.FETCH, request -> completedFuture(fetch(request)));
    router.onShardThread(
        PartMessages.RELEASE,
        (caller, release) -> {
          Execution execution = executions.get(new Key(caller, release.getId()));
          if (execution != null) {
            execution.end();
          }
        });
  }

  private CompletionStage<PartReply> run(PeerRequest<PartRequest> request) {
    Key key = new Key(request.from(), request.body().getId());
    Execution known = executions.get(key);
    if (known != null) {
      return known.join();
    }
    Execution execution = new Execution(key, request.body());
    executions.put(key, execution);
    ticker.add(execution);
    execution.start(request.body());
    return execution.reply;
  }

  private PartReply fetch(PeerRequest<FetchRequest> request) {
    FetchRequest fetch = request.body();
    Execution execution = executions.get(new Key(request.from(), fetch.getId()));
    if (execution == null || execution.number != fetch.getExecution()) {
      return retry("their part was discarded before it was fetched");
    }
    execution.calledNs = ticker.nowNs();
    return execution.piece(fetch.getOffset()).build();
  }

  private static PartReply retry(String reason) {
    return PartReply.newBuilder().setStatus(Status.RETRY).setMessage(reason).build();
  }

  private static PartReply refusal(RuntimeException failure) {
    return switch (failure) {
      case RetryException retry -> retry(retry.reason());
      case DeniedException denied ->
          PartReply.newBuilder()
              .setStatus(Status.DENIED)
              .setData(ByteString.copyFrom(denied.prefix().array()))
              .build();
      case CommandError error ->
          PartReply.newBuilder()
              .setStatus(Status.FAILED)
              .setErrorCode(error.code())
              .setMessage(String.valueOf(error.getMessage()))
              .build();
      default -> {
        LOG.error("A search for another node failed", failure);
        yield refusal(CommandError.err("internal error on another node, see its log"));
      }
    };
  }

  private final class Execution implements Ticker.Task {
    private final Key key;
    private final long number = ++lastExecution;
    private final boolean runsOnce;
    private final QueryBudget budget;

    /** The reply to the newest repetition. */
    private CompletableFuture<PartReply> reply = new CompletableFuture<>();

    private byte[] bytes = new byte[0];
    private long calledNs = ticker.nowNs();

    Execution(Key key, PartRequest request) {
      this.key = key;
      runsOnce = PartMessages.runsOnce(request.getKind());
      budget = new QueryBudget(memory.get(), request.getTimeoutMs());
    }

    void start(PartRequest request) {
      try {
        budget.reserve(EXECUTION_BYTES + 2L * request.getSerializedSize());
        Futures.whenDone(
            handler.run(request, budget), this::finish, thrown -> finish(null, thrown));
      } catch (RuntimeException e) {
        finish(null, handler.failedToStart(request, e));
      }
    }

    CompletableFuture<PartReply> join() {
      calledNs = ticker.nowNs();
      if (reply.complete(RUNNING)) {
        reply = new CompletableFuture<>();
      }
      return reply;
    }

    private void finish(@Nullable EncodedPart part, Throwable failure) {
      if (reply.isDone()) {
        return;
      }
      if (part == null) {
        reply.complete(refusal(Failures.causeOf(failure)));
      } else {
        bytes = part.bytes();
        reply.complete(
            piece(0)
                .setSlots(part.slots().toString())
                .setTotalBytes(bytes.length)
                .setExecution(number)
                .build());
      }
      if (!runsOnce && bytes.length <= PIECE_BYTES) {
        end();
      }
    }

    PartReply.Builder piece(int offset) {
      int length = Math.min(PIECE_BYTES, bytes.length - offset);
      return PartReply.newBuilder()
          .setStatus(Status.DONE)
          .setData(ByteString.copyFrom(bytes, offset, length));
    }

    @Override
    public void tick(long nowNs) {
      if (nowNs - calledNs > TimeUnit.MILLISECONDS.toNanos(ABANDONED_MS)) {
        end();
      }
    }

    void end() {
      executions.remove(key, this);
      ticker.remove(this);
      if (!reply.isDone()) {
        reply.complete(retry("the request was canceled"));
      }
      budget.close();
    }
  }
}
