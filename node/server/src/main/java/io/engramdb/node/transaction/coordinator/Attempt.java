package io.engramdb.node.transaction.coordinator;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.RequestKeys;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.transaction.common.Calls;
import io.engramdb.node.transaction.common.LockMode;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.v1.Age;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Caller;
import io.engramdb.node.transaction.v1.Result;
import io.engramdb.node.transaction.v1.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One try to run some requests as a transaction: its order of commands, and its participants. */
public final class Attempt {
  /** Replies up to this size are kept even if the memory budget is overdrawn. */
  private static final int SMALL_BYTES = 64 << 10;

  final AttemptId id;
  public final Age age;

  public final LockMode lockMode;

  final Calls calls;

  /** Completes when the attempt has committed everywhere, or with the reason why it has not. */
  private final CompletableFuture<@Nullable Void> outcome = new CompletableFuture<>();

  public final AttemptScripts scripts = new AttemptScripts();
  public final TimeLag lag;
  final AttemptMessages messages = new AttemptMessages();
  final AttemptReceipts receipts = new AttemptReceipts();

  private final TransactionHost host;
  private final Map<String, SlotSet> owners;
  private final Map<String, Branch> branches = new TreeMap<>();
  private final ArrayDeque<Runnable> commands = new ArrayDeque<>();
  private AttemptState state = AttemptState.EXECUTING;
  private @Nullable Branch unanswered;

  /** Whether a command is running for which the later ones wait. */
  private boolean exclusive;

  private long heldBytes;

  Attempt(TransactionHost host, Calls calls, AttemptId id, Age age, LockMode lockMode) {
    this.host = host;
    this.calls = calls;
    this.id = id;
    this.age = age;
    this.lockMode = lockMode;
    lag = new TimeLag(host::clockMs);
    owners = host.shards().owners();
  }

  Collection<Branch> branches() {
    return branches.values();
  }

  /** The heap of the replies that it has collected. */
  public long heldBytes() {
    return heldBytes;
  }

  public boolean isOver() {
    return state.isFinal();
  }

  AttemptState state() {
    return state;
  }

  public CompletableFuture<@Nullable Void> outcome() {
    return outcome.copy();
  }

  /** The participant whose silence has ended it. */
  @Nullable Branch unanswered() {
    return unanswered;
  }

  /** Enters any state but ABORTED, which needs a reason. */
  void enter(AttemptState next) {
    transitionTo(next);
    if (next == AttemptState.IN_DOUBT) {
      outcome.completeExceptionally(Interruption.UNKNOWN);
    } else if (next.isFinal()) {
      outcome.complete(null);
    }
  }

  private void transitionTo(AttemptState next) {
    if (!state.canTransitionTo(next)) {
      Invariant.check(false, "illegal attempt transition " + state + " -> " + next);
    }
    state = next;
  }

  /** The shard of a slot. Throws {@link Interruption#RETRY} while the slot changes hands. */
  public String ownerOf(int slot) {
    String owner = ownerOf(host, owners, slot);
    if (owner == null) {
      throw Interruption.RETRY;
    }
    return owner;
  }

  public static @Nullable String ownerOf(
      TransactionHost host, Map<String, SlotSet> owners, int slot) {
    if (host.shards().serves(slot)) {
      return host.shards().ownId();
    }
    for (Map.Entry<String, SlotSet> each : owners.entrySet()) {
      if (each.getValue().contains(slot) && !each.getKey().equals(host.shards().ownId())) {
        return each.getKey();
      }
    }
    return null;
  }

  /** Runs a step on the draft of a key's shard, after the earlier steps there. */
  public CompletableFuture<Result> run(DatabaseKey key, Step.Builder step) {
    return run(ownerOf(RequestKeys.slotOf(key)), step, false);
  }

  /** As above; the changes of a trial are discarded. */
  public CompletableFuture<Result> run(String shard, Step.Builder step, boolean trial) {
    if (isOver()) {
      throw Interruption.RETRY;
    }
    Invariant.check(state == AttemptState.EXECUTING, "a step after the vote has begun");
    if (scripts.isAdmittedBy(shard)) {
      step.setCaller(step.getCaller().toBuilder().setAllowsOom(true));
    }
    Branch branch = branches.computeIfAbsent(shard, _ -> new Branch(host, this, shard));
    return branch.add(step.build(), trial);
  }

  /** Locks keys, and fixes no time. */
  public CompletableFuture<List<Result>> lock(Collection<DatabaseKey> keys, Caller caller) {
    return lock(keys, Step.newBuilder().setCaller(caller).setInternal(true).build());
  }

