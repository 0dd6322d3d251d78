package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.command.Args;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two regions restore different values of one type under a new key. The earlier one stays. */
class ConcurrentRestoresTest {
  @ParameterizedTest
  @CsvSource({
    "XADD k 1 f a; XADD k 2 f b, XADD k 1 f a; XADD k 2 f c, XRANGE k - +",
    "XADD k 1 f a; XADD k 2 f b, XADD k 1 f a; XADD k 3 f b, XRANGE k - +",
    "XADD k 1 f a; XADD k 2 f b, XADD k 1 f a, XRANGE k - +",
    "XGROUP CREATE k g 0 MKSTREAM, XADD k 1 f a, XRANGE k - +",
    "XADD k 1 f a, XGROUP CREATE k g 0 MKSTREAM, XRANGE k - +",
    "RPUSH k a b, RPUSH k a c, LRANGE k 0 -1",
    "HSET k a 1 b 2, HSET k a 1 b 3, HMGET k a b",
    "SADD k a b, SADD k a c, SMISMEMBER k a b c",
    "ZADD k 1 a 2 b, ZADD k 1 a 3 b, ZRANGE k 0 -1 WITHSCORES",
    "SET k ab, SET k ac, GET k",
    "JSON.SET k $ [1], JSON.SET k $ [2], JSON.GET k",
    "BF.ADD k a, BF.ADD k b, BF.MEXISTS k a b"
  })
  void bothRegionsKeepTheEarlierValue(String earlier, String later, String query) {
    RegionPair pair = new RegionPair();
    assertEquals("+OK", pair.a.run(restoreAfter(earlier)));
    String expected = pair.a.run(query);
    pair.advance(10);
    assertEquals("+OK", pair.b.run(restoreAfter(later)));

    pair.converge();

    assertEquals(expected, pair.a.run(query));
    assertEquals(expected, pair.b.run(query));
  }

  @Test
  void aPayloadOfRedis810TravelsAsItsResultSoTheLaterValueStays() {
    RegionPair pair = new RegionPair();
    assertEquals("+OK", pair.a.run("SET k earlier"));
    pair.advance(10);
    assertEquals("+OK", pair.b.run(Args.of("RESTORE", "k", "0", "\0\5later\17" + "\0".repeat(9))));

    pair.converge();

    assertEquals(":5", pair.a.run("STRLEN k"));
    assertEquals(":5", pair.b.run("STRLEN k"));
  }

  private static Args restoreAfter(String writes) {
    RegionShard source = new RegionShard(RegionPair.START_MS, false);
    Stream.of(writes.split("; ")).forEach(source::run);
    String reply = source.runRaw(Args.of("DUMP", "k"));
    String payload = reply.substring(reply.indexOf('\n') + 1, reply.length() - 2);
    return Args.of(
        Stream.of("RESTORE", "k", "0", payload)
            .map(word -> word.getBytes(ISO_8859_1))
            .toArray(byte[][]::new));
  }
}
