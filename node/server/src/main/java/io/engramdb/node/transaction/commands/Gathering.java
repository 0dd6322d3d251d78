package io.engramdb.node.transaction.commands;

import io.engramdb.node.cluster.RequestKeys.Use;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.pubsub.KeyEvent;
import io.engramdb.node.shard.StepRunner;
import io.engramdb.node.transaction.common.Host;
import io.engramdb.node.transaction.common.Messages;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.common.Scratch;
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
import org.jspecify.annotations.Nullable;

/**
 * Runs any command across shards: fetches the values that it reads, runs its handler on them in the
 * scratch databases, and sends the keys that it has changed to their shards.
 */
final class Gathering {
  private static final byte[] REPLACE = Resp.ascii("REPLACE");
  private static final byte[] ABSTTL = Resp.ascii("ABSTTL");
  private static final byte[] PXAT = Resp.ascii("PXAT");

  /** A key that exists. It has no payload if the command only overwrites it. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Fetched(byte @Nullable [] payload, long expireAtMs) {}

  /** The command's reply and the steps that store its results, or else further keys to fetch. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Run(
      byte[] reply, Map<DatabaseKey, Step.Builder> results, List<DatabaseKey> more) {}

  private final Host host;
  private final Scratch scratch;
  private final Attempt attempt;
  private final Invocation command;
  private final Set<DatabaseKey> requested = new HashSet<>();
  private final Map<DatabaseKey, Fetched> fetched = new LinkedHashMap<>();
  private byte @Nullable [] refusal;

  Gathering(Host host, Scratch scratch, Attempt attempt, Invocation command) {
    this.host = host;
    this.scratch = scratch;
    this.attempt = attempt;
    this.command = command;
  }

  static StepRunner.Setting settingOf(Invocation command, long nowMs) {
    ClientState client = Scratch.clientOf(command.caller(), command.database());
    client.account = command.client().account;
    return new StepRunner.Setting(
        client, nowMs, true, command.mayBlock(), command.caller().getInScript());
  }

  CompletableFuture<Answer> run() {
    Map<DatabaseKey, Set<KeyFlag>> uses = new LinkedHashMap<>();
    for (Use use : command.keys()) {
      uses.computeIfAbsent(use.key(), _ -> new HashSet<>()).addAll(use.flags());
    }
    List<CompletableFuture<Boolean>> fetches = new ArrayList<>();
    uses.forEach((key, flags) -> fetches.add(fetch(key, flags)));
    return Attempt.all(fetches).thenCompose(_ -> compute());
  }

  private CompletableFuture<Boolean> fetch(DatabaseKey key, Set<KeyFlag> flags) {
    requested.add(key);
    boolean changes = flags.contains(KeyFlag.RW);
    boolean reads =
        changes
            || flags.contains(KeyFlag.RO)
            || host.hub().reportsOverwrites()
            || command.spec().crossing().usesUnnamedKeys(command.args());
    var expiry = attempt.require(key, command.step("pexpiretime", key));
    if (!reads) {
      return expiry.thenApply(time -> add(key, null, time));
    }
    return attempt
        .run(key, command.step("dump", key))
        .thenCombine(
            expiry,
            (dump, time) -> {
              byte[] reply = dump.getReply().toByteArray();
              if (EncodedReply.isError(reply) || (changes && dump.getLinked())) {
                refusal =
                    EncodedReply.isError(reply)
                        ? reply
                        : EncodedReply.error(CommandError.LINK_LEAVES_SHARD);
                return false;
              }
              return !Resp.isNil(reply) && add(key, Resp.bulk(reply), time);
            });
  }

  private boolean add(DatabaseKey key, byte @Nullable [] payload, Result expiry) {
    long expireAtMs = Resp.number(expiry.getReply().toByteArray());
    boolean exists = expireAtMs >= Entry.NO_EXPIRY;
    if (exists) {
      fetched.put(key, new Fetched(payload, expireAtMs));
    }
    return exists;
  }

  private CompletableFuture<Answer> compute() {
    if (refusal != null) {
      return CompletableFuture.completedFuture(Answer.of(refusal));
    }
    host.shard().beginTurn();
    Run run = scratch.use(this::runHandler);
    if (!run.more().isEmpty()) {
      return Attempt.all(run.more().stream().map(key -> fetch(key, Set.of(KeyFlag.RO))).toList())
          .thenCompose(_ -> compute());
    }
    attempt.hold(run.reply().length);
    List<CompletableFuture<Result>> stored = new ArrayList<>();
    run.results().forEach((key, step) -> stored.add(attempt.require(key, step)));
    return Attempt.all(stored).thenApply(_ -> Answer.of(run.reply()));
  }

  private Run runHandler() {
    fetched.forEach(this::restore);
    scratch.beginRecording();
    StepRunner.Setting setting = settingOf(command, host.shard().nowMs());
    ConnectedClient session = host.clients().apply(command.caller().getClient());
    // The handler may forbid the client to cache its reply.
    setting.client().tracking = session == null ? null : session.state().tracking;
    byte[] reply = scratch.run(command.spec(), command.args(), setting).reply();
    List<DatabaseKey> more =
        scratch.missed.stream().filter(key -> !requested.contains(key)).toList();
    return new Run(reply, more.isEmpty() ? results() : Map.of(), more);
  }

  private Map<DatabaseKey, Step.Builder> results() {
    scratch.countLookups();
    List<KeyEvent> events = List.copyOf(scratch.events);
    Map<DatabaseKey, Step.Builder> results = new LinkedHashMap<>();
    for (DatabaseKey key : List.copyOf(scratch.changed)) {
      results.put(key, storing(key).setHasEvents(scratch.collectsEvents()));
    }
    // The event of an unchanged key, such as a miss, travels with a step that does nothing.
    for (KeyEvent event : events) {
      results
          .computeIfAbsent(event.key(), key -> command.step("type", key))
          .addEvents(Messages.of(event));
    }
    return results;
  }

  private void restore(DatabaseKey key, Fetched value) {
    byte[] payload = value.payload();
    if (payload == null) {
      scratch.put(key, StringValue.owning(new byte[0]), value.expireAtMs(), false);
    } else {
      runInScratch(command.step("restore", key, timeOf(value.expireAtMs()), payload, ABSTTL));
    }
  }

  private static byte[] timeOf(long expireAtMs) {
    return Numbers.bytes(expireAtMs == Entry.NO_EXPIRY ? 0 : expireAtMs);
  }

  private Step.Builder storing(DatabaseKey key) {
    Entry entry = scratch.find(key);
    if (entry == null) {
      return command.step("del", key);
    }
    long expireAtMs = scratch.expireAtMs(key, entry);
    if (entry.peekValue() instanceof StringValue string) {
      return expireAtMs == Entry.NO_EXPIRY
          ? command.step("set", key, string.range().copy())
          : command.step("set", key, string.range().copy(), PXAT, timeOf(expireAtMs));
    }
    byte[] payload = Resp.bulk(runInScratch(command.step("dump", key)));
    return command.step("restore", key, timeOf(expireAtMs), payload, REPLACE, ABSTTL);
  }

  private byte[] runInScratch(Step.Builder step) {
    Args args = Messages.argsOf(step.getCommand().getWordsList());
    CommandSpec spec = Objects.requireNonNull(host.shard().commandTable().resolve(args));
    ClientState client = Scratch.clientOf(step.getCaller(), step.getCommand().getDatabase());
    StepRunner.Setting setting =
        new StepRunner.Setting(client, host.shard().nowMs(), true, false, false);
    byte[] reply = scratch.run(spec, args, setting).reply();
    CommandError error = Resp.errorOf(reply);
    if (error != null) {
      throw error;
    }
    return reply;
  }
}
