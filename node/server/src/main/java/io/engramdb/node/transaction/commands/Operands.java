package io.engramdb.node.transaction.commands;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.engramdb.node.cluster.RequestKeys;
import io.engramdb.node.cluster.RequestKeys.Use;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.commands.TransferDump;
import io.engramdb.node.commands.TransferDump.Summary;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.node.shard.StepRunner;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.common.ScratchDatabases;
import io.engramdb.node.transaction.common.TransactionEviction;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.coordinator.Interruption;
import io.engramdb.node.transaction.v1.Step;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the coordinator knows of the keys of a gathered command. In the scratch databases, a key has
 * its whole value, or else a placeholder of its type that holds an excerpt, which is empty at
 * first.
 */
final class Operands {
  /** Up to this size in memory, sending a value costs less than further calls would. */
  static final int SMALL_BYTES = 128 << 10;

  private static final class Operand {
    long expireAtMs = Entry.NO_EXPIRY;
    String type = ValueType.STRING.wireName();
    byte @Nullable [] payload;
    @Nullable Summary summary;

    /** The commands that fill the placeholder. It takes precedence over the payload. */
    @Nullable List<Args> excerpt;
  }

  final Invocation command;

  private final TransactionHost host;
  private final ScratchDatabases scratch;
  private final Attempt attempt;
  private final Set<DatabaseKey> requested = new HashSet<>();
  private final Map<DatabaseKey, Operand> existing = new LinkedHashMap<>();
  private byte @Nullable [] refusal;

  Operands(TransactionHost host, ScratchDatabases scratch, Attempt attempt, Invocation command) {
    this.host = host;
    this.scratch = scratch;
    this.attempt = attempt;
    this.command = command;
  }

  /** The keys that the command only reads, in their order and with repetitions. */
  List<DatabaseKey> sources() {
    return command.keys().stream()
        .filter(use -> use.flags().contains(KeyFlag.RO))
        .map(Use::key)
        .toList();
  }

  boolean wasRequested(DatabaseKey key) {
    return requested.contains(key);
  }

  boolean exists(DatabaseKey key) {
    return existing.containsKey(key);
  }

  /** Whether the key exists, and its value has stayed on its shard because of its size. */
  boolean isLarge(DatabaseKey key) {
    return exists(key) && get(key).payload == null && get(key).summary != null;
  }

  String shardOf(DatabaseKey key) {
    return attempt.ownerOf(RequestKeys.slotOf(key));
  }

  long expireAtMs(DatabaseKey key) {
    return get(key).expireAtMs;
  }

  /** For a key whose value was requested. */
  Summary summary(DatabaseKey key) {
    Operand operand = get(key);
    if (operand.summary == null) {
      operand.summary = withValue(key, () -> Summary.of(requireNonNull(scratch.find(key))));
    }
    return operand.summary;
  }

  private Operand get(DatabaseKey key) {
    return requireNonNull(existing.get(key));
  }

  /** The error reply that the command gets instead of running, or null. */
  byte @Nullable [] refusal() {
    return refusal;
  }

  /** Makes a reply the command's own if it is an error. */
  boolean refuses(byte[] reply) {
    if (refusal == null && EncodedReply.isError(reply)) {
      refusal = reply;
    }
    return refusal != null;
  }

  /** Finds out whether a key exists and when it expires, and its type if an event may need that. */
  CompletableFuture<?> fetchHeader(DatabaseKey key) {
    CompletableFuture<?> expiry = fetchExpiry(key);
    return host.hub().reportsOverwrites()
        ? CompletableFuture.allOf(expiry, fetchType(key))
        : expiry;
  }

  private CompletableFuture<?> fetchExpiry(DatabaseKey key) {
    requested.add(key);
    return ask(key, new RequestBuilder("pexpiretime", key))
        .thenAccept(
            reply -> {
              if (Resp.number(reply) >= Entry.NO_EXPIRY) {
                found(key).expireAtMs = Resp.number(reply);
              }
            });
  }

  CompletableFuture<?> fetchType(DatabaseKey key) {
    requested.add(key);
    return ask(key, new RequestBuilder("type", key))
        .thenApply(Resp::line)
        .thenAccept(
            type -> {
              if (!type.equals(ElementMoves.NO_TYPE)) {
                found(key).type = type;
              }
            });
  }

  private Operand found(DatabaseKey key) {
    return existing.computeIfAbsent(key, _ -> new Operand());
  }

  /**
   * Fetches a key with its value.
   *
   * @param maxBytes above which the value stays on its shard; 0 for no limit
   * @param changes whether the command may change or remove the value
   */
  CompletableFuture<?> fetch(DatabaseKey key, int maxBytes, boolean changes) {
    CompletableFuture<?> expiry = fetchExpiry(key);
    return attempt
        .run(key, command.step("dump", key).setMaxDumpBytes(maxBytes))
        .thenAcceptBoth(
            expiry,
            (dump, _) ->
                received(
                    key,
                    changes && dump.getLinked()
                        ? EncodedReply.error(CommandError.LINK_LEAVES_SHARD)
                        : dump.getReply().toByteArray()));
  }

  private void received(DatabaseKey key, byte[] dump) {
    if (refuses(dump) || Resp.isNil(dump)) {
      return;
    }
    Operand operand = found(key);
    if (dump[0] == '+') {
      operand.summary = Summary.parse(Resp.line(dump));
      operand.type = operand.summary.type();
    } else {
      operand.payload = Resp.bulk(dump);
    }
  }

