package io.engramdb.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.commands.DraftingShard.Draft;
import io.engramdb.node.commands.MemorySample.Scale;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.KeyspaceValidator;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.SnapshotWalk;
import io.engramdb.node.engine.UndoLog;
import io.engramdb.node.rdb.ValueToRdb;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the {@link MemorySample} of every write command of every feature on a draft, and in place on
 * a second shard. It is in this module because that has all features.
 */
@NullMarked
class DraftEquivalenceTest {
  /** A sample that creates a key also runs on an existing one. */
  private static final Map<CommandGroup, String> EXISTING =
      Map.of(
          CommandGroup.STRING, "@string",
          CommandGroup.BITMAP, "@string",
          CommandGroup.LIST, "@list",
          CommandGroup.HASH, "@hash",
          CommandGroup.SET, "@set",
          CommandGroup.SORTED_SET, "@zset",
          CommandGroup.GEO, "@places",
          CommandGroup.STREAM, "@busy",
          CommandGroup.GENERIC, "@places");

  /** Changes that meet each other in one lent collection. */
  private static final List<String> SEQUENCES =
      List.of(
          "HSET @hash e1 x f y ; HDEL hash e1 e2 ; HSET hash e2 z ; HINCRBY hash n 1",
          "HEXPIRE @hash 100 FIELDS 1 e1 ; HSET hash e2 x ; HPERSIST hash FIELDS 1 e1",
          "HSET @hash f v ; EXPIRE hash 100 ; COPY hash new ; HDEL hash e1",
          "SREM @set e1 ; RENAME set other ; SADD other e1 x ; SADD set y",
          "SADD @set [ # ] ; SREM set [ e# ] ; SADD set e1 ; SREM set 1 ; SMOVE set other 2",
          "ZADD @zset [ -# e# ] ; ZPOPMIN zset ; ZADD zset GT 5 e1 ; ZINCRBY zset 1 e2",
          "ZREM @zset e1 ; DEL zset ; ZADD zset 1 e1",
          "ZADD @zset 0 x ; ZUNIONSTORE zset 2 zset zset ; ZADD zset 1 y",
          "SET @string $z KEEPTTL ; SETRANGE string 0 x ; APPEND string y",
          "LTRIM @list 0 -1",
          "TS.CREATE a ; TS.CREATE b ; TS.CREATERULE a b AGGREGATION sum 2 ; TS.MADD [ a # # ]");

  @AutoClose private final ScriptHost scripts = new ScriptHost();
  private final List<String> faults = new ArrayList<>();
  private DraftingShard drafting = new DraftingShard(scripts, false);
  private DraftingShard inPlace = new DraftingShard(scripts, false);

  @Test
  void aDraftOfSmallValuesEqualsTheCommandInPlace() {
    checkAll(Scale.SMALL);
  }

  @ParameterizedTest(name = "large: {0}, on flash: {1}")
  @CsvSource({"true, false", "false, true", "true, true"})
  @Tag("long")
  void aDraftOfOtherValuesEqualsTheCommandInPlace(boolean large, boolean flash) {
    replaceShards(flash);
    checkAll(large ? Scale.HUNDREDS : Scale.SMALL);
  }

  @Test
  void aDraftOfOtherKeysChangesNothingInTheLog() {
    drafting.newDraft().run(List.of("SET", "unrelated", "value"));
    for (String template : templates(inPlace.node.table)) {
      List<List<String>> requests = Scale.SMALL.requests(template);
      for (DraftingShard shard : List.of(drafting, inPlace)) {
        runAll(withFixtures(shard, requests, Scale.SMALL), shard::runInPlace);
        List<String> keys = shard.node.call("KEYS", "*").lines().skip(1).sorted().toList();
        keys.stream().filter(key -> !key.startsWith("$")).forEach(k -> shard.node.call("DEL", k));
      }
      assertEquals(inPlace.node.logged.getValue(), drafting.node.logged.getValue(), template);
    }
  }

  @ParameterizedTest
  @EnumSource
  void randomDraftsOfALargeValueEqualTheCommandsInPlace(LargeValue kind) {
    for (int seed = 0; seed < Integer.getInteger("seeds", 3); seed++) {
      replaceShards(seed % 3 == 2);
      kind.create(drafting.node, 400);
      kind.create(inPlace.node, 400);
      RandomGenerator random = new SplittableRandom(seed);
      for (int round = 0; round < 6; round++) {
        runRandomDraft(kind, random, round % 2 == 1);
        assertEquals(digest(inPlace), digest(drafting), "seed " + seed + ", round " + round);
        checkAccounts();
      }
    }
  }

