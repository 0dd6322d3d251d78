package io.engramdb.node.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.DeferredReply;
import io.engramdb.node.command.TrackingState;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ValueDivider;
import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.ExportWriter;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.search.vectorset.VectorSetFeature;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleData.Blob;
import io.engramdb.snapshot.rdb.ModuleData.Int64;
import io.engramdb.snapshot.rdb.ModuleData.Item;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Vector sets on one shard: their commands, payloads and long searches. */
@NullMarked
class VectorSetCommandsTest {
  private static final byte[] COPY = "copy".getBytes(US_ASCII);

  private final VectorShard set = new VectorShard();

  @ParameterizedTest
  @EnumSource
  void theScriptsHold(ScriptRunner.Mode mode) throws IOException {
    for (String name : List.of("recorded.txt", "commands.txt")) {
      new ScriptRunner(ScriptFile.read(Path.of("src/test/resources/vectorset", name)), mode).run();
    }
  }

  private static String stored(String name) throws IOException {
    try (InputStream in = TestShard.class.getResourceAsStream("/stored/" + name)) {
      return new String(requireNonNull(in).readAllBytes(), ISO_8859_1);
    }
  }

  /** The first is a DUMP of Redis 8.8.0, and the second what snapshots hold of the same set. */
  @Test
  void readsTheFormOfRedisAndWritesItsOwn() throws IOException {
    String own = stored("vectorset-1.dump");
    for (String payload : List.of(stored("vectorset-redis-8.8.dump"), own)) {
      set.restore("k", payload);
      assertEquals(List.of("b", "a"), set.texts("VSIM k VALUES 2 3 2"));
      assertEquals(List.of("a"), set.texts("VSIM k ELE b FILTER .n==1"));
      assertEquals(own, new String(ValueDump.encode(set.value("k")), ISO_8859_1));
    }
  }

  @Test
  void damagedPayloadsAreRefusedOrUsable() throws IOException {
    PayloadFuzz fuzz = new PayloadFuzz();
    for (String option : List.of("Q8", "NOQUANT", "BIN")) {
      fuzz.from("VADD k VALUES 2 1 2 a " + option, "VADD k VALUES 2 3 1 b " + option);
    }
    fuzz.from("VADD k REDUCE 2 VALUES 3 1 2 3 a SETATTR {\"n\":[1,\"\\u00e9\"]}")
        .check(
            "VSIM k VALUES 2 1 1 WITHSCORES",
            "VSIM k ELE a FILTER 'x'in.n",
            "VEMB k a",
            "VLINKS k a WITHSCORES",
            "VADD k VALUES 2 5 1 c",
            "VADD k REDUCE 2 VALUES 3 1 2 4 c",
            "VREM k b");
  }

  @Test
  void everythingWaitsForFeatureVersion3() throws IOException {
    TestShard shard = new TestShard(2, 1_000_000, 1);
    shard.keyspaces().features().set(FeatureVersion.EXTENSIONS);
    Args restore = TestShard.args(List.of("RESTORE", "k", "0", stored("vectorset-1.dump")));
    for (Args request : List.of(VectorShard.args("VADD k VALUES 1 1 a"), restore)) {
      assertTrue(shard.run(request).contains("needs feature version 3"));
    }
  }

  @Test
  void aSourceMaySendAVectorThatIsNotFinite() {
    set.shard.follow(false);
    assertNull(set.shard.replicate("VADD", "k", "VALUES", "2", "inf", "1", "a", "CAS"));
    assertEquals(List.of("0", "0"), set.texts("VEMB k a"));
  }

  /** Loads elements without linking any. The first ones share their vectors. */
  private void load(int count, int dimensions, int m) {
    List<String> words = new ArrayList<>(List.of("VSET.LOAD", "k", "" + dimensions, "0"));
    words.addAll(List.of("" + (1 + 256 * m), ""));
    for (int i = 0; i < count; i++) {
      StringBuilder packed = new StringBuilder();
      new Random(i < 50 ? i % 2 : i)
          .ints(dimensions, -127, 128)
          .forEach(each -> packed.append((char) (each & 0xff)));
      long scales = (long) Float.floatToIntBits(0.3f) << 32 | Float.floatToIntBits(1);
      words.addAll(List.of("e" + i, "{\"n\":" + i + "}", packed.toString(), "" + scales));
    }
    set.run(TestShard.args(words));
    set.shard.commit();
  }

