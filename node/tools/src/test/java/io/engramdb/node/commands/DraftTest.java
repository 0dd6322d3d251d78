package io.engramdb.node.commands;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.Allocated;
import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.SpanningReply;
import io.engramdb.node.engine.KeyspaceValidator;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.transaction.v1.Caller;
import io.engramdb.node.transaction.v1.Key;
import io.engramdb.node.transaction.v1.Step;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a draft costs, and which watches it breaks. */
@NullMarked
class DraftTest {
  private static final int MILLION = 1_000_000;
  private static final int BATCH = 10_000;

  /** A quarter of a byte for each element. */
  private static final long MAX_ALLOCATED_BYTES = MILLION / 4;

  @AutoClose private final ScriptHost scripts = new ScriptHost();
  private final DraftingShard shard = new DraftingShard(scripts, false);

  private static List<String> words(String command) {
    return List.of(command.split(" ", -1));
  }

  private String call(String command) {
    return shard.node.call(words(command)).strip();
  }

  @Test
  void aChangeOfALinkedKeyBreaksTheWatchOfALaterMemberOfTheGroup() {
    call("TS.CREATE source");
    call("TS.CREATE sum");
    call("TS.CREATERULE source sum AGGREGATION sum 10");
    call("WATCH sum");
    Step.Builder check =
        Step.newBuilder()
            .setCaller(
                Caller.newBuilder().setClient(Long.parseLong(call("CLIENT ID").substring(1))))
            .addWatched(Key.newBuilder().setName(ByteString.copyFromUtf8("sum")));
    DraftingShard.Draft draft = shard.newDraft();
    assertFalse(draft.run(check).getWatchBroken());
    draft.run(words("TS.ADD source 1 1"));
    assertTrue(draft.run(check).getWatchBroken());
  }

  @Test
  @Tag("long")
  void lmoveSendsAndCopiesOneOfAMillionElements() {
    fill("RPUSH a", i -> List.of("element" + i));
    fill("RPUSH b", i -> List.of("element" + i));
    assertCheap(() -> coordinate("LMOVE a b LEFT RIGHT"));
    assertEquals(":" + (MILLION - 2), call("LLEN a"));
    assertEquals("$8\r\nelement1", call("LINDEX b -1"));
  }

  @Test
  @Tag("long")
  void zaddCopiesNoneOfAMillionMembers() {
    fill("ZADD z", i -> List.of("" + i, "member" + i));
    assertCheap(
        () -> {
          DraftingShard.Draft draft = shard.newDraft();
          assertEquals("$1\r\n5\r\n", draft.run(words("ZADD z INCR 5 new")));
          assertEquals(":" + (MILLION + 1) + "\r\n", draft.run(words("ZCARD z")));
          draft.run(words("ZREM z new"));
          draft.run(words("ZADD z INCR 1 member7"));
          draft.commit();
        });
    assertEquals("$1\r\n9", call("ZSCORE z member7"));
  }

  @ParameterizedTest
  @EnumSource
  void smallWritesCopyNothingOfALargeValue(LargeValue kind) {
    long small = allocatedByDraft(kind, 400);
    long large = allocatedByDraft(kind, 20_000);

    assertTrue(large < 1.5 * small, large + " bytes, against " + small);
  }

