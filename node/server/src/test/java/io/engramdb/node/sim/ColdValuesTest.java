package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A shard that spills after every command answers exactly like one without a tier, in every
 * encoding, order and cursor.
 */
@NullMarked
class ColdValuesTest {

  /** Requests, separated by semicolons; # is a random number, ~ a text, and @ counts up. */
  static Stream<String> workloads() {
    return Stream.of(
        "SET k #;SET k ~;APPEND k ~;INCRBYFLOAT k 1;INCR k;SETRANGE k #00 x;GET k;PEXPIRE k #",
        "PFADD k # #;PFCOUNT k;GET k",
        "RPUSH k ~ # ~;LPUSH k ~;LPOP k;LINSERT k AFTER # ~;LSET k # ~;LRANGE k # #",
        "SADD k # -#000 #0000000000;SREM k #;SISMEMBER k #;SMEMBERS k;SRANDMEMBER k",
        "SADD k m# m#;SREM k m#;SISMEMBER k m#;SMEMBERS k;SSCAN k 0;SPOP k",
        "ZADD k #.5 m# -0 m# inf m#;ZREM k m#;ZRANK k m#;ZSCAN k 0;ZRANGE k # # WITHSCORES",
        "HSET k f# # g# # h# # i# # j# #;HDEL k f#;HGET k f#;HKEYS k;HSCAN k 0",
        "HSET k f# # f# #;HEXPIRE k #000 NX FIELDS 2 f# f#;HPTTL k FIELDS 2 f# f#;HGETALL k",
        "XADD k @-1 f ~;XADD k @-1 f #;XDEL k #-1;XGROUP CREATE k g 0;XACK k g #-1;"
            + "XREADGROUP GROUP g c# COUNT 3 STREAMS k >;XNACK k g FAIL IDS 1 #-1;"
            + "XREADGROUP GROUP g c COUNT 2 CLAIM # STREAMS k >;XINFO STREAM k FULL COUNT 0",
        "XADD k IDMP p m# * f v;XADD k IDMP p# m * f v;XTRIM k MAXLEN #;XINFO STREAM k");
  }

  @ParameterizedTest
  @MethodSource("workloads")
  void repliesAreEqual(String workload) {
    TieredShard plain = new TieredShard(TieredShard.Mode.OFF);
    TieredShard tiered = new TieredShard(TieredShard.Mode.SPILL_ALL);
    String[] templates = (workload + ";OBJECT ENCODING k").split(";", -1);
    Random random = new Random(1);
    for (int step = 1; step <= 1200; step++) {
      String request = expand(templates[random.nextInt(templates.length)], step, random);
      assertEquals(plain.call(request), tiered.call(request), request);
      assertEquals(0, tiered.stats().memoryItems(), request);
      plain.tick(10);
      tiered.tick(10);
    }
    assertEquals(0, tiered.stats().blockingReads());
    tiered.verify();
  }

  private static String expand(String template, int step, Random random) {
    return template
        .chars()
        .mapToObj(
            each ->
                switch (each) {
                  case '#' -> Integer.toString(1 + random.nextInt(400));
                  case '~' -> "t".repeat(random.nextInt(200));
                  case '@' -> Integer.toString(step);
                  default -> Character.toString(each);
                })
        .collect(Collectors.joining());
  }
}