  /** Polls a command that must wait, and runs it again as its session would. */
  private Reply await(String request, Runnable meanwhile) {
    assertEquals("", set.shard.run(VectorShard.args(request)));
    DeferredReply wait = requireNonNull(set.shard.shard().executor().outcome().deferred);
    meanwhile.run();
    int polls = 1;
    while (!wait.isReady(false)) {
      polls++;
    }
    assertTrue(polls > 1);
    Reply reply = set.run(requireNonNull(wait.executedAgain()));
    wait.ended();
    return reply;
  }

  @Test
  @Tag("long")
  void aLongSearchContinuesInSlicesOnTheSetAsItWas() {
    load(1000, 8, 4);
    long clientBytes = set.shard.budget().usedBytes(Use.CLIENTS);
    String filter = ".n\tin[" + "-1,".repeat(1600) + "777]";
    TrackingState tracking = new TrackingState(0, false, TrackingState.Choice.ALL, false);
    set.shard.client().tracking = tracking;
    Reply reply =
        await(
            "VSIM k ELE e0 FILTER " + filter,
            () -> assertNull(set.shard.replicate("VREM", "k", "e777")));
    assertEquals("[\"e777\"]", reply.toString());
    assertEquals(Bytes.utf8("k"), tracking.untrackable);
    assertEquals("0", set.run("VISMEMBER k e777").text());
    assertEquals(clientBytes, set.shard.budget().usedBytes(Use.CLIENTS));
  }

  @Test
  @Tag("long")
  void aCostlyFilterEndsTheWalkAndFailsOnlyWhereTheScanCannotPause() {
    load(1000, 8, 4);
    set.shard.cycle();
    String request = "VSIM k ELE e0 EF 10 FILTER .n" + "*0".repeat(50_000);
    set.run("MULTI");
    set.run(request);
    assertTrue(set.run("EXEC").toString().contains("would block the shard for too long"));
    assertEquals("", set.shard.run(VectorShard.args(request)));
  }

  @Test
  void aDumpWaitsForTheGraphAndHasMutualLinksToAllElements() throws IOException {
    load(1200, 8, 4);
    String digest = set.digest("k");
    set.run("MULTI");
    set.run("DUMP k");
    assertTrue(set.run("EXEC").toString().contains("TRYAGAIN"));
    checkGraph(PayloadFuzz.itemsOf(await("DUMP k", () -> {}).text()), 1200);
    assertEquals(digest, set.digest("k"));
  }

  @Test
  void aFileForAnotherServerGetsAGraph() throws IOException {
    load(600, 8, 4);
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    ExportWriter writer =
        ExportWriter.ofReplica(file, 11, Features.installed().valueTypes(), _ -> {});
    writer.header(writer.version());
    String stored = new String(ValueDump.encode(set.value("k")), ISO_8859_1);
    writer.module(new RdbKey(0, COPY, RdbKey.NO_EXPIRY), PayloadFuzz.itemsOf(stored));
    writer.end();
    assertTrue(file.toString(ISO_8859_1).contains("indexing"));

    List<ModuleData> found = new ArrayList<>();
    RdbReader.of(new ByteArrayInputStream(file.toByteArray()), RdbLimits.DEFAULT, ModulePolicy.FAIL)
        .acceptModules(_ -> true)
        .read(
            new KeyVisitor() {
              @Override
              protected void begin(RdbKey key, Kind kind, long count) {}

              @Override
              public void module(RdbKey key, ModuleData data) {
                found.add(data);
              }
            });
    checkGraph(found.getFirst(), 600);
  }

