package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.it.harness.Worker;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Thirty clients write and read values of all types, from 100 B to 4 MB, in a full cache, under
 * each {@code allkeys} policy and while snapshots run. No request may fail, no client may be
 * disconnected and no node may end. The seed fixes each client's requests, not their interleaving.
 *
 * <p>Full run: {@code -Dengram.test.churnSeconds=300}, for each policy.
 */
@NullMarked
@Tag("long")
class CacheChurnScenario {
  private static final int CLIENTS = 30;
  private static final int MIN_BYTES = Settings.size("churnMinBytes", 100);
  private static final int MAX_BYTES = 4 << 20;
  private static final int KEYS_PER_TYPE = 400;

  /**
   * Pipelines, with requests separated by semicolons. {@code #} is the number of a key, {@code %}
   * one of three fields, and {@code $} a value. Collections are trimmed, because their replies
   * would otherwise outgrow the heap.
   */
  private static final List<String> TEMPLATES =
      List.of(
          "SET string# $",
          "SET string# $ GET EX 1000",
          "MSET string# $ other# $",
          "GET string#",
          "MGET string# other#",
          "DUMP string#",
          "COPY string# other# REPLACE",
          "GETDEL other#",
          "DEL log# ; APPEND log# $ ; APPEND log# $",
          "HSET hash# % $",
          "HGETALL hash#",
          "RPUSH list# $ ; LTRIM list# -3 -1",
          "LRANGE list# 0 -1",
          "LPOP list#",
          "SADD set# $ ; SPOP set#",
          "DEL set# ; SADD set# $ % ; SMEMBERS set#",
          "ZADD zset# 1 $ ; ZREMRANGEBYRANK zset# 0 -3",
          "ZRANGE zset# 0 -1",
          "XADD stream# MAXLEN 2 * % $",
          "XRANGE stream# - +",
          "PFADD visitors# $",
          "MULTI ; SET string# $ ; HSET hash# % $ ; GET other# ; EXEC",
          "EVAL redis.call('INCR',KEYS[1])redis.call('SET',KEYS[2],ARGV[1]) 2 count# string# $",
          "EVAL return(redis.call('SET',KEYS[2],redis.call('GET',KEYS[1])or'')) 2 string# other#");

  private final SplittableRandom random = new SplittableRandom(Seeds.or(1));
  private final byte[] noise = new byte[2 * MAX_BYTES];
  private final LongAdder pipelines = new LongAdder();
  private final LongAdder sentBytes = new LongAdder();
  private final LongAccumulator slowestNanos = new LongAccumulator(Math::max, 0);
  private final List<RespClient> clients = new ArrayList<>();

  @AfterEach
  void disconnect() {
    clients.forEach(RespClient::close);
  }

  /** A single node commits faster, so more is evicted during one snapshot. */
  @Test
  void oneNode() throws IOException {
    try (Cluster cluster =
        Cluster.start(CacheChecks.OPTIONS.withReplicas(0).with("--single-node"))) {
      churn(cluster);
    }
  }

  @Test
  void threeZones() throws IOException {
    try (Cluster cluster = Cluster.start(CacheChecks.OPTIONS)) {
      churn(cluster);
    }
  }

  private void churn(Cluster cluster) throws IOException {
    random.nextBytes(noise);
    int primary = cluster.awaitPrimary();
    for (int i = 0; i <= CLIENTS; i++) {
      clients.add(cluster.connect(primary, CacheChecks.HUNG));
    }
    RespClient admin = clients.getLast();
    Duration half = Duration.ofSeconds(Settings.size("churnSeconds", 20)).dividedBy(2);
    for (String policy : List.of("allkeys-lru", "allkeys-lfu", "allkeys-random")) {
      admin.call("CONFIG", "SET", "maxmemory-policy", policy).orFail();
      admin.call("FLUSHALL").orFail();
      CacheChecks.fillUntilGrowthOf(admin, "evicted_keys", 1);
      List<SplittableRandom> sources = Stream.generate(random::split).limit(CLIENTS).toList();
      try (Worker load = Worker.start(policy, CLIENTS, i -> step(clients.get(i), sources.get(i)))) {
        Await.passes(half);
        admin.call("BGSAVE");
        Await.passes(half);
        load.stop();
      } catch (AssertionError e) {
        throw new AssertionError(
            e.getMessage() + "\nThe primary's log ends with:\n" + cluster.logTail(primary), e);
      }
      NodeInfo info = NodeInfo.of(admin);
      System.out.printf(
          Locale.ROOT,
          "%s: %d pipelines, %d MB sent, slowest %d ms, %d MB of data%n",
          policy,
          pipelines.sumThenReset(),
          sentBytes.sumThenReset() >> 20,
          slowestNanos.getThenReset() / 1_000_000,
          info.number("used_memory") >> 20);
      assertEquals(0, info.number("evicted_clients"));
      assertTrue(info.number("used_memory") > info.number("maxmemory") / 3, "the cache is empty");
      CacheChecks.awaitAgreement(cluster);
    }
  }

  private void step(RespClient client, SplittableRandom source) throws IOException {
    String template = TEMPLATES.get(source.nextInt(TEMPLATES.size()));
    String[] requests =
        template
            .replace("#", ":" + source.nextInt(KEYS_PER_TYPE))
            .replace("%", "field" + source.nextInt(3))
            .split(" ; ", -1);
    long startNanos = System.nanoTime();
    for (String request : requests) {
      client.send(Stream.of(request.split(" ", -1)).map(word -> bytes(word, source)).toList());
    }
    client.flush();
    for (String request : requests) {
      CacheChecks.assertSucceeded(request, client.receive());
    }
    slowestNanos.accumulate(System.nanoTime() - startNanos);
    pipelines.increment();
  }

  /** Each order of magnitude is equally likely as the size of a value, and so is the maximum. */
  private byte[] bytes(String word, SplittableRandom source) {
    if (!word.equals("$")) {
      return word.getBytes(StandardCharsets.US_ASCII);
    }
    double scale = Math.pow((double) MAX_BYTES / MIN_BYTES, source.nextDouble(1.1));
    int length = (int) Math.min(MAX_BYTES, MIN_BYTES * scale);
    int offset = source.nextInt(MAX_BYTES);
    sentBytes.add(length);
    return Arrays.copyOfRange(noise, offset, offset + length);
  }
}