  /** A script that runs in place uses the same loans, on values that stay in their database. */
  @ParameterizedTest
  @EnumSource
  void anUndoLogKeepsOrUndoesRandomChangesOfALargeValue(LargeValue kind) throws Exception {
    kind.create(drafting.node, 400);
    kind.create(inPlace.node, 400);
    RandomGenerator random = new SplittableRandom(1);
    for (int round = 0; round < 10; round++) {
      List<List<String>> requests =
          Stream.generate(() -> kind.anyCommands(random)).limit(10).flatMap(List::stream).toList();
      UndoLog log = new UndoLog(drafting.node.keyspaces, null, UndoSpoolTest.PASSIVE);
      requests.forEach(drafting::runInPlace);
      if (round % 2 == 0) {
        log.undo();
      } else {
        log.keep();
        requests.forEach(inPlace::runInPlace);
      }
      assertEquals(digest(inPlace), digest(drafting), "round " + round);
      checkAccounts();
    }
  }

  private void runRandomDraft(LargeValue kind, RandomGenerator random, boolean commits) {
    String before = digest(drafting);
    Draft draft = drafting.newDraft();
    for (int calls = random.nextInt(1, 25); calls > 0; calls--) {
      List<List<String>> requests = kind.anyCommands(random);
      if (random.nextInt(6) == 0) {
        draft.run(requests.getFirst(), true);
      } else {
        runAll(requests, request -> commits ? runOnBoth(draft, request) : draft.run(request));
      }
    }
    assertEquals(before, digest(drafting), "the data beside a draft");
    if (commits) {
      draft.commit();
    } else {
      draft.abort();
    }
  }

  static List<String> templates(CommandTable table) {
    List<String> templates = new ArrayList<>(SEQUENCES);
    for (MemorySample sample : MemorySample.all()) {
      String template = sample.template();
      Args args = MeteredShard.args(Scale.SMALL.requests(template).getLast());
      CommandSpec spec = Objects.requireNonNull(table.resolve(args));
      // MIGRATE needs a second server, and SORT with patterns is always gathered.
      if (!spec.keys().isEmpty()
          && spec.usesDatabase()
          && !spec.onlyReads()
          && !spec.runsScript()
          && !List.of("migrate", "watch", "once").contains(spec.name())
          && !spec.crossing().usesUnnamedKeys(args)) {
        templates.add(template);
        templates.add(template.replace(" new", " " + EXISTING.getOrDefault(spec.group(), "new")));
      }
    }
    return templates.stream()
        .flatMap(each -> Stream.of(each, each.replaceAll("\\bhash\\b", "expiring")))
        .distinct()
        .toList();
  }

  private void checkAll(Scale scale) {
    // A loan may leave a collection's tables at another size, and a read moves a value from flash.
    boolean keepsSize = scale.equals(Scale.SMALL) && !hasFlash();
    for (String template : templates(inPlace.node.table)) {
      check(template, scale, requests -> abortAndCommitLast(requests, keepsSize));
      check(template, scale, this::commitAll);
    }
    assertEquals("", String.join("\n", faults));
  }

  private void check(String template, Scale scale, Consumer<List<List<String>>> test) {
    List<List<String>> requests = List.of();
    for (DraftingShard shard : List.of(drafting, inPlace)) {
      shard.node.call("FLUSHALL");
      requests = withFixtures(shard, scale.requests(template), scale);
    }
    try {
      test.accept(requests);
      assertEquals(digest(inPlace), digest(drafting), "the data after the commit");
      checkAccounts();
    } catch (AssertionError | RuntimeException fault) {
      faults.add("%s: %.300s".formatted(template, fault));
      replaceShards(hasFlash());
    }
  }

  private boolean hasFlash() {
    return drafting.node.keyspaces.tier() != null;
  }

  private void replaceShards(boolean flash) {
    drafting = new DraftingShard(scripts, flash);
    inPlace = new DraftingShard(scripts, flash);
  }

