package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The documented conflicts. The second write has not seen the first. */
class OutcomesTest {

  /** The earlier write arrives late in one region and the later one in order in the other. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\'',
      textBlock =
          """
          DEL k          | SET k a NX     | SET k b NX     | GET k                 | a
          SET k v EX 9   | EXPIRE k 50    | SET k w KEEPTTL | TTL k                | :50
          ZADD k 1 x 9 y | ZADD k 8 x     | ZREMRANGEBYSCORE k 0 5 | ZRANGE k 0 -1 | x y
          RPUSH k x y    | RPUSH k a      | LTRIM k -2 -1  | LRANGE k 0 -1         | y a
          SET k 10       | INCRBY k 7     | INCRBY k 3     | GET k                 | 20
          SET k 10       | SET k 0        | INCR k         | GET k                 | 1
          SET k 10       | INCR k         | SET k 0        | GET k                 | 0
          DEL k          | SETBIT k 1 1   | SETBIT k 9 1   | BITCOUNT k            | :2
          HSET k f 1     | HINCRBY k f 2  | HSET k g 5     | HMGET k f g           | 3 5
          HSET k f 1     | DEL k          | HSET k g 5     | HGETALL k             | g 5
          SADD k x       | SREM k x       | SADD k x       | SMEMBERS k            | x
          SADD k x       | SADD k y       | DEL k          | EXISTS k              | :0
          ZADD k 1 x     | ZINCRBY k 1 x  | ZINCRBY k 2 x  | ZSCORE k x            | 4
          RPUSH k x      | RPUSH k a      | RPUSH k b      | LRANGE k 0 -1         | x a b
          RPUSH k x y    | LPOP k         | LPOP k         | LRANGE k 0 -1         | y
          DEL k          | XADD k * f 1   | XADD k * f 2   | XRANGE k - +          | ID f 1 ID f 2
          DEL k          | PFADD k a      | PFADD k b      | PFCOUNT k             | :2
          JSON.SET k $ {"n":1} | JSON.NUMINCRBY k $.n 2 | JSON.SET k $.m 5 | JSON.GET k | {"n":3,"m":5}
          SET k v        | EXPIRE k 50    | EXPIRE k 10    | TTL k                 | :10
          SET k v PX 105 | PERSIST k      | EXISTS k       | GET k                 | v
          DEL k          | HSET k f 1     | SADD k x       | TYPE k                | +hash
          SET k 1        | INCR k         | RENAME k {k}j  | MGET k {k}j           | $-1 1
          """)
  void bothRegionsReachTheOutcome(
      String before, String first, String second, String query, String outcome) {
    for (boolean lowerIdFirst : List.of(true, false)) {
      RegionPair pair = new RegionPair();
      RegionShard earlier = lowerIdFirst ? pair.a : pair.b;
      RegionShard later = lowerIdFirst ? pair.b : pair.a;
      earlier.run(before);
      pair.send(earlier, later);
      pair.advance(100);
      assertFalse(earlier.run(first).startsWith("-"));
      pair.advance(10);
      assertFalse(later.run(second).startsWith("-"));
      pair.send(earlier, later);
      pair.send(later, earlier);
      for (RegionShard region : List.of(earlier, later)) {
        assertEquals(outcome, region.run(query).replaceAll("[0-9]{13}-[0-9]+", "ID"));
      }
      pair.converge();
    }
  }
}
