package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.rdb.DatasetDigest;
import io.engramdb.node.region.Operation;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes to a value that takes a third of the memory, or nearly all of it. */
@NullMarked
class LargeRemovalsTest {
  private static final long HEAP_BYTES = 8 << 20;
  private static final long MAX_BYTES = HEAP_BYTES / 2;

  /** Each takes about 1,000 bytes. */
  private static final int THIRD = 1400;

  private static final int NEARLY_ALL = 3800;

  /** A shard whose key k has that many elements, and whose other keys fill it up to a size. */
  private static RegionShard filled(String type, int elements, long usedBytes) {
    RegionShard shard = new RegionShard(RegionPair.START_MS, false);
    shard.heapBytes = HEAP_BYTES;
    shard.failOver(RegionPair.START_MS);
    String text = "x".repeat(980);
    if (type.equals("json")) {
      shard.run("JSON.SET k $ {\"a\":[]}");
    }
    for (int i = 1; i <= elements; i++) {
      String element = (10_000 + i) + text;
      String request =
          switch (type) {
            case "list" -> "RPUSH k " + element;
            case "ones" -> "RPUSH k " + (i % 100 == 0 ? element : "1".repeat(980));
            case "set" -> "SADD k " + element;
            case "zset" -> "ZADD k " + i + " " + element;
            case "lex" -> "ZADD k 0 " + element;
            case "stream" -> "XADD k " + i + "-1 f " + element;
            case "string" -> "APPEND k " + element.substring(0, 600);
            default -> "JSON.ARRAPPEND k $.a \"" + element + "\"";
          };
      assertFalse(shard.runRaw(Args.of(request.split(" ", -1))).startsWith("-"));
      if (i % 100 == 0) {
        shard.commit();
      }
    }
    for (int i = 0; shard.primary.keyspaces().usedBytes() < usedBytes; i++) {
      assertEquals("+OK", shard.run("SET filler" + i + " " + text.repeat(20)));
      shard.commit();
    }
    shard.commit();
    shard.primary.limits().maxMemoryBytes = MAX_BYTES;
    return shard;
  }

  private static RegionPair pair(String type, int elements, long usedBytes) {
    return new RegionPair(filled(type, elements, usedBytes), filled(type, elements, usedBytes));
  }

  /** Compares only the large key, which saves most of the time. */
  private static void converge(RegionPair pair) {
    pair.settle();
    pair.a.commit();
    pair.b.commit();
    String expected = digest(pair.a.primary.keyspaces());
    for (Keyspaces other : List.of(pair.a.replica, pair.b.primary.keyspaces(), pair.b.replica)) {
      assertEquals(expected, digest(other));
    }
  }

  private static String digest(Keyspaces keyspaces) {
    Entry entry = keyspaces.database(0).inspect(new byte[] {'k'});
    return entry == null ? "" : DatasetDigest.of(entry.peekValue(), entry.expires());
  }