  /** Includes the commit. The first draft loads classes, and may grow the value's capacity. */
  private long allocatedByDraft(LargeValue kind, int elements) {
    call("FLUSHALL");
    kind.create(shard.node, elements);
    RandomGenerator random = new SplittableRandom(1);
    long bytes = 0;
    for (int round = 0; round < 2; round++) {
      List<List<String>> requests = kind.smallCommands(random);
      DraftingShard.Draft draft = shard.newDraft();
      bytes =
          Allocated.by(
              () -> {
                requests.forEach(
                    request -> assertFalse(draft.run(request).startsWith("-"), "" + request));
                draft.commit();
              });
    }
    return bytes;
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "BITMAP",
        "PLAIN_STRING",
        "LIST",
        "BLOOM",
        "FULL_BLOOM",
        "CUCKOO",
        "COUNT_MIN",
        "TOP_K",
        "T_DIGEST"
      })
  void anAbortedDraftLeavesTheSizeOfAValueWithoutTables(LargeValue kind) {
    kind.create(shard.node, 400);
    long before = shard.node.keyspaces.dataSizeBytes();
    RandomGenerator random = new SplittableRandom(1);
    DraftingShard.Draft draft = shard.newDraft();
    for (int i = 0; i < 30; i++) {
      kind.anyCommands(random).forEach(draft::run);
    }
    draft.abort();
    assertEquals(before, shard.node.keyspaces.dataSizeBytes());
  }

  @Test
  void aLongDraftStopsRedoingItsChanges() {
    LargeValue.BITMAP.create(shard.node, 400);
    DraftingShard.Draft draft = shard.newDraft();
    long[] bytes = new long[500];
    Arrays.setAll(bytes, _ -> Allocated.by(() -> draft.run(words("BITFIELD k INCRBY u16 0 1"))));
    assertTrue(bytes[499] < 1.5 * bytes[2], bytes[499] + " bytes, against " + bytes[2]);
    assertEquals("*1\r\n:0", call("BITFIELD_RO k GET u16 0"));
    assertEquals("*1\r\n:500\r\n", draft.run(words("BITFIELD_RO k GET u16 0")));
  }

  @Test
  void aLentHashKeepsTheFieldsThatExpireDuringTheDraft() {
    LargeValue.HASH.create(shard.node, 400);
    call("HSETEX k PX 100 FIELDS 1 brief 1");
    DraftingShard.Draft draft = shard.newDraft();
    draft.run(words("HSET k new x"));
    shard.node.advanceClock(200);
    assertEquals(":2\r\n", draft.run(words("HINCRBY k brief 1")));
    draft.commit();
    assertEquals(":401", call("HLEN k"));
    KeyspaceValidator.validate(shard.node.keyspaces);
  }

  @Test
  void aSmallWriteNeedsNoRoomForACopy() {
    call("SETRANGE k 40000000 x");
    call("CF.RESERVE f 16000000");
    leaveAvailable(1 << 20);
    DraftingShard.Draft draft = shard.newDraft();
    draft.run(words("SETBIT k 7 1"));
    draft.run(words("CF.ADD f item"));
    draft.commit();
    assertEquals(":1", call("GETBIT k 7"));
    assertEquals(":1", call("CF.EXISTS f item"));
  }

  @ParameterizedTest
  @CsvSource({
    "SORTED_SET, ZREMRANGEBYRANK k 1 -1",
    "STREAM, XGROUP DELCONSUMER k g c",
    "IDEMPOTENT_STREAM, XCFGSET k IDMP-MAXSIZE 2"
  })
  void aChangeWhoseRecordsDoNotFitIsUndone(LargeValue kind, String command) {
    kind.create(shard.node, 5_000);
    String before = call("DUMP k");
    long taken = leaveAvailable(0);
    AssertionError refusal =
        assertThrows(AssertionError.class, () -> shard.newDraft().run(words(command)));
    assertTrue(refusal.toString().contains("memory"), refusal.toString());
    shard.node.budget.charge(MemoryBudget.Use.CLIENTS, -taken);
    assertEquals(before, call("DUMP k"));
    KeyspaceValidator.validate(shard.node.keyspaces);
  }

  private long leaveAvailable(long bytes) {
    long taken = shard.node.budget.availableBytes() - bytes;
    shard.node.budget.charge(MemoryBudget.Use.CLIENTS, taken);
    return taken;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDraftLeavesTheValuesThatASnapshotReads(boolean betweenCalls) {
    LargeValue.PLAIN_STRING.create(shard.node, 400);
    call("CMS.INITBYDIM m 1000 3");
    DraftingShard.Draft draft = shard.newDraft();
    List<List<String>> writes =
        List.of(words("BITFIELD k INCRBY u8 0 -1"), words("CMS.INCRBY m a 1"));
    if (betweenCalls) {
      writes.forEach(draft::run);
    }
    byte[] content = ((StringValue) live("k")).toArray();
    ModuleValue sketch = (ModuleValue) live("m");
    byte[] before = sketch.describe();
    List<Boolean> savedUnchanged = new ArrayList<>();
    ChunkedBytes pinned = ((StringValue) live("k")).chunks().pin().bytes();
    shard
        .node
        .keyspaces
        .modules()
        .share(sketch, () -> savedUnchanged.add(Arrays.equals(before, sketch.describe())));

    writes.forEach(draft::run);

    assertEquals(List.of(true), savedUnchanged);
    assertNotSame(pinned.chunkAt(0), ((StringValue) live("k")).pieceAt(0).array());
    assertArrayEquals(content, ((StringValue) live("k")).toArray());
    draft.commit();
    assertEquals(betweenCalls ? -3 : -2, ((StringValue) live("k")).toArray()[0]);
    assertArrayEquals(content, pinned.toArray(0, pinned.length()));
  }

  private Value live(String key) {
    return Objects.requireNonNull(
            shard.node.keyspaces.database(0).inspect(key.getBytes(StandardCharsets.US_ASCII)))
        .value();
  }

  @Test
  void aDraftSearchesTheLiveGraphAndItsOwnChanges() {
    for (int i = 0; i < 1_000; i++) {
      call(
          "VADD k VALUES 2 %s %s e%s NOQUANT"
              .formatted(Math.cos(i / 200.0), Math.sin(i / 200.0), i));
    }
    var _ = live("k").exported();
    DraftingShard.Draft draft = shard.newDraft();
    draft.run(words("VREM k e0"));
    draft.run(words("VADD k VALUES 2 -1 0.5 e1 NOQUANT"));
    draft.run(words("VADD k VALUES 2 1 0.001 new NOQUANT"));
    assertEquals(
        "*2\r\n$3\r\nnew\r\n$2\r\ne2\r\n", draft.run(words("VSIM k VALUES 2 1 0 COUNT 2 EF 10")));
    assertEquals(call("VLINKS k e300"), draft.run(words("VLINKS k e300")).strip());
    assertEquals("*1\r\n*0\r\n", draft.run(words("VLINKS k new")));
  }

  private void fill(String command, IntFunction<List<String>> element) {
    for (int first = 0; first < MILLION; first += BATCH) {
      List<String> request = new ArrayList<>(words(command));
      IntStream.range(first, first + BATCH).mapToObj(element).forEach(request::addAll);
      shard.node.call(request);
    }
  }

  /** The coordinator runs its steps as it does for two shards, and all on this thread. */
  private void coordinate(String command) {
    Args args = MeteredShard.args(words(command));
    CommandSpec spec = Objects.requireNonNull(shard.node.table.resolve(args));
    SpanningReply reply = shard.transactions.begin(spec, args, new ClientState(0, "", "", 0));
    shard.node.settle();
    assertTrue(reply.completion().isDone());
  }

  /** Runs it twice, because the first run loads classes. */
  private static void assertCheap(Runnable transaction) {
    transaction.run();
    long bytes = Allocated.by(transaction);
    assertTrue(bytes < MAX_ALLOCATED_BYTES, "allocated " + bytes);
  }
}