  private static void checkGraph(ModuleData data, int size) {
    Map<Long, List<Set<Long>>> graph = graphOf(data.items());
    graph.forEach(
        (id, levels) -> {
          for (int level = 0; level < levels.size(); level++) {
            for (long other : levels.get(level)) {
              assertTrue(other != id && requireNonNull(graph.get(other)).get(level).contains(id));
            }
          }
        });
    Set<Long> reached = new HashSet<>(Set.of(1L));
    for (ArrayDeque<Long> open = new ArrayDeque<>(reached); !open.isEmpty(); ) {
      requireNonNull(graph.get(open.pop())).getFirst().stream()
          .filter(reached::add)
          .forEach(open::push);
    }
    assertEquals(size, reached.size());
  }

  /** The links of each id on each level, from a payload with attributes and no projection. */
  private static Map<Long, List<Set<Long>>> graphOf(List<Item> items) {
    Items in = new Items(new ArrayDeque<>(items.subList(4, items.size())));
    Map<Long, List<Set<Long>>> graph = new HashMap<>();
    while (in.hasString()) {
      while (in.hasString()) {
        var _ = in.readString();
      }
      var _ = in.readLong();
      List<Set<Long>> levels = new ArrayList<>();
      assertNull(graph.put(in.readLong(), levels));
      for (long top = in.readLong(); levels.size() <= top; ) {
        long count = in.readLong();
        assertTrue(count <= in.readLong());
        levels.add(new HashSet<>());
        while (levels.getLast().size() < count) {
          assertTrue(levels.getLast().add(in.readLong()));
        }
      }
      var _ = in.readLong();
    }
    return graph;
  }

  @ParameterizedTest
  @ValueSource(strings = {"Q8", "NOQUANT", "BIN"})
  void theDividerRebuildsASetInParts(String option) throws IOException {
    for (int i = 0; i < 40; i++) {
      String vector = VectorShard.values(set.vector(9));
      String attributes = "x".repeat(i * 1000);
      set.run("VADD k REDUCE 5 " + vector + " e" + i + " " + option + " SETATTR " + attributes);
    }
    List<Args> parts = new ArrayList<>();
    Items in = new Items(new ArrayDeque<>(PayloadFuzz.itemsOf(set.shard.dump("k")).items()));
    requireNonNull(new VectorSetFeature().dividers().get("vectorset"))
        .divide(COPY, in, 0, words -> parts.add(Args.of(words)));
    assertTrue(in.rest().isEmpty() && parts.size() > 2);
    for (Args part : parts) {
      assertTrue(part.sizeBytes() <= ValueDivider.PART_BYTES);
      set.run(part);
    }
    assertEquals(set.digest("k"), set.digest("copy"));
  }

  @Test
  void theDifferenceOfTwoSetsHasOnlyTheirEdits() {
    load(2000, 2, 16);
    set.run("COPY k copy");
    for (int round = 0; round < 20; round++) {
      set.run("VREM k e" + set.random.nextInt(2000));
      set.run("VSETATTR k e" + set.random.nextInt(2000) + " " + round);
      set.run("VADD k VALUES 2 1 " + round + " e" + set.random.nextInt(4000));
      List<byte[][]> commands =
          requireNonNull(set.value("k").commandsFrom(COPY, set.value("copy")));
      assertTrue(commands.stream().mapToInt(words -> words.length).sum() <= 3 + 4 + 10);
      commands.forEach(words -> set.run(Args.of(words)));
    }
    assertEquals(set.digest("k"), set.digest("copy"));
    set.run("VADD other VALUES 2 1 1 a BIN");
    assertNull(set.value("k").commandsFrom(COPY, set.value("other")));
  }

  private record Items(ArrayDeque<Item> rest) implements ModuleInput {
    @Override
    public long readLong() {
      return ((Int64) rest.pop()).value();
    }

    @Override
    public byte[] readString() {
      return ((Blob) rest.pop()).bytes();
    }

    @Override
    public boolean hasString() {
      return rest.peek() instanceof Blob;
    }

    @Override
    public float readFloat() {
      throw new AssertionError("a vector set has no floats");
    }

    @Override
    public double readDouble() {
      throw new AssertionError("a vector set has no doubles");
    }

    @Override
    public void reserve(long bytes) {}
  }
}
