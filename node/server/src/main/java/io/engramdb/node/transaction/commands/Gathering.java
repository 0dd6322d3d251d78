package io.engramdb.node.transaction.commands;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.engramdb.node.cluster.RequestKeys.Use;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.Crossing.Need;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.node.pubsub.KeyEvent;
import io.engramdb.node.shard.StepRunner;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.common.ScratchDatabases;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.v1.Result;
import io.engramdb.node.transaction.v1.Step;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs any command across shards: fetches the values that it reads, runs its handler on them in the
 * scratch databases, and sends the keys that it has changed to their shards. Of a large value it
 * fetches only the command's {@link Need}.
 */
final class Gathering {
  /** The command's reply and the steps that store its results, or else further keys to fetch. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Run(
      byte[] reply, Map<DatabaseKey, List<Step.Builder>> results, List<DatabaseKey> more) {}

  private final TransactionHost host;
  private final ScratchDatabases scratch;
  private final Attempt attempt;
  private final Invocation command;
  private final Operands operands;
  private final Need need;
  private final boolean hasPatterns;
  private final GatherPlan unchanged;
  private final Map<DatabaseKey, Set<KeyFlag>> uses = new LinkedHashMap<>();

  Gathering(TransactionHost host, ScratchDatabases scratch, Attempt attempt, Invocation command) {
    this.host = host;
    this.scratch = scratch;
    this.attempt = attempt;
    this.command = command;
    operands = new Operands(host, scratch, attempt, command);
    need = command.spec().crossing().need();
    hasPatterns = command.spec().crossing().usesUnnamedKeys(command.args());
    unchanged = GatherPlan.of(command.args());
    for (Use use : command.keys()) {
      uses.computeIfAbsent(use.key(), _ -> new HashSet<>()).addAll(use.flags());
    }
  }

  static StepRunner.Setting settingOf(Invocation command, long nowMs) {
    ClientState client = ScratchDatabases.clientOf(command.caller(), command.database());
    client.account = command.client().account;
    return new StepRunner.Setting(
        client, nowMs, true, command.mayBlock(), command.caller().getInScript());
  }

  CompletableFuture<CommandResult> run() {
    List<String> shards = uses.keySet().stream().map(operands::shardOf).distinct().toList();
    if (shards.size() == 1 && command.spec().onlyReads() && !hasPatterns) {
      return attempt
          .run(shards.getFirst(), command.step(Protos.wordsOf(command.args())), false)
          .thenApply(CommandResult::of);
    }
    return Operands.all(uses.entrySet().stream().map(use -> fetch(use.getKey(), use.getValue())))
        .thenCompose(_ -> plan())
        .thenCompose(this::finish);
  }

  private CompletableFuture<?> fetch(DatabaseKey key, Set<KeyFlag> flags) {
    // SINTERSTORE declares its destination RW, but only overwrites it.
    boolean changes = flags.contains(KeyFlag.RW) && need != Need.INTERSECTION;
    if (!changes && !flags.contains(KeyFlag.RO)) {
      return operands.fetchHeader(key);
    }
    boolean whole =
        switch (need) {
          case WHOLE -> true;
          case UNION, BITS -> !flags.contains(KeyFlag.OW);
          default -> false;
        };
    int shareBytes = Math.clamp(host.limitBytes() / 4 / uses.size(), 1, Operands.SMALL_BYTES);
    return operands.fetch(key, whole ? 0 : shareBytes, changes);
  }

  private CompletableFuture<GatherPlan> plan() {
    if (operands.refusal() != null
        || (!hasPatterns && uses.keySet().stream().noneMatch(operands::isLarge))) {
      return completedFuture(unchanged);
    }
    return switch (need) {
      case WHOLE -> completedFuture(unchanged);
      case INTERSECTION, INTERSECTION_SIZE -> ifValid(() -> MemberFilter.plan(operands));
      case DIFFERENCE ->
          ifValid(
              () ->
                  SourceUpdates.suitsDifference(operands)
                      ? SourceUpdates.difference(operands)
                      : MemberFilter.plan(operands));
      case UNION -> ifValid(() -> SourceUpdates.union(operands));
      case BITS -> ifValid(() -> SourceUpdates.bits(operands));
      case RANGE -> ifValid(() -> Selections.range(operands));
      case AREA ->
          Selections.fetchCenters(operands)
              .thenCompose(_ -> ifValid(() -> Selections.area(operands)));
      case SORTED -> ifValid(() -> new Sorting(operands).plan());
      case TRANSFER -> transfer();
    };
  }

  /**
   * The handler finds errors of syntax, type and permission without the content of large values.
   */
  private CompletableFuture<GatherPlan> ifValid(Supplier<CompletableFuture<GatherPlan>> planner) {
    return EncodedReply.isError(operands.withAll(() -> runHandler(command.args())))
        ? completedFuture(unchanged)
        : planner.get();
  }

