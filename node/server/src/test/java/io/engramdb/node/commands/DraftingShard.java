package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotCheck;
import io.engramdb.node.net.RespWriters;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.shard.NodeServices;
import io.engramdb.node.shard.Workers;
import io.engramdb.node.transaction.Transactions;
import io.engramdb.node.transaction.common.Shards;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Caller;
import io.engramdb.node.transaction.v1.Command;
import io.engramdb.node.transaction.v1.Execute;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Request;
import io.engramdb.node.transaction.v1.Request.Kind;
import io.engramdb.node.transaction.v1.Result;
import io.engramdb.node.transaction.v1.Step;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** A primary that has all keys. A test takes the place of the coordinator of its drafts. */
@NullMarked
final class DraftingShard {
  private static final long HEAP_BYTES = 1 << 30;

  final MeteredShard node;
  final Transactions transactions;

  private RandomGenerator random = new SplittableRandom(1);
  private long lastNumber;

  DraftingShard(ScriptHost scripts, boolean flash) {
    this(scripts, flash, false);
  }

  DraftingShard(ScriptHost scripts, boolean flash, boolean cluster) {
    this(scripts, flash, cluster, HEAP_BYTES, NodeServices.NONE);
  }

  DraftingShard(
      ScriptHost scripts, boolean flash, boolean cluster, long heapBytes, NodeServices services) {
    node = new MeteredShard(heapBytes, cluster, scripts, () -> random.nextLong(), flash, services);
    TransactionHost host =
        new TransactionHost(
            node.shard,
            node.scheduler,
            new OneShard(),
            node.hub,
            node.sessions::find,
            new RespWriters(),
            scripts,
            Workers.SYSTEM,
            () -> 10_000);
    SlotCheck slots = new SlotCheck(() -> new ServerHarness(true).clusterView(true), _ -> true);
    transactions = new Transactions(host, slots, () -> false, new SplittableRandom(2));
  }

  /** Runs a command as the only one of a transaction on this shard, so that it cannot block. */
  String runInPlace(List<String> words) {
    random = new SplittableRandom(1);
    node.call("MULTI");
    node.call(words);
    return node.call("EXEC").substring("*1\r\n".length());
  }

  Draft newDraft() {
    return new Draft();
  }

  /** One attempt's part on this shard. */
  final class Draft {
    private final AttemptId id =
        AttemptId.newBuilder().setShard("other").setNumber(++lastNumber).build();
    private long draftId;
    private long sequence;

    /** Runs a command in a call of its own, with the random numbers of {@link #runInPlace}. */
    String run(List<String> words) {
      return run(words, false);
    }

    /** The draft does not keep the changes of a trial. */
    String run(List<String> words, boolean trial) {
      random = new SplittableRandom(1);
      Command.Builder command = Command.newBuilder();
      words.forEach(word -> command.addWords(ByteString.copyFrom(word, ISO_8859_1)));
      Step.Builder step =
          Step.newBuilder().setCaller(Caller.newBuilder().setProtocol(2)).setCommand(command);
      return run(step, trial).getReply().toString(ISO_8859_1);
    }

    Result run(Step.Builder step) {
      return run(step, false);
    }

    private Result run(Step.Builder step, boolean trial) {
      Execute.Builder execute =
          Execute.newBuilder()
              .setSequence(++sequence)
              .setLocks(true)
              .setTrial(trial)
              .addSteps(step);
      Reply reply = call(request(Kind.EXECUTE).setExecute(execute));
      draftId = reply.getDraftId();
      return reply.getResults(0);
    }

    void abort() {
      call(request(Kind.ABORT));
    }

    void commit() {
      call(request(Kind.PREPARE));
      call(request(Kind.COMMIT).setIndex(id.getNumber()));
    }

    private Request.Builder request(Kind kind) {
      return Request.newBuilder().setKind(kind).setId(id).setDraftId(draftId);
    }

    private Reply call(Request.Builder request) {
      CompletableFuture<Reply> reply = transactions.handle(request.build());
      node.settle();
      assertTrue(reply.isDone(), "no reply to " + request.getKind());
      assertEquals(Reply.Status.OK, reply.join().getStatus(), reply.join().getErrorMessage());
      return reply.join();
    }
  }

  private static final class OneShard implements Shards {
    @Override
    public String ownId() {
      return "own";
    }

    @Override
    public Map<String, SlotSet> owners() {
      return Map.of(ownId(), SlotSet.ALL);
    }

    @Override
    public boolean serves(int slot) {
      return true;
    }

    @Override
    public boolean isRemoved(String shard) {
      return false;
    }

    @Override
    public boolean mayCall() {
      return true;
    }

    @Override
    public long appliedIndex() {
      return 0;
    }

    @Override
    public CompletableFuture<Reply> call(String shard, Request request, long timeoutMs) {
      return new CompletableFuture<>();
    }
  }
}
