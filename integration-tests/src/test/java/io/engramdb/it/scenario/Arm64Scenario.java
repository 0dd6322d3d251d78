package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.LoneMember;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An emulated ARM64 node with TLS and a flash tier restores a snapshot of this machine's CPU. */
@Tag("long")
@Tag("arm64")
class Arm64Scenario {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private static final List<String> WRITES =
      List.of(
          "SET string value EX 100000",
          "ZADD scores 1.5 a 1e300 b",
          "PFADD visitors a b c",
          "BF.ADD seen a",
          "GEOADD places 13.36 38.11 a 15.08 37.50 b",
          "FT.CREATE items ON JSON SCHEMA $.name AS name TEXT $.v AS v VECTOR HNSW 6 TYPE FLOAT32"
              + " DIM 2 DISTANCE_METRIC L2",
          "JSON.SET item:1 $ {\"name\":\"running\",\"v\":[1,2]}",
          "JSON.SET item:2 $ {\"name\":\"walking\",\"v\":[12,12]}");

  private static final List<List<String>> READS =
      List.of(
          List.of("GET", "string"),
          List.of("PEXPIRETIME", "string"),
          List.of("ZRANGE", "scores", "0", "-1", "WITHSCORES"),
          List.of("PFCOUNT", "visitors"),
          List.of("BF.MEXISTS", "seen", "a", "b"),
          List.of("GEODIST", "places", "a", "b"),
          List.of("FT.SEARCH", "items", "run"),
          List.of(
              "FT.SEARCH",
              "items",
              "*=>[KNN 1 @v $q]",
              "PARAMS",
              "2",
              "q",
              "AAAAAAAA",
              "NOCONTENT",
              "DIALECT",
              "2"),
          script(
              "return {redis.call('GET', 'string'), redis.call('STRLEN', 'string'), 2^40, -7.9,"
                  + " #ARGV}"),
          script("local n = 0 for i = 1, 100000 do n = n + i % 7 end return n"),
          script(
              "for i = 1, 3 do redis.call('RPUSH', 'list', i, i / 2, 2^31 + i) end return"
                  + " redis.call('LPOP', 'list', 9)"),
          script("return cjson.encode({1, 2.5, {a = -3}, cjson.decode('[7,null]')})"),
          script("return cmsgpack.unpack(cmsgpack.pack({1, -2, 'x', 70000}))"),
          script(
              "return {struct.unpack('>I2', struct.pack('>I2', 513)), bit.tohex(bit.lshift(1,"
                  + " 31))}"),
          script("return {string.format('%d %5.2f %s', 3, 2, 4), ('a1b2'):gsub('%d', 0)}"),
          script(
              "local t = {[10] = 1, [-3] = 2, x = 3} local s = '' for k, v in pairs(t) do s = s .."
                  + " k .. v end return s"),
          script("return tostring(1 / #ARGV)"),
          script("return {pcall(redis.call, 'INCR', 'string')}"));

  private static List<String> script(String text) {
    return List.of("EVAL", text, "0");
  }

  @Test
  void itAnswersLikeTheNodeThatMadeTheSnapshot(@TempDir Path temp) throws IOException {
    String store = "file:" + temp.resolve("store");
    ClusterOptions options = ClusterOptions.plain().withoutClusterMode().withReplicas(0).withTls();
    List<String> expected;
    try (Cluster source = Cluster.start(options);
        RespClient client = source.connectPrimary()) {
      for (String write : WRITES) {
        assertFalse(client.call(write.split(" ", -1)).isError(), write);
      }
      expected = replies(client);
      Command.run(
              LIMIT,
              Settings.launcher().toString(),
              "snapshot",
              "create",
              store,
              "--dir=" + source.directory())
          .orFail();
    }

    ClusterOptions restoring =
        options.with(
            "--restore",
            store,
            "--flash-size=256m",
            "--set=flash-spill-all=yes",
            "--election-timeout-ms=3000");
    try (Cluster copy = Cluster.start(restoring);
        LoneMember node = restartOnArm64(copy, temp.resolve("output"));
        RespClient client = Await.value("the node serves", LIMIT, () -> connect(copy, node))) {
      Path maps = Path.of("/proc/" + node.process().pid() + "/maps");
      assertTrue(Files.readString(maps).contains("aarch64"));
      assertEquals(String.join("\n", expected), String.join("\n", replies(client)));
      // LuaJIT has integers on ARM64, and they lack a negative zero.
      assertEquals("0", client.call("EVAL", "return tostring(-#ARGV)", "0").text());
      assertEquals("OK", client.call("SET", "cold", "x".repeat(100_000)).text());
      assertFalse(client.call("INFO", "flash").text().contains("tier_flash_items:0"));
      assertEquals("x".repeat(100_000), client.call("GET", "cold").text());
      assertEquals("OK", client.call("SAVE").text());
    }
  }

  /** The log voters stay as they are, so the members of this shard have different CPUs. */
  private static LoneMember restartOnArm64(Cluster cluster, Path output) throws IOException {
    cluster.killPrimary();
    String java = Objects.requireNonNull(System.getenv("ENGRAM_ARM64_JAVA"), "ENGRAM_ARM64_JAVA");
    String file = cluster.directory() + "/node-a/engram.conf";
    return LoneMember.start(
        output, "256m", Map.of("ENGRAM_JAVA", java), "node", file, "--stall-timeout-ms", "0");
  }

  private static Optional<RespClient> connect(Cluster cluster, LoneMember node) throws IOException {
    Await.passes(Duration.ofSeconds(2));
    assertTrue(node.process().isAlive(), node.output());
    try (RespClient probe = cluster.connect(cluster.firstPort(), LIMIT)) {
      boolean serves =
          !probe.call("SET", "ready", "1").isError()
              && !probe.call("FT.SEARCH", "items", "*").isError();
      return serves ? Optional.of(cluster.connect(cluster.firstPort(), LIMIT)) : Optional.empty();
    }
  }

  private static List<String> replies(RespClient client) throws IOException {
    List<String> replies = new ArrayList<>();
    for (List<String> read : READS) {
      Reply reply = client.call(read.toArray(String[]::new));
      assertFalse(reply.isError(), reply::toString);
      replies.add(reply.toString());
    }
    return replies;
  }
}
