package io.engramdb.node.scripts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.KeyspaceValidator;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.shard.EffectReader;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.shard.Provenance;
import io.engramdb.node.shard.ShardState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A full cache of 16 MB evicts for a script or transaction that has already written. */
@NullMarked
class BatchEvictionTest {
  private static final int OLD_PAGES = 800;
  private static final int NEW_PAGES = 200;
  private static final String WRITE_PAGES =
      " for i = 1, ARGV[1] do redis.call('SET', 'new:' .. i, ('x'):rep(20000), 'EX', 10) end ";

  private final MemoryBudget budget = new MemoryBudget(32 << 20);
  private final TestShard shard = new TestShard(budget);
  private int recordsBefore;

  private String run(String... words) {
    return shard.execute(Args.of(words)).toString();
  }

  private void fill(EvictionPolicy policy) {
    shard.keyspaces().features().set(FeatureVersion.LATEST);
    shard.limitMemory(budget.dataLimitBytes(), policy);
    for (int i = 0; i < OLD_PAGES; i++) {
      assertEquals(":20000", run("SETRANGE", "old:" + i, "19999", "x"));
      run("EXPIRE", "old:" + i, "" + (1000 + i));
    }
    shard.commit();
    assertEquals(0, shard.keyspaces().stats().evictedKeys);
    recordsBefore = shard.records().size();
  }

  /** Commits, and checks that all evictions precede the last batch and that a replica agrees. */
  private void assertEvictedBeforeBatchOf(int effects) {
    long evicted = shard.keyspaces().stats().evictedKeys;
    assertTrue(evicted > 0);
    shard.commit();
    List<List<Effect>> batches = new ArrayList<>();
    EffectReader reader = new EffectReader();
    for (byte[] record : shard.records().subList(recordsBefore, shard.records().size())) {
      List<List<Effect>> ended = reader.read(1, record);
      assertTrue(ended.size() <= 1 || ended.getLast().size() < effects, "a shared record");
      batches.addAll(ended);
    }
    assertEquals(effects, batches.getLast().size());
    assertTrue(batches.getLast().stream().noneMatch(BatchEvictionTest::isEviction));
    assertEquals(evicted, batches.stream().filter(each -> isEviction(each.getFirst())).count());
    KeyspaceValidator.validate(shard.keyspaces());
    assertEquals(sizes(shard.keyspaces()), sizes(shard.replayed()));
  }

  private static boolean isEviction(Effect effect) {
    return effect.provenance().equals(Provenance.EVICTION);
  }

  private static Map<String, Integer> sizes(Keyspaces keyspaces) {
    Map<String, Integer> sizes = new HashMap<>();
    for (int i = 0; i < keyspaces.count(); i++) {
      String database = i + " ";
      keyspaces
          .database(i)
          .inspectAll(entry -> sizes.put(database + new String(entry.key(), UTF_8), length(entry)));
    }
    return sizes;
  }

  private static int length(Entry entry) {
    return ((StringValue) entry.peekValue()).length();
  }

  private static String keysExist(String prefix, int first, int last) {
    return " local n = 0 for i = "
        + first
        + ", "
        + last
        + " do n = n + redis.call('EXISTS', '"
        + prefix
        + "' .. i) end return n";
  }

  @ParameterizedTest
  @EnumSource(names = "NOEVICTION", mode = EnumSource.Mode.EXCLUDE)
  void aScriptKeepsWhatItWrites(EvictionPolicy policy) {
    fill(policy);
    String script = WRITE_PAGES + keysExist("new:", 1, NEW_PAGES);
    assertEquals(":" + NEW_PAGES, run("EVAL", script, "0", "" + NEW_PAGES));
    assertEvictedBeforeBatchOf(NEW_PAGES);
  }