  /** Passes a value on without decoding it, and only if the command stores it. */
  private CompletableFuture<GatherPlan> transfer() {
    DatabaseKey source = command.keys().getFirst().key();
    DatabaseKey target = command.keys().getLast().key();
    boolean stores =
        operands.withAll(
            () -> {
              var _ = runHandler(command.args());
              return scratch.changed.contains(target);
            });
    if (!stores) {
      return completedFuture(unchanged);
    }
    boolean isString = operands.summary(source).type().equals(ValueType.STRING.wireName());
    long expireAtMs = operands.expireAtMs(source);
    return operands
        .askShard(source, new RequestBuilder(isString ? "get" : "dump", source))
        .thenApply(
            reply -> {
              if (operands.refuses(reply)) {
                return unchanged;
              }
              operands.hold(reply.length);
              RequestBuilder write =
                  isString
                      ? Operands.setting(target, Resp.bulk(reply), expireAtMs)
                      : Operands.restoring(target, Resp.bulk(reply), expireAtMs);
              return unchanged.writing(target, List.of(write));
            });
  }

  private CompletableFuture<CommandResult> finish(GatherPlan plan) {
    byte[] refusal = operands.refusal();
    if (refusal != null) {
      return completedFuture(CommandResult.of(refusal));
    }
    Run run = operands.withAll(() -> execute(plan));
    if (!run.more().isEmpty()) {
      return Operands.all(run.more().stream().map(key -> operands.fetch(key, 0, false)))
          .thenCompose(_ -> finish(plan));
    }
    attempt.hold(run.reply().length);
    List<CompletableFuture<Result>> stored = new ArrayList<>();
    run.results()
        .forEach((key, steps) -> steps.forEach(step -> stored.add(attempt.require(key, step))));
    return Attempt.all(stored).thenApply(_ -> CommandResult.of(run.reply()));
  }

  private Run execute(GatherPlan plan) {
    byte[] reply = runHandler(plan.request());
    List<DatabaseKey> more =
        scratch.missed.stream().filter(key -> !operands.wasRequested(key)).toList();
    return new Run(
        plan.reply() == null || EncodedReply.isError(reply) ? reply : plan.reply(),
        more.isEmpty() ? results(plan) : Map.of(),
        more);
  }

  private byte[] runHandler(Args request) {
    scratch.beginRecording();
    StepRunner.Setting setting = settingOf(command, host.shard().nowMs());
    ConnectedClient session = host.clients().apply(command.caller().getClient());
    // The handler may forbid the client to cache its reply.
    setting.client().tracking = session == null ? null : session.state().tracking;
    return scratch.run(command.spec(), request, setting).reply();
  }

  private Map<DatabaseKey, List<Step.Builder>> results(GatherPlan plan) {
    scratch.countLookups();
    List<KeyEvent> events = List.copyOf(scratch.events);
    Map<DatabaseKey, List<Step.Builder>> results = new LinkedHashMap<>();
    for (DatabaseKey key : List.copyOf(scratch.changed)) {
      Entry entry = scratch.find(key);
      long expireAtMs = entry == null ? 0 : Math.max(0, scratch.expireAtMs(key, entry));
      List<RequestBuilder> writes =
          Objects.requireNonNullElseGet(plan.writes().get(key), () -> List.of(storing(key)));
      results.put(
          key,
          writes.stream()
              .map(
                  write ->
                      operands
                          .step(key, write)
                          .setHasEvents(scratch.collectsEvents())
                          .setExpireAtMs(expireAtMs))
              .toList());
    }
    // The event of an unchanged key, such as a miss, travels with a step that does nothing.
    for (KeyEvent event : events) {
      results
          .computeIfAbsent(event.key(), key -> List.of(command.step("type", key)))
          .getLast()
          .addEvents(Protos.of(event));
    }
    return results;
  }

  private RequestBuilder storing(DatabaseKey key) {
    Entry entry = scratch.find(key);
    if (entry == null) {
      return new RequestBuilder("del", key);
    }
    long expireAtMs = scratch.expireAtMs(key, entry);
    if (entry.peekValue() instanceof StringValue string) {
      return Operands.setting(key, string.toArray(), expireAtMs);
    }
    byte[] payload = Resp.bulk(operands.require(key, new RequestBuilder("dump", key).toArgs()));
    return Operands.restoring(key, payload, expireAtMs);
  }
}
