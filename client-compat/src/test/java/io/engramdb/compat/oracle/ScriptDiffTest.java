package io.engramdb.compat.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.it.harness.SharedCluster;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The same random scripts to redis-server and to Engram, replies compared byte for byte, but for
 * the form of doubles.
 *
 * <p>{@code -Dseed=N} for other scripts, {@code -Dengram.test.scriptRounds=1000} for more; a round
 * is a hundred scripts on an empty keyspace. It ends at its first difference, because the keys may
 * differ from there on.
 */
@SharedCluster.Wants(SharedCluster.Kind.SINGLE)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("cluster")
class ScriptDiffTest {

  private static final int SCRIPTS_PER_ROUND = 100;
  private static final int DIFFERENCES_SHOWN = 30;
  private static final Duration REPLY_LIMIT = Duration.ofSeconds(30);

  /** Numbers that JSON or C's {@code strtod} accepts, and near misses. */
  private static final String NUMBER_FORMS =
      """
      7 0 00 007 08 0.5 00.5 1. .5 . 1.e2 .e2 1.5.2 1e 1e+ 1e2 1E-2 1e+02 1e2.5 1e400 1e-400
      4.9e-324 12345678901234567890 0.1234567890123456789 1x 1f 1d 1_0 0b1 0x 0X1f 0xg 0x. 0x.8
      0x1. 0x1.8p1 0x1p 0x1P-2 0x1e+2 0x1p99999999999 0xffffffffffffffffff 00x1 i in inf INF
      infinit Infinity infinityx n na nan NaN nanx nan() nan(a_1) nan(a nan(-) null e5 true
      """;

  private static final String DECODE_NUMBER =
      """
      local json, results = cjson.new(), {}
      json.decode_invalid_numbers(ARGV[1])
      for i, frame in ipairs({'@', ' @ ', '@\\0x', '[@]', '[1,@,2]', '{"a":@}', '{@:1}'}) do
        local ok, value = pcall(json.decode, (frame:gsub('@', ARGV[2])))
        value = type(value) == 'table' and (value.a or value[2] or value[1]) or value
        results[i] = value ~= value and 'nan'
          or type(value) == 'number' and string.format('%.17g', value)
          or ok and type(value) or value
      end
      return results
      """;

  @ParameterizedTest(name = "decode_invalid_numbers {0}")
  @ValueSource(strings = {"on", "off"})
  void jsonNumbersDecodeTheSame(String setting, Cluster cluster) throws IOException {
    try (RedisServer redis = RedisServer.start();
        RespClient theirs = redis.connect();
        RespClient ours = cluster.connect(cluster.awaitWritable(), REPLY_LIMIT)) {
      for (String sign : List.of("", "+", "-", "+-", "--", "+ ")) {
        for (String form : NUMBER_FORMS.split("\\s", -1)) {
          Reply their = theirs.call("EVAL", DECODE_NUMBER, "0", setting, sign + form);
          assertFalse(their.isError(), their::toString);
          assertEquals(
              their, ours.call("EVAL", DECODE_NUMBER, "0", setting, sign + form), sign + form);
        }
      }
    }
  }

  @ParameterizedTest(name = "RESP{0}")
  @ValueSource(ints = {2, 3})
  void scriptsAnswerTheSame(int protocol, Cluster cluster) throws IOException {
    long seed = Seeds.or(20_250_101L);
    int rounds = Settings.size("scriptRounds", 4);
    System.out.printf("scripts: -Dseed=%d, %d rounds%n", seed, rounds);
    Set<String> differences = new LinkedHashSet<>();
    try (RedisServer redis = RedisServer.start();
        RespClient theirs = redis.connect();
        RespClient ours = cluster.connect(cluster.awaitWritable(), REPLY_LIMIT)) {
      if (protocol == 3) {
        assertFalse(theirs.call("HELLO", "3").isError());
        assertFalse(ours.call("HELLO", "3").isError());
      }
      for (int i = 0; i < rounds && differences.size() < DIFFERENCES_SHOWN; i++) {
        round(theirs, ours, new LuaGenerator((seed * 31 + protocol) * 1_000_003 + i), differences);
      }
    }
    if (!differences.isEmpty()) {
      throw new AssertionError("seed " + seed + "\n" + String.join("\n", differences));
    }
  }

  private static void round(
      RespClient theirs, RespClient ours, LuaGenerator generator, Set<String> differences)
      throws IOException {
    theirs.call("FLUSHALL").orFail();
    ours.call("FLUSHALL").orFail();
    List<String> scripts = new ArrayList<>();
    for (int i = 0; i < SCRIPTS_PER_ROUND; i++) {
      String script = generator.next();
      scripts.add(script);
      for (RespClient client : List.of(theirs, ours)) {
        client.send("EVAL", script, "1", "k1", "argument");
        client.flush();
      }
      Reply their = reply(theirs, script);
      Reply our = reply(ours, script);
      if (!isSame(their, our)) {
        differences.add("%s%n  redis:  %s%n  engram: %s".formatted(script, their, our));
        return;
      }
    }
  }

  private static boolean isSame(Reply their, Reply our) {
    return their.equals(our)
        || AllowedDifferences.sameDoubles(their, our)
        // An empty message leaves a space behind its code upstream.
        || (their.isError() && our.isError() && their.text().strip().equals(our.text().strip()));
  }

  private static Reply reply(RespClient client, String script) {
    try {
      return client.receive();
    } catch (IOException e) {
      throw new AssertionError("no reply to " + script, e);
    }
  }
}