  @Test
  void aFunctionInATransactionEvicts() {
    String function = "redis.register_function('warm', function(_, ARGV)" + WRITE_PAGES + "end)";
    run("FUNCTION", "LOAD", "#!lua name=pages\n" + function);
    fill(EvictionPolicy.ALLKEYS_LRU);
    run("MULTI");
    run("FCALL", "warm", "0", "" + NEW_PAGES);
    IntStream.range(0, 300).forEach(i -> run("STRLEN", "old:" + i));
    String reply = run("EXEC");
    assertEquals(300, reply.split(":20000", -1).length - 1, reply);
    assertEvictedBeforeBatchOf(NEW_PAGES);
  }

  @Test
  void aCommandRunsAgainIfItsNeedShowsOnlyInItsHandler() {
    fill(EvictionPolicy.ALLKEYS_LFU);
    run("MULTI");
    run("INCR", "counter");
    run("SETRANGE", "large", "3500000", "x");
    run("COPY", "large", "copy");
    run("INCR", "counter");
    assertEquals("[:1 :3500001 :1 :2]", run("EXEC"));
    assertEvictedBeforeBatchOf(4);
  }

  @ParameterizedTest
  @EnumSource(names = {"ALLKEYS_RANDOM", "ALLKEYS_LRU", "VOLATILE_TTL"})
  void declaredAndUsedKeysStay(EvictionPolicy policy) {
    fill(policy);
    String read = "for i = 100, 299 do redis.call('EXISTS', 'old:' .. i) end";
    String script = read + WRITE_PAGES + keysExist("old:", 0, 299);
    List<String> words = new ArrayList<>(List.of("EVAL", script, "100"));
    IntStream.range(0, 100).forEach(i -> words.add("old:" + i));
    words.add("" + NEW_PAGES);
    assertEquals(":300", run(words.toArray(String[]::new)));
    assertEvictedBeforeBatchOf(NEW_PAGES);
  }

  @Test
  void readKeysGoLastAndTheSourceOfAnEffectNever() {
    fill(EvictionPolicy.ALLKEYS_RANDOM);
    String script =
        "for i = 0, 3000 do redis.call('EXISTS', 'old:' .. i) end"
            + " for i = 0, 49 do redis.call('COPY', 'old:' .. i, 'copy:' .. i) end"
            + WRITE_PAGES
            + keysExist("old:", 0, 49);
    assertEquals(":50", run("EVAL", script, "0", "150"));
    assertEvictedBeforeBatchOf(200);
  }

  /** The earlier writes share the open record with the script's first effects. */
  @ParameterizedTest
  @ValueSource(ints = {1, 700})
  void uncommittedWritesPrecedeTheEvictionOfTheirKeys(int writes) {
    fill(EvictionPolicy.ALLKEYS_RANDOM);
    IntStream.range(0, writes).forEach(i -> run("SET", "small:" + i, "v"));
    assertEquals("_", run("EVAL", WRITE_PAGES, "0", "" + NEW_PAGES));
    assertEvictedBeforeBatchOf(NEW_PAGES);
  }

  @Test
  void keysOfASwappedDatabaseStay() {
    fill(EvictionPolicy.ALLKEYS_RANDOM);
    IntStream.range(0, 400).forEach(i -> run("MOVE", "old:" + i, "2"));
    run("MULTI");
    run("SWAPDB", "2", "3");
    run("EVAL", WRITE_PAGES, "0", "100");
    assertEquals("[+\"OK\" _]", run("EXEC"));
    assertEquals(400, shard.keyspaces().database(3).size());
    assertEvictedBeforeBatchOf(101);
  }

  @Test
  void aScriptThatCanNeverFitLogsNoEviction() {
    fill(EvictionPolicy.ALLKEYS_LRU);
    assertTrue(run("EVAL", WRITE_PAGES, "0", "2000").startsWith("-OOM"));
    assertEquals(ShardState.ROLLING_BACK, shard.shard().state());
    assertEquals(List.of(), shard.commit());
  }

  @Test
  void noevictionStillRefuses() {
    fill(EvictionPolicy.NOEVICTION);
    assertTrue(run("EVAL", WRITE_PAGES, "0", "" + NEW_PAGES).startsWith("-OOM"));
    assertEquals(0, shard.keyspaces().stats().evictedKeys);
  }
}
