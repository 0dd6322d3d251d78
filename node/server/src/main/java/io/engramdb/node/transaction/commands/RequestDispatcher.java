package io.engramdb.node.transaction.commands;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.SpanningReply;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.transaction.common.Calls;
import io.engramdb.node.transaction.common.TransactionEviction;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.coordinator.Coordinator;
import io.engramdb.node.transaction.coordinator.Job;
import io.engramdb.node.transaction.coordinator.JobReceipt;
import io.engramdb.node.transaction.v1.Caller;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns the requests of this node's clients into jobs for its coordinator. */
public final class RequestDispatcher {
  /** A request up to this size is never refused. */
  private static final int SMALL_BYTES = 64 << 10;

  /** A request is held as itself and as its messages. */
  private static final int COPIES = 3;

  final Coordinator coordinator;
  final CrossShardCommands crossings;
  final Calls calls;

  /** The commands that wait for a wakeup. */
  final Set<BlockedCommand> blocked = new LinkedHashSet<>();

  private final TransactionHost host;
  private final MemoryBudget budget;
  private final Runnable onActivity;

  public RequestDispatcher(
      TransactionHost host,
      Calls calls,
      Coordinator coordinator,
      CrossShardCommands crossings,
      Runnable onActivity) {
    this.host = host;
    this.calls = calls;
    this.coordinator = coordinator;
    this.crossings = crossings;
    this.onActivity = onActivity;
    budget = host.shard().memory().budget();
  }

  public SpanningReply begin(CommandSpec spec, Args request, ClientState client) {
    Args args = request.detached();
    ClientRequest reply = new ClientRequest(host, coordinator.stats, spec, args, client);
    if (spec.isExec()) {
      return reply.answeredBy(transaction(new QueuedCommands(host, crossings, client)));
    }
    boolean blocks = spec.has(CommandFlag.BLOCKING);
    Caller caller = Invocation.callerOf(client);
    Invocation command = new Invocation(spec, args, client.database, caller, client, blocks);
    if (!blocks) {
      return reply.answeredBy(command(command));
    }
    BlockedCommand waiting = new BlockedCommand(host, this, command, reply::blocking);
    reply.blocksIn(waiting);
    Supplier<CompletableFuture<CommandResult>> start =
        () -> {
          host.scheduler().execute(waiting::tryOnce);
          return waiting.result;
        };
    return reply.answeredBy(charged(TransactionState.heapBytesOf(args), start));
  }

  private CompletableFuture<CommandResult> command(Invocation command) {
    Set<DatabaseKey> keys = new LinkedHashSet<>();
    command.keys().forEach(use -> keys.add(use.key()));
    return run(
        command.onlyReads(),
        CrossShardCommands.runsInSteps(command),
        command.spec().runsScript() ? 1 : 0,
        keys,
        TransactionState.heapBytesOf(command.args()),
        attempt -> crossings.inOrder(attempt, command),
        JobReceipt.<CommandResult>of(command.client(), CommandResult::forReceipt));
  }

  private CompletableFuture<ClientRequest.Output> transaction(QueuedCommands commands) {
    CommandError refusal = commands.refusal();
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    return run(
            commands.onlyReads(),
            commands.runsInSteps(),
            commands.scriptCount(),
            commands.keys(),
            commands.sizeBytes(),
            commands::run,
            commands.receipt())
        .thenApply(commands::outputOf);
  }

  private <T> CompletableFuture<T> run(
      boolean onlyReads,
      boolean runsInSteps,
      int scripts,
      Set<DatabaseKey> keys,
      long sizeBytes,
      Function<Attempt, CompletableFuture<T>> program,
      @Nullable JobReceipt<T> receipt) {
    Job.Mode mode = onlyReads ? Job.Mode.READ : Job.Mode.WRITE;
    Job<T> job = new Job<>(mode, keys, sizeBytes, coordinator.newAge(), program);
    job.runsInSteps = runsInSteps;
    job.scripts = scripts;
    job.receipt = receipt;
    if (sizeBytes > SMALL_BYTES && sizeBytes <= 2L * host.limitBytes()) {
      TransactionEviction.forRequest(host, COPIES * sizeBytes, keys);
    }
    return charged(
        sizeBytes,
        () -> {
          submit(job);
          return job.result;
        });
  }

  /** Counts a request and its messages against the memory budget while the work runs. */
  private <T> CompletableFuture<T> charged(long sizeBytes, Supplier<CompletableFuture<T>> work) {
    long bytes = COPIES * sizeBytes;
    if (sizeBytes > SMALL_BYTES && !budget.admitsRequestBytes(bytes)) {
      return CompletableFuture.failedFuture(
          sizeBytes > host.limitBytes() ? host.tooLarge() : CommandError.DOES_NOT_FIT);
    }
    budget.charge(MemoryBudget.Use.REQUESTS, bytes);
    return work.get().whenComplete((_, _) -> budget.charge(MemoryBudget.Use.REQUESTS, -bytes));
  }

  void submit(Job<?> job) {
    onActivity.run();
    coordinator.submit(job);
  }

  public void leadershipLost() {
    coordinator.leadershipLost();
    List.copyOf(blocked).forEach(BlockedCommand::wake);
  }
}
