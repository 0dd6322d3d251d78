package io.engramdb.node.transaction.commands;

import io.engramdb.node.cluster.RequestKeys;
import io.engramdb.node.cluster.RequestKeys.Use;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.Crossing;
import io.engramdb.node.command.KeyGroups;
import io.engramdb.node.command.KeyWait;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.shard.StepRunner;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.common.ScratchDatabases;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.v1.Wakeup;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Runs a command within an attempt, in the way that its row of the command table states. */
public final class CrossShardCommands {
  private final TransactionHost host;
  private final ScratchDatabases scratch;
  private final ScriptRunner scripts;
  private final StepRunner live;

  public CrossShardCommands(TransactionHost host, ScratchDatabases scratch, ScriptRunner scripts) {
    this.host = host;
    this.scratch = scratch;
    this.scripts = scripts;
    live = StepRunner.live(host.shard());
  }

  /** Runs the command after those that the attempt already has. */
  CompletableFuture<CommandResult> inOrder(Attempt attempt, Invocation command) {
    return attempt.inOrder(runsInSteps(command), () -> run(attempt, command));
  }

  static boolean runsInSteps(Invocation command) {
    return command.spec().runsScript()
        || command.spec().listsDatabase()
        || (command.spec().crossing().way() != Crossing.Way.SPLIT
            && crosses(command, command.keys()));
  }

  private static boolean crosses(Invocation command, List<Use> keys) {
    return RequestKeys.spanSlots(keys) || command.spec().crossing().usesUnnamedKeys(command.args());
  }

  /** Runs the command at once. */
  CompletableFuture<CommandResult> run(Attempt attempt, Invocation command) {
    if (command.spec().runsScript()) {
      return scripts.run(attempt, command, nested -> run(attempt, nested));
    }
    if (command.publishes()) {
      return CompletableFuture.completedFuture(
          CommandResult.of(attempt.publish(command.spec(), command.args(), command.database())));
    }
    if (command.spec().listsDatabase()) {
      return unlessMalformed(command, _ -> new Listings(attempt, command).run());
    }
    List<Use> keys = command.keys();
    if (keys.isEmpty()) {
      return CompletableFuture.completedFuture(withoutData(command));
    }
    if (!crosses(command, keys)) {
      return attempt
          .run(keys.getFirst().key(), command.step(Protos.wordsOf(command.args())))
          .thenApply(CommandResult::of);
    }
    return switch (command.spec().crossing().way()) {
      case GATHER -> new Gathering(host, scratch, attempt, command).run();
      case SPLIT, SPLIT_AFTER_TRIAL ->
          KeyGroups.of(command.spec(), command.args()).isComplete()
              ? new Splitting(attempt, command).run()
              : CompletableFuture.completedFuture(withoutData(command));
      case STREAMS ->
          StreamReads.isBalanced(command)
              ? StreamReads.run(attempt, command)
              : CompletableFuture.completedFuture(withoutData(command));
      case FIRST_FOUND -> unlessMalformed(command, none -> Pops.run(attempt, command, none));
      case LIST_MOVE ->
          unlessMalformed(command, none -> ElementMoves.ofList(attempt, command, none));
      case SET_MOVE -> ElementMoves.ofSet(attempt, command);
      case NONE -> throw CommandError.CROSS_SLOT;
    };
  }

  private CompletableFuture<CommandResult> unlessMalformed(
      Invocation command, Function<CommandResult, CompletableFuture<CommandResult>> way) {
    CommandResult none = withoutData(command);
    CommandError error = Resp.errorOf(none.reply());
    // Any other error is about the missing keys.
    return error != null && error.code().equals("ERR")
        ? CompletableFuture.completedFuture(none)
        : way.apply(none);
  }

  /** Runs a command without data for the client's own connection, and does not count it. */
  CommandResult onConnection(Invocation command) {
    host.shard().beginTurn();
    var setting =
        new StepRunner.Setting(command.client(), host.shard().nowMs(), false, false, false);
    return CommandResult.of(
        scratch.use(() -> scratch.runOn(live, command.spec(), command.args(), setting)).reply());
  }

  /** What the command answers, or waits for, if none of its keys exists. */
  CommandResult withoutData(Invocation command) {
    host.shard().beginTurn();
    StepRunner.Setting setting = Gathering.settingOf(command, host.shard().nowMs());
    ScratchDatabases.Output output =
        scratch.use(() -> scratch.run(command.spec(), command.args(), setting));
    KeyWait wait = output.waitsFor();
    if (wait == null) {
      return CommandResult.of(output.reply());
    }
    List<Wakeup.Condition> conditions = new ArrayList<>();
    for (int i = 0; i < wait.keyCount(); i++) {
      DatabaseKey key =
          new DatabaseKey(command.database(), command.args().bytes(wait.firstKey() + i));
      conditions.add(
          Wakeup.Condition.newBuilder().setKey(Protos.of(key)).setType(wait.type().name()).build());
    }
    long timeoutMs = Protos.waitOf(wait, setting.nowMs()).getTimeoutMs();
    return CommandResult.of(new CommandResult.Blocked(command.args(), timeoutMs, -1, conditions));
  }
}