  /** Locks keys, and returns whether the caller's watch of any is broken. */
  public CompletableFuture<Boolean> checkWatches(Collection<DatabaseKey> keys, Caller caller) {
    return lock(keys, Step.newBuilder().setCaller(caller).build())
        .thenApply(all -> all.stream().anyMatch(Result::getWatchBroken));
  }

  private CompletableFuture<List<Result>> lock(Collection<DatabaseKey> keys, Step empty) {
    Map<String, Step.Builder> steps = new TreeMap<>();
    for (DatabaseKey key : keys) {
      steps
          .computeIfAbsent(ownerOf(RequestKeys.slotOf(key)), _ -> empty.toBuilder())
          .addWatched(Protos.of(key));
    }
    List<CompletableFuture<Result>> results = new ArrayList<>();
    steps.forEach((shard, step) -> results.add(run(shard, step, false)));
    return all(results);
  }

  /** The slots of each shard when the attempt began. */
  public Map<String, SlotSet> owners() {
    return owners;
  }

  /** Keeps the message of a PUBLISH or SPUBLISH for the commit. Returns the command's reply. */
  public byte[] publish(CommandSpec spec, Args args, int database) {
    if (lockMode != LockMode.EXCLUSIVE) {
      throw Interruption.WRITES;
    }
    boolean sharded = !spec.keys().isEmpty();
    if (sharded && database == 0 && !host.shards().serves(SlotHash.slotOf(args, 1))) {
      if (!host.isExtended()) {
        throw CommandError.CROSS_SLOT;
      }
      messages.addRemote(ownerOf(SlotHash.slotOf(args, 1)), args);
    } else {
      messages.addLocal(sharded, args);
    }
    hold(TransactionState.heapBytesOf(args));
    return EncodedReply.header(':', host.hub().countReceivers(sharded, args.bytes(1)));
  }

  /** Discards what its commands have done, but keeps its locks. They may then run again at once. */
  CompletableFuture<List<Result>> restart() {
    Invariant.check(
        state == AttemptState.EXECUTING && commands.isEmpty(),
        "a restart of an attempt that is busy");
    lag.restart();
    messages.clear();
    receipts.clear();
    heldBytes = 0;
    return all(branches.values().stream().map(Branch::restart).toList());
  }

  /** As {@link #run}, for a step whose failure would leave half a command. */
  public CompletableFuture<Result> require(DatabaseKey key, Step.Builder step) {
    return run(key, step).thenApply(Attempt::requireSuccess);
  }

  public static Result requireSuccess(Result result) {
    if (!result.getReply().isEmpty() && result.getReply().byteAt(0) == '-') {
      throw Objects.requireNonNull(Resp.errorOf(result.getReply().toByteArray()));
    }
    return result;
  }

  public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
  }

  /**
   * Starts a command after those that were added before it. If it fails, so does the attempt.
   *
   * @param inSteps whether it adds steps after it has started, so that later commands must wait
   */
  public <T> CompletableFuture<T> inOrder(boolean inSteps, Supplier<CompletableFuture<T>> command) {
    CompletableFuture<T> result = new CompletableFuture<>();
    commands.add(
        () -> {
          CompletableFuture<T> started =
              CompletableFuture.completedFuture(command).thenCompose(Supplier::get);
          boolean waits = inSteps && !started.isDone();
          exclusive = waits;
          host.whenDone(started, value -> ended(result, value, waits), this::fail);
        });
    if (commands.size() == 1 && !exclusive) {
      startCommands();
    }
    return result;
  }

  private <T> void ended(CompletableFuture<T> result, T value, boolean waited) {
    result.complete(value);
    if (waited) {
      exclusive = false;
      startCommands();
    }
  }

  private void startCommands() {
    while (!exclusive && !commands.isEmpty() && !isOver()) {
      commands.removeFirst().run();
    }
  }

  public void hold(long bytes) {
    heldBytes += bytes;
    if (heldBytes > host.limitBytes()) {
      fail(host.tooLarge());
    } else if (bytes > SMALL_BYTES && host.shard().memory().budget().availableBytes() < 0) {
      fail(CommandError.DOES_NOT_FIT);
    }
  }

  /** Aborts the attempt, unless it is too late for that. */
  public void fail(RuntimeException reason) {
    if (!state.isCommitting() && !state.isFinal()) {
      abort(reason);
    }
  }

  void failForSilenceOf(Branch branch) {
    unanswered = branch;
    fail(Interruption.RETRY);
  }

  void abort(RuntimeException reason) {
    transitionTo(AttemptState.ABORTED);
    outcome.completeExceptionally(reason);
    branches.values().forEach(branch -> branch.fail(reason));
  }
}
