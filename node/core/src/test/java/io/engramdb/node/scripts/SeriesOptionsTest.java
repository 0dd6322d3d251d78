package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.feature.Features;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.shard.ReplayExecutor;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Options take effect in the orders in which clients send them. */
@NullMarked
class SeriesOptionsTest {
  private static final String LABELS = "LABELS";

  /** The words for each name in an order. */
  private static final Map<String, String> WORDS =
      Map.ofEntries(
          Map.entry("retention", "RETENTION 5000"),
          Map.entry("chunk", "CHUNK_SIZE 128"),
          Map.entry("encoding", "ENCODING UNCOMPRESSED"),
          Map.entry("uncompressed", "UNCOMPRESSED"),
          Map.entry("compressed", "COMPRESSED"),
          Map.entry("policy", "DUPLICATE_POLICY LAST"),
          Map.entry("duplicate", "ON_DUPLICATE SUM"),
          Map.entry("ignore", "IGNORE 3 1.0E-5"),
          Map.entry("timestamp", "TIMESTAMP 77"),
          Map.entry("labels", "LABELS room lab unit C"),
          Map.entry("nolabels", LABELS));

  /** The same for queries. */
  private static final Map<String, String> QUERY_WORDS =
      Map.ofEntries(
          Map.entry("latest", "LATEST"),
          Map.entry("times", "FILTER_BY_TS 0 10 20 40 50"),
          Map.entry("values", "FILTER_BY_VALUE 1.0 +inf"),
          Map.entry("count", "COUNT 4"),
          Map.entry("buckets", "ALIGN 5 AGGREGATION COUNT 10 BUCKETTIMESTAMP ~ EMPTY"),
          Map.entry("with", "WITHLABELS"),
          Map.entry("selected", "SELECTED_LABELS room none"),
          Map.entry("filter", "FILTER room=lab unit="),
          Map.entry("group", "GROUPBY room REDUCE MAX"));

  private final SeriesShard series = new SeriesShard();

  /** Any of the options may be absent. */
  @ParameterizedTest
  @CsvSource({
    "NRedisStack, CREATE, retention chunk labels uncompressed policy ignore",
    "NRedisStack, CREATE, retention chunk labels compressed policy ignore",
    "NRedisStack, CREATE, nolabels uncompressed policy ignore",
    "NRedisStack go-redis rueidis node-redis, ALTER, retention chunk policy labels ignore",
    "NRedisStack, ALTER, nolabels ignore",
    "NRedisStack, ADD, retention chunk labels uncompressed duplicate ignore",
    "NRedisStack, ADD, retention chunk labels compressed duplicate ignore",
    "NRedisStack, INCRBY, timestamp retention chunk labels uncompressed ignore",
    "NRedisStack, DECRBY, timestamp retention chunk labels compressed ignore",
    "go-redis rueidis, CREATE, retention chunk encoding policy labels ignore",
    "go-redis, ADD, retention chunk encoding policy labels ignore",
    "go-redis rueidis, INCRBY, timestamp retention chunk uncompressed policy labels ignore",
    "go-redis rueidis, DECRBY, timestamp retention chunk uncompressed policy labels ignore",
    "rueidis node-redis, CREATE, retention encoding chunk policy labels ignore",
    "rueidis node-redis, ADD, retention encoding chunk duplicate labels ignore",
    "rueidis node-redis, INCRBY, timestamp retention uncompressed chunk labels ignore",
    "Jedis, CREATE, retention encoding chunk policy ignore labels",
    "Jedis, ALTER, retention chunk policy ignore labels",
    "Jedis, ADD, retention encoding chunk policy policy duplicate ignore labels",
    "Jedis, DECRBY, timestamp retention encoding chunk policy ignore labels",
    "redis-py, ADD, retention uncompressed chunk policy labels ignore duplicate"
  })
  void writesOfClients(String clients, String command, String order) {
    List<String> names = List.of(order.split(" "));
    for (int chosen = 0; chosen < 1 << names.size(); chosen++) {
      List<String> some = new ArrayList<>();
      for (int i = 0; i < names.size(); i++) {
        if ((chosen >> i & 1) == 1) {
          some.add(WORDS.get(names.get(i)));
        }
      }
      checkLikeLabelsLast(clients, command, some);
    }
    series.checkReplicas();
  }

  @ParameterizedTest
  @CsvSource({
    "CREATE, retention chunk encoding policy ignore labels",
    "ALTER, retention chunk policy ignore labels",
    "ADD, retention chunk uncompressed policy duplicate ignore labels",
    "INCRBY, timestamp retention chunk uncompressed policy ignore labels"
  })
  void anyOrderAndCase(String command, String names) {
    Random random = new Random(1);
    for (int round = 0; round < 40; round++) {
      List<String> options = new ArrayList<>();
      for (String name : names.split(" ", -1)) {
        String words = WORDS.get(name);
        options.add(
            random.nextBoolean() || name.equals("labels") ? words : words.toLowerCase(Locale.ROOT));
      }
      Collections.shuffle(options, random);
      checkLikeLabelsLast("any client", command, options);
    }
    series.checkReplicas();
  }

  private void checkLikeLabelsLast(String client, String command, List<String> options) {
    List<String> documented = new ArrayList<>(options);
    documented.sort((a, b) -> Boolean.compare(a.startsWith(LABELS), b.startsWith(LABELS)));
    assertEquals(outcome(command, documented), outcome(command, options), client + ": " + options);
  }