  /** Fetches the values that have stayed on their shards after all. */
  CompletableFuture<?> fetchLarge(List<DatabaseKey> keys) {
    return all(keys.stream().distinct().filter(this::isLarge).map(key -> fetch(key, 0, false)));
  }

  static CompletableFuture<?> all(Stream<CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }

  /** Runs a read of one key, here if its value is small and has been fetched. */
  CompletableFuture<byte[]> ask(DatabaseKey key, RequestBuilder read) {
    byte[] payload = exists(key) ? get(key).payload : null;
    return payload != null && payload.length <= SMALL_BYTES
        ? completedFuture(withValue(key, () -> run(key.database(), read.toArgs())))
        : askShard(key, read);
  }

  /**
   * Runs a read on a key's shard. A caller that keeps the reply must count it with {@link #hold}.
   */
  CompletableFuture<byte[]> askShard(DatabaseKey key, RequestBuilder read) {
    Step.Builder step = step(key, read);
    if (exists(key) && get(key).summary != null) {
      // The first fetch has counted as the command's access.
      step.getCallerBuilder().setNoTouch(true);
    }
    return attempt
        .run(key, step)
        .thenApply(
            result -> {
              attempt.hold(-result.getReply().size());
              return result.getReply().toByteArray();
            });
  }

  int limitBytes() {
    return host.limitBytes();
  }

  void hold(long bytes) {
    attempt.hold(bytes);
  }

  Step.Builder step(DatabaseKey key, RequestBuilder words) {
    Step.Builder step = command.step("", key);
    step.getCommandBuilder().clearWords().addAllWords(Protos.wordsOf(words.toArgs()));
    return step;
  }

  /** Gives the key an empty excerpt of that type. */
  void beginExcerpt(DatabaseKey key, String type) {
    get(key).type = type;
    get(key).excerpt = new ArrayList<>();
  }

  /** Extends the key's excerpt by a command such as SADD, unless there are no arguments. */
  void extendExcerpt(DatabaseKey key, String write, List<byte[]> arguments) {
    Operand operand = get(key);
    if (operand.excerpt == null) {
      operand.excerpt = new ArrayList<>();
    }
    if (!arguments.isEmpty()) {
      operand.excerpt.add(new RequestBuilder(write, key).addAll(arguments).toArgs());
      hold(arguments.stream().mapToLong(word -> word.length + 1L).sum());
    }
  }

  /** Does work in the scratch databases, with all keys in place. */
  <T> T withAll(Supplier<T> work) {
    return inScratch(
        () -> {
          existing.forEach(this::load);
          return work.get();
        });
  }

  private <T> T withValue(DatabaseKey key, Supplier<T> work) {
    return inScratch(
        () -> {
          restore(key, get(key));
          return work.get();
        });
  }

  private <T> T inScratch(Supplier<T> work) {
    host.shard().beginTurn();
    try {
      return scratch.use(work);
    } catch (CommandError error) {
      throw TransactionEviction.afterFailure(host, error, requested) ? Interruption.RETRY : error;
    }
  }

  private void load(DatabaseKey key, Operand operand) {
    if (operand.payload != null && operand.excerpt == null) {
      restore(key, operand);
      return;
    }
    ModuleTypes modules = host.shard().keyspaces().modules().types();
    scratch.put(key, Placeholders.of(operand.type, modules), operand.expireAtMs);
    if (operand.excerpt != null) {
      operand.excerpt.forEach(write -> require(key, write));
    }
  }

  private void restore(DatabaseKey key, Operand operand) {
    require(key, restoring(key, requireNonNull(operand.payload), operand.expireAtMs).toArgs());
  }

  static RequestBuilder restoring(DatabaseKey key, byte[] payload, long expireAtMs) {
    return new RequestBuilder("restore", key)
        .add(expireAtMs == Entry.NO_EXPIRY ? 0 : expireAtMs)
        .add(payload)
        .add("REPLACE")
        .add("ABSTTL");
  }

  static RequestBuilder setting(DatabaseKey key, byte[] string, long expireAtMs) {
    RequestBuilder set = new RequestBuilder("set", key).add(string);
    return expireAtMs == Entry.NO_EXPIRY ? set : set.add("PXAT").add(expireAtMs);
  }

  /**
   * Runs requests on what is known, discards their changes, and returns the last reply in RESP2.
   */
  byte[] evaluate(Args... requests) {
    return withAll(
        () -> Stream.of(requests).map(each -> run(command.database(), each)).toList().getLast());
  }

  /** During {@link #withAll}, runs a request that must not fail. */
  byte[] require(DatabaseKey key, Args request) {
    return checked(run(key.database(), request));
  }

  /** Throws a reply that is an error, which ends the attempt. */
  static byte[] checked(byte[] reply) {
    CommandError error = Resp.errorOf(reply);
    if (error != null) {
      throw error;
    }
    return reply;
  }

  private byte[] run(int database, Args request) {
    CommandSpec spec =
        TransferDump.replacing(requireNonNull(host.shard().commandTable().resolve(request)), 0);
    ClientState client = ScratchDatabases.clientOf(command.caller(), database);
    client.protocol = 2;
    StepRunner.Setting setting =
        new StepRunner.Setting(
            client, host.shard().nowMs(), true, false, command.caller().getInScript());
    byte[] reply = scratch.run(spec, request, setting).reply();
    scratch.effects.take();
    return reply;
  }
}
