package io.engramdb.node.transaction.script;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EndpointScope;
import io.engramdb.node.command.ScriptPort;
import io.engramdb.node.shard.StepRunner;
import io.engramdb.node.transaction.commands.CommandResult;
import io.engramdb.node.transaction.commands.Invocation;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.common.ScratchDatabases;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.v1.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Checks and runs the commands that one script calls, within its attempt. Shard thread only. */
final class ScriptSteps {
  /**
   * The end of a call.
   *
   * @param reply in RESP; empty if the command was refused
   * @param writes grows whenever the script changes something
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Outcome(byte[] reply, @Nullable CommandError refusal, long writes) {}

  /** What all scripts of a shard use. */
  record Tools(TransactionHost host, ScratchDatabases scratch, StepRunner live) {}

  final ScriptCallReport callReport;

  private final Tools tools;
  private final TransactionHost host;
  private final Attempt attempt;
  private final Invocation script;
  private final Function<Invocation, CompletableFuture<CommandResult>> crossings;
  private final boolean allowsOom;

  private int database;

  /** The reply of TIME, which stands still within a script. */
  private byte @Nullable [] time;

  ScriptSteps(
      Tools tools,
      Attempt attempt,
      Invocation script,
      Function<Invocation, CompletableFuture<CommandResult>> crossings,
      boolean allowsOom) {
    this.tools = tools;
    this.attempt = attempt;
    this.script = script;
    this.crossings = crossings;
    this.allowsOom = allowsOom;
    host = tools.host();
    callReport = new ScriptCallReport(host, script);

    database = script.database();
  }

  private long writes() {
    return attempt.scripts.writes();
  }

  boolean permits(CommandSpec spec, Args args) {
    return asClient(script.caller().getProtocol(), port -> port.permits(spec, args));
  }

  /** Runs a command whose words no longer change. */
  CompletableFuture<Outcome> call(CommandSpec spec, Args request, int protocol) {
    CommandError refusal = asClient(protocol, port -> refuse(port, spec, request));
    if (refusal != null && refusal.code().equals(CommandError.CROSS_SLOT.code())) {
      // One server would run the command, so the earlier writes must not stay.
      callReport.rejected(spec, refusal);
      callReport.reportEarly();
      throw refusal;
    }
    if (refusal != null) {
      return CompletableFuture.completedFuture(new Outcome(new byte[0], refusal, writes()));
    }
    Args args = host.shard().executor().clientTable().underOwnName(spec, request);
    Caller caller =
        script.caller().toBuilder()
            .setProtocol(protocol)
            .setInScript(true)
            .setAllowsOom(allowsOom)
            .build();
    Invocation call = new Invocation(spec, args, database, caller, script.client(), false);
    CompletableFuture<byte[]> reply =
        spec.usesDatabase() ? onDrafts(call) : CompletableFuture.completedFuture(withoutData(call));
    return reply.thenApply(
        encoded -> {
          callReport.called(call, database, Resp.errorOf(encoded));
          return new Outcome(encoded, null, writes());
        });
  }

  private @Nullable CommandError refuse(ScriptPort port, CommandSpec spec, Args args) {
    CommandError refusal = port.refuseByChecks(spec, args);
    if (refusal != null) {
      return refusal;
    }
    if (spec.listsDatabase() && host.isExtended()) {
      return null;
    }
    EndpointScope scope = port.endpointScope();
    boolean cannotLock =
        spec.isLogged()
            || (spec.keys().isEmpty() && (spec.isWrite() || spec.usesDatabase()))
            || (scope != null && scope.isPartial(spec, args, database));
    return cannotLock ? EndpointScope.SPANS_SHARDS : null;
  }

  private CompletableFuture<byte[]> onDrafts(Invocation call) {
    long heldBytes = attempt.heldBytes();
    return crossings
        .apply(call)
        .thenApply(
            answer -> {
              // The script consumes each reply before its next call.
              attempt.hold(heldBytes - attempt.heldBytes());
              return answer.reply();
            });
  }

  private byte[] withoutData(Invocation call) {
    if (call.spec().has(CommandFlag.PUBLISHES)) {
      return attempt.publish(call.spec(), call.args(), database);
    }
    if (!call.spec().name().equals("time")) {
      return runHere(call);
    }
    attempt.lag.clockRead();
    time = time == null ? runHere(call) : time;
    return time;
  }

  private byte[] runHere(Invocation call) {
    host.shard().beginTurn();
    ScratchDatabases scratch = tools.scratch();
    long timeMs = host.shard().nowMs() - attempt.lag.standstillMs();
    var setting = new StepRunner.Setting(call.client(), timeMs, false, false, true);
    return asClient(
            call.caller().getProtocol(),
            _ -> scratch.use(() -> scratch.runOn(tools.live(), call.spec(), call.args(), setting)))
        .reply();
  }

  /** Does work while the client has the script's database and protocol. */
  private <T extends @Nullable Object> T asClient(int protocol, Function<ScriptPort, T> work) {
    ClientState client = script.client();
    int ownDatabase = client.database;
    int ownProtocol = client.protocol;
    client.database = database;
    client.protocol = protocol;
    try {
      return work.apply(host.shard().executor().scriptPortOf(client));
    } finally {
      database = client.database;
      client.database = ownDatabase;
      client.protocol = ownProtocol;
    }
  }
}