  private static void succeeds(RegionShard shard, String request) {
    String filled = request.replace("ONES", "1".repeat(980));
    String reply = shard.runRaw(Args.of(filled.split(" ", -1)));
    assertFalse(reply.startsWith("-"), reply.substring(0, Math.min(100, reply.length())));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          list   | LTRIM k -100 -1                | LLEN k            | :100
          list   | LPOP k 700                     | LLEN k            | :700
          list   | LMPOP 1 k RIGHT COUNT 2000     | EXISTS k          | :0
          list   | RPOP k                         | LLEN k            | :1399
          list   | UNLINK k                       | EXISTS k          | :0
          list   | EXPIRE k -1 NX                 | EXISTS k          | :0
          ones   | LREM k 0 ONES                  | LLEN k            | :14
          set    | SPOP k 400                     | SCARD k           | :1000
          set    | SPOP k 2000                    | EXISTS k          | :0
          zset   | ZREMRANGEBYSCORE k 0 700       | ZCARD k           | :700
          zset   | ZREMRANGEBYRANK k 0 -11        | ZCARD k           | :10
          zset   | ZPOPMAX k 700                  | ZCOUNT k 0 700    | :700
          zset   | ZREMRANGEBYLEX k - +           | EXISTS k          | :0
          lex    | ZREMRANGEBYLEX k [10101 +      | ZCARD k           | :100
          stream | XTRIM k MAXLEN 10              | XLEN k            | :10
          stream | XTRIM k MINID 1391 ACKED       | XLEN k            | :10
          json   | JSON.ARRTRIM k $.a 0 9         | JSON.ARRLEN k $.a | :10
          json   | JSON.CLEAR k $.a               | JSON.ARRLEN k $.a | :0
          json   | JSON.DEL k $.a                 | JSON.GET k        | {}
          string | GETDEL k                       | EXISTS k          | :0
          """)
  void aRemovalSucceedsInFullMemoryAndSendsLittle(
      String type, String removal, String query, String outcome) {
    RegionPair pair = pair(type, THIRD, MAX_BYTES);
    succeeds(pair.a, removal);
    for (Operation operation : RegionPair.ownOperations(pair.a)) {
      assertTrue(operation.body().length < HEAP_BYTES / 64, "" + operation.body().length);
    }
    pair.send(pair.a, pair.b);
    MemoryBudget budget = pair.b.primary.memory().budget();
    assertTrue(budget.usedBytes(MemoryBudget.Use.DATA) < MAX_BYTES * 7 / 5);
    converge(pair);
    assertEquals(outcome, pair.b.run(query));
  }

  /** The base takes the place of what goes, so it needs no room of its own. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          list   | RPUSH k late      | LTRIM k -100 -1         | LINDEX k -1   | late
          list   | RPUSH k late      | LPOP k 3790             | LLEN k        | :11
          set    | SADD k late       | SPOP k 9999             | SCARD k       | :1
          zset   | ZADD k 9999 late  | ZREMRANGEBYRANK k 0 -11 | ZRANK k late  | :9
          """)
  void aRemovalOfNearlyAllMemoryMergesWithAConcurrentWrite(
      String type, String concurrent, String removal, String query, String outcome) {
    RegionPair pair = pair(type, NEARLY_ALL, 0);
    // The other region has a larger heap.
    pair.b.primary.memory().budget().charge(MemoryBudget.Use.CLIENTS, -HEAP_BYTES);
    succeeds(pair.b, concurrent);
    pair.advance(5);
    succeeds(pair.a, removal);
    converge(pair);
    assertEquals(outcome, pair.a.run(query));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          list   | LTRIM k 0 99          | false
          stream | XADD k MAXLEN 9 * f v | false
          list   | SET k v KEEPTTL       | false
          string | SET k v KEEPTTL       | true
          string | DELEX k IFNE v        | true
          """)
  void theResultTravelsOnlyIfACopyWouldTakeMemory(String type, String request, boolean isPut) {
    RegionPair pair = pair(type, type.equals("string") ? THIRD : NEARLY_ALL, 0);
    MemoryBudget budget = pair.a.primary.memory().budget();
    budget.charge(MemoryBudget.Use.CLIENTS, budget.availableBytes() - (1 << 19));
    succeeds(pair.a, request);
    List<Operation> operations = RegionPair.ownOperations(pair.a);
    assertEquals(isPut, operations.getFirst().isPut());
    converge(pair);
  }

  /** The copy would not fit below maxmemory, if it were not the same memory as the value. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          list   | RPUSH k v              | LTRIM k 0 9
          stream | XADD k * f v           | XTRIM k MAXLEN 9
          json   | JSON.ARRAPPEND k $.a 1 | JSON.CLEAR k $.a
          """)
  void aBaseCountsOnlyWhatTheValueHasLost(String type, String write, String removal) {
    long usedBytes = MAX_BYTES * 9 / 10;
    RegionPair pair = pair(type, THIRD, usedBytes);
    for (int i = 0; i < 20; i++) {
      succeeds(pair.a, write);
    }
    pair.send(pair.a, pair.b);
    succeeds(pair.b, write);
    succeeds(pair.a, removal);
    pair.send(pair.a, pair.b);
    pair.advance(5);
    long withBase = pair.a.primary.keyspaces().usedBytes();
    // The key tables may have shrunk by a few kilobytes.
    assertTrue(withBase > usedBytes * 99 / 100 && withBase < MAX_BYTES, "" + withBase);
    converge(pair);
    for (RegionShard region : List.of(pair.a, pair.b)) {
      long drift = region.replica.usedBytes() - region.primary.keyspaces().usedBytes();
      assertTrue(Math.abs(drift) < 100_000, "" + drift);
    }
  }
}