  /** Builds the fixtures, and returns the requests with their keys. */
  static List<List<String>> withFixtures(
      DraftingShard shard, List<List<String>> requests, Scale scale) {
    requests.stream()
        .flatMap(List::stream)
        .filter(word -> word.startsWith("@"))
        .map(word -> word.substring(1))
        .distinct()
        .map(name -> Objects.requireNonNull(MemorySample.FIXTURES.get(name)).replace("key", name))
        .forEach(template -> scale.requests(template).forEach(shard.node::call));
    return requests.stream()
        .map(words -> words.stream().map(word -> word.replaceFirst("^@", "")).toList())
        .toList();
  }

  /** Returns the last reply. */
  static String runAll(List<List<String>> requests, Function<List<String>, String> run) {
    String reply = "";
    for (List<String> request : requests) {
      reply = run.apply(withPrevious(request, reply));
    }
    return reply;
  }

  static List<String> withPrevious(List<String> request, String reply) {
    assertTrue(!request.contains("$r") || reply.startsWith("$"), reply);
    return request.stream()
        .map(word -> word.equals("$r") ? MeteredShard.bulk(reply) : word)
        .toList();
  }

  private void abortAndCommitLast(List<List<String>> requests, boolean keepsSize) {
    List<List<String>> preparation = requests.subList(0, requests.size() - 1);
    runAll(preparation, inPlace::runInPlace);
    List<String> last = withPrevious(requests.getLast(), runAll(preparation, drafting::runInPlace));
    String before = digest(drafting);
    long bytes = drafting.node.keyspaces.dataSizeBytes();
    duringSnapshot(
        () -> {
          Draft draft = drafting.newDraft();
          for (int call = 0; call < 3; call++) {
            draft.run(last);
            assertEquals(before, digest(drafting), "the data beside a draft");
          }
          draft.abort();
        });
    assertEquals(before, digest(drafting), "the data after the abort");
    assertTrue(!keepsSize || bytes == drafting.node.keyspaces.dataSizeBytes(), "the data's size");
    checkAccounts();
    commit(List.of(last));
  }

  /** All requests in one draft, and the last one twice, so that it meets its own changes. */
  private void commitAll(List<List<String>> requests) {
    List<String> last = requests.getLast();
    commit(
        last.contains("$r")
            ? requests
            : Stream.concat(requests.stream(), Stream.of(last)).toList());
  }

  private void commit(List<List<String>> requests) {
    duringSnapshot(
        () -> {
          Draft draft = drafting.newDraft();
          runAll(requests, request -> runOnBoth(draft, request));
          draft.commit();
        });
  }

  private String runOnBoth(Draft draft, List<String> request) {
    String reply = draft.run(request);
    switch (request.getFirst()) {
      case "SPOP" -> {
        // Its choice depends on the order of a table.
        List<String> members = reply.lines().filter(line -> line.matches("[a-z]+")).toList();
        members.forEach(
            member -> assertEquals(":1\r\n", inPlace.node.call("SREM", request.get(1), member)));
      }
      case "DUMP" -> {}
      default -> assertEquals(inPlace.runInPlace(request), reply, request.getFirst());
    }
    return reply;
  }

  private void duringSnapshot(Runnable work) {
    String before = digest(drafting);
    RdbDigest shown = new RdbDigest();
    SnapshotWalk walk =
        SnapshotWalk.begin(
            drafting.node.keyspaces, (database, entry, ms) -> add(shown, database, entry, ms));
    work.run();
    boolean done = false;
    while (!done) {
      done = walk.step(1_000);
    }
    assertEquals(before, shown.value(), "the snapshot");
  }

  private void checkAccounts() {
    KeyspaceValidator.validate(drafting.node.keyspaces);
    assertEquals(0, drafting.node.budget.usedBytes(Use.REQUESTS), "the memory of requests");
  }

  private static String digest(DraftingShard shard) {
    return digest(shard.node.keyspaces);
  }

  static String digest(Keyspaces keyspaces) {
    RdbDigest digest = new RdbDigest();
    for (int index = 0; index < keyspaces.count(); index++) {
      Keyspace database = keyspaces.database(index);
      database.inspectAll(
          entry -> add(digest, database.index(), entry, database.expireAtMs(entry)));
    }
    return digest.value();
  }

  static void add(RdbDigest digest, int database, Entry entry, long expireAtMs) {
    try {
      ValueToRdb.say(new RdbKey(database, entry.key(), expireAtMs), entry.peekValue(), digest);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