  /** A second TS.ADD shows the policies. */
  private String outcome(String command, List<String> options) {
    String start =
        switch (command) {
          case "CREATE" -> "TS.CREATE k";
          case "ALTER" -> "TS.CREATE k LABELS old label; TS.ALTER k";
          case "ADD" -> "TS.ADD k 5 2";
          default -> "TS." + command + " k 2";
        };
    String request = (start + " " + String.join(" ", options)).strip();
    series.run("DEL k; " + request);
    String again = command.equals("ADD") ? series.ask(request) : "";
    return again + series.ask("TS.INFO k; TS.GET k");
  }

  @ParameterizedTest
  @CsvSource({
    "all, TS.RANGE d 0 99, latest times values count buckets",
    "all, TS.REVRANGE d 0 99, latest times values count buckets",
    "all, TS.MGET, latest with filter",
    "all, TS.MGET, latest selected filter",
    "NRedisStack go-redis rueidis Jedis, TS.MRANGE 0 99, latest times values with count buckets"
        + " filter group",
    "NRedisStack go-redis rueidis Jedis, TS.MREVRANGE 0 99, latest times values selected count"
        + " buckets filter",
    "node-redis, TS.MRANGE 0 99, latest times values count buckets selected filter group",
    "node-redis, TS.MREVRANGE 0 99, latest times values count buckets with filter"
  })
  void everyOptionOfAQueryHasAnEffect(String clients, String command, String order) {
    series.run("TS.CREATE k; TS.CREATE d LABELS room lab; TS.CREATERULE k d AGGREGATION max 10");
    series.run("TS.MADD k 0 0 k 10 1 k 20 2 k 30 3 k 40 4 k 50 5");
    List<String> names = List.of(order.split(" "));
    String all = query(command, names);
    assertFalse(all.startsWith("-"), clients + ": " + all);
    for (String name : names.stream().filter(each -> !each.equals("filter")).toList()) {
      // A count would hide the effect of other options.
      List<String> with = names.stream().filter(n -> n.equals(name) || !n.equals("count")).toList();
      List<String> without = with.stream().filter(each -> !each.equals(name)).toList();
      assertFalse(query(command, with).equals(query(command, without)), clients + ": " + name);
    }
  }

  private String query(String command, List<String> names) {
    return series.ask(
        command + " " + String.join(" ", names.stream().map(QUERY_WORDS::get).toList()));
  }

  private void checkLabels(String request, String labels) {
    series.run("DEL k; " + request);
    String reply = series.ask("TS.INFO k").replaceAll("[*$]\\d+\\|", "");
    String actual = reply.substring(reply.indexOf("+labels|") + 8, reply.indexOf("+sourceKey"));
    assertEquals(labels, actual.replace('|', ' ').strip(), request);
  }

  @Test
  void aLabelMayHaveTheNameOfAnOption() {
    for (String labels :
        List.of(
            "retention long",
            "compressed yes ignore no",
            "encoding utf8 chunk_size 7 duplicate_policy none",
            "on_duplicate last timestamp 5 labels many")) {
      checkLabels("TS.CREATE k LABELS " + labels, labels);
    }
    checkLabels("TS.CREATE k LABELS compressed yes UNCOMPRESSED", "compressed yes");
    checkLabels("TS.CREATE k LABELS a b RETENTION 5 c d", "a b c d");
    checkLabels("TS.CREATE k RETENTION 0 LABELS retention 30", "retention 30");
    checkLabels("TS.CREATE k; TS.ALTER k LABELS retention 5 retention 30", "retention 30");
    series.checkReplicas();
  }

  @Test
  void theLogHasTheLabelsLastAndKeepsItsMeaning() {
    series.run("TS.CREATE k");
    series.shard.commit();
    series.run("TS.ALTER k CHUNK_SIZE 64 LABELS a b RETENTION 5 c d");
    assertEquals(
        List.of("TS.ALTER k CHUNK_SIZE 64 RETENTION 5 LABELS a b c d"), series.shard.commit());

    // Release 0.4 logged the request, and took these words as a label.
    Keyspaces replica = Features.installed().attach(new Keyspaces(16, null));
    new ReplayExecutor(series.shard.table(), replica)
        .apply(List.of(effect("TS.CREATE k"), effect("TS.ALTER k LABELS RETENTION 5 IGNORE 1 2")));
    series.run("DEL k; TS.CREATE k RETENTION 0 IGNORE 1 2 LABELS RETENTION 5");
    assertEquals(series.data(), KeyspaceText.of(replica));
  }

  private static Effect effect(String words) {
    return new Effect(
        0,
        Arrays.stream(words.split(" "))
            .map(word -> word.getBytes(StandardCharsets.US_ASCII))
            .toArray(byte[][]::new));
  }

  @Test
  void theOptionsThatASourcePassesOnTakeEffect() {
    series.shard.follow(true);
    assertNull(series.shard.replicate("TS.CREATE k LABELS a b DUPLICATE_POLICY SUM".split(" ")));
    assertTrue(series.ask("TS.INFO k").contains("+duplicatePolicy|+sum|"));
  }

  @Test
  void telegrafsTagsAreSkipped() {
    checkLabels("TS.ADD k 1 97.5 host web1 cpu cpu0", "");
    checkLabels("TS.CREATE k host web1 LABELS a b", "a b");
    series.run("TS.ADD k 2 1 encoding utf8 retention 30d; TS.INCRBY k 1 host web1 odd");
    series.run("TS.ADD k 3 1 LABELS path a,b odd; TS.ADD k 3 2 LABELS path (a) ON_DUPLICATE SUM");
    assertEquals("*1|*2|:3|+3|", series.ask("TS.RANGE k 3 3"));
    for (String refused :
        List.of(
            "TS.ADD new 1 1 LABELS path a,b", "TS.ADD k 4 1 ON_DUPLICATE x", "TS.ALTER k a b")) {
      assertTrue(series.ask(refused).startsWith("-ERR TSDB"), refused);
    }
    series.checkReplicas();
  }
}
