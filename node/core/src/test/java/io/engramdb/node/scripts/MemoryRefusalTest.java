package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.rdb.DatasetDigest;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What follows a refusal for memory. {@code CommandMemoryTest} covers the single commands. */
class MemoryRefusalTest {
  private static final int ELEMENTS = 40_000;

  private final TestShard shard = new TestShard(2, 1_000_000, 1);

  private String run(String command) {
    return shard.run(Args.of(command.split(" ", -1)));
  }

  private static String many(String element) {
    return IntStream.range(0, ELEMENTS)
        .mapToObj(i -> element.replace("#", "" + i))
        .collect(Collectors.joining(" "));
  }

  @BeforeEach
  void fill() {
    run("SETRANGE string 3000000 x");
    run("RPUSH list " + many("#") + " " + "x".repeat(2 << 20));
    run("SADD set " + many("m#"));
    run("GEOADD places " + many("1.# 1.# m#"));
    run("HSET hash " + many("f# v") + " big " + "x".repeat(2 << 20));
    for (int i = 0; i < ELEMENTS; i++) {
      run("XADD stream * f v");
    }
    run("XGROUP CREATE stream fresh 0");
    run("XGROUP CREATE stream busy 0");
    run("XREADGROUP GROUP busy first STREAMS stream >");
  }

  private void assertRefusedOnlyWithoutMemory(Args command, String error) {
    shard.commit();
    String digest = DatasetDigest.of(shard.keyspaces());
    long taken = shard.budget().availableBytes() - (512 << 10);
    shard.budget().charge(MemoryBudget.Use.CLIENTS, taken);
    String name = command.text(0);
    assertTrue(shard.run(command).startsWith(error), name);
    assertEquals(List.of(), shard.commit(), name);
    assertEquals(digest, DatasetDigest.of(shard.keyspaces()), name);
    assertEquals(0, shard.budget().usedBytes(MemoryBudget.Use.TEMPORARY), name);
    shard.budget().charge(MemoryBudget.Use.CLIENTS, -taken);
    assertFalse(shard.run(command).startsWith(error), name);
  }

  private String payload(String command) {
    assertRefusedOnlyWithoutMemory(Args.of(command.split(" ", -1)), "-OOM");
    String reply = run(command);
    return reply.substring(reply.indexOf('\n') + 1, reply.length() - 2);
  }

  @Test
  @Tag("long")
  void dumpAndRestoreOfEveryType() {
    String digest = DatasetDigest.of(shard.keyspaces());
    for (String key : List.of("string", "list", "set", "places", "hash", "stream")) {
      Args restore =
          TestShard.args(List.of("RESTORE", key, "0", payload("DUMP " + key), "REPLACE"));
      assertRefusedOnlyWithoutMemory(restore, "-OOM");
      assertEquals(1, shard.commit().size(), key);
    }
    assertEquals(digest, DatasetDigest.of(shard.keyspaces()));
  }

  @Test
  @Tag("long")
  void dumpAndRestoreOfFunctions() {
    String code = "#!lua name=l\nredis.register_function('f', function() return 7 end) --";
    shard.run(Args.of("FUNCTION", "LOAD", code + "x".repeat(1 << 20)));
    Args restore = TestShard.args(List.of("FUNCTION", "RESTORE", payload("FUNCTION DUMP")));
    run("FUNCTION FLUSH");
    assertRefusedOnlyWithoutMemory(restore, "-OOM");
    assertEquals(":7\r\n", run("FCALL f 0"));
  }

  @Test
  void anAbortedReadKeepsItsExpiriesAndNeedsNoRollback() {
    run("SET brief v PX 5");
    shard.commit();
    shard.advance(10);
    shard.budget().charge(MemoryBudget.Use.CLIENTS, shard.budget().availableBytes());
    run("MULTI");
    run("GET brief");
    run("SUNION set set");
    assertTrue(run("EXEC").startsWith("-EXECABORT"));
    assertEquals(List.of("DEL brief"), shard.commit());
    assertEquals(":" + ELEMENTS + "\r\n", run("SCARD set"));
  }

  @Test
  void aQueueOfSmallCommandsIsBounded() {
    shard.budget().charge(MemoryBudget.Use.CLIENTS, shard.budget().availableBytes());
    run("MULTI");
    assertTrue(IntStream.range(0, 5000).anyMatch(i -> run("GET k" + i).startsWith("-OOM")));
    assertTrue(run("EXEC").startsWith("-EXECABORT"));
  }

  @Test
  void aTransactionIsRefusedAsAWhole() {
    run("MULTI");
    run("DEL set");
    run("MSET " + many("k# v"));
    assertRefusedOnlyWithoutMemory(Args.of("EXEC"), "-EXECABORT");
  }

  @Test
  void smallCommandsRunWhenNothingIsAvailable() {
    shard.budget().charge(MemoryBudget.Use.CLIENTS, shard.budget().capacityBytes());
    for (int i = 0; i < 10_000; i++) {
      assertEquals(":1\r\n", run("SREM set m" + i));
    }
  }
}
