package io.engramdb.compat.oracle;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.compat.oracle.OracleRound.Difference;
import io.engramdb.compat.oracle.OracleRound.Server;
import io.engramdb.compat.oracle.OracleRound.Step;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.FreePorts;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * Sends {@link CrossingCommands} and {@link AtomicBatches} to one server and to the endpoint of
 * three shards, and compares the replies, the data, each key's events and each channel's messages.
 * The rounds alternate between RESP2 and RESP3.
 *
 * <p>{@code -Dseed=N} gives other commands, and {@code -Dengram.test.shardRounds=400} more.
 */
@NullMarked
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShardsDiffTest {
  private static final int SHARDS = 3;
  private static final int COMMANDS_PER_ROUND = 400;
  private static final int DIFFERENCES_SHOWN = 6;
  private static final Duration REPLY_LIMIT = Duration.ofSeconds(30);

  /** One key on each shard. A shard's events arrive in order, so theirs are the last. */
  private static final List<String> LAST_KEYS = List.of("{a}last", "{b}last", "{c}last");

  private final long seed = Seeds.or(20_261_231L);
  private final int rounds = Settings.size("shardRounds", 40);
  private final int endpoint = FreePorts.consecutive(SHARDS);
  private Cluster cluster;

  @BeforeAll
  void startCluster() throws IOException {
    ClusterOptions single =
        ClusterOptions.plain()
            .withReplicas(0)
            .with("--single-node", "--set", "server-identity=redis-7.2");
    cluster = Cluster.start(single.withShards(SHARDS).with("--endpoint-port", "" + endpoint));
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private RespClient connect() throws IOException {
    return cluster.connect(endpoint, REPLY_LIMIT);
  }

  @Test
  void threeShardsAnswerLikeRedis() throws IOException {
    compareWithRedis(rounds, each -> CrossingCommands.ofRedis(each, COMMANDS_PER_ROUND));
  }

  @Test
  void scriptsUseUndeclaredKeys() throws IOException {
    compareWithRedis(rounds / 2, each -> CrossingCommands.inScripts(each, COMMANDS_PER_ROUND));
  }

  @Test
  void shortTtlsEndBetweenBatches() throws IOException {
    compareWithRedis(rounds / 8, each -> new AtomicBatches(each).withShortTtls(30));
  }

  @Test
  void largeValuesChangeInBatches() throws IOException {
    compareWithRedis(rounds / 4, each -> new AtomicBatches(each).withLargeValues(80));
  }

  @Test
  void messagesKeepTheirOrder() throws IOException {
    compareWithRedis(rounds / 4, each -> new AtomicBatches(each).withMessages(80));
  }

  @Test
  void transactionsListAndCountKeys() throws IOException {
    compareWithRedis(rounds / 4, each -> new AtomicBatches(each).withKeyListings(50));
  }

  private void compareWithRedis(int count, LongFunction<List<Step>> commands) throws IOException {
    try (RedisServer redis = RedisServer.start()) {
      compare(redis::connect, Math.max(1, count), commands);
    }
  }

  @Test
  void threeShardsAnswerNewerCommandsLikeOne() throws IOException {
    try (EngramNode node = EngramNode.start()) {
      compare(node::connect, rounds / 2, each -> CrossingCommands.newer(each, COMMANDS_PER_ROUND));
    }
  }

  private void compare(Server oracle, int count, LongFunction<List<Step>> commands)
      throws IOException {
    System.out.printf("three shards: -Dseed=%d, %d rounds%n", seed, count);
    Map<String, String> differences = new LinkedHashMap<>();
    int complete = 0;
    for (int i = 0; i < count && differences.size() < DIFFERENCES_SHOWN; i++) {
      OracleRound round =
          new OracleRound(oracle, this::connect, 2 + i % 2, i % 4 >= 2, false)
              .ignoringForms()
              .comparingCounts();
      List<Step> steps = commands.apply(seed * 1_000_003 + i);
      try (RespClient theirs = listen(oracle);
          RespClient ours = listen(this::connect);
          RespClient theirMessages = subscribe(oracle);
          RespClient ourMessages = subscribe(this::connect)) {
        Difference difference = round.play(steps);
        if (difference != null) {
          if (!differences.containsKey(difference.kind())) {
            differences.put(difference.kind(), describe(difference));
          }
        } else if (round.compared() == steps.size()) {
          complete++;
          compareEvents(events(oracle, theirs), events(this::connect, ours), steps, differences);
          List<Reply> expected = messages(oracle, theirMessages, 0);
          assertIterableEquals(
              expected, messages(this::connect, ourMessages, expected.size()), "seed " + seed);
        }
      }
    }
    assertTrue(
        differences.isEmpty(), "seed " + seed + "\n" + String.join("\n", differences.values()));
    assertTrue(complete > count / 2, "only " + complete + " rounds reached their end");
  }

  /** Shortening would take minutes, so this shows the last commands before the difference. */
  private static String describe(Difference found) {
    List<Step> before = found.before();
    List<Step> last = before.subList(Math.max(0, before.size() - 9), before.size());
    return new Difference(last, found.step(), found.theirs(), found.ours()).toString();
  }

  private static RespClient listen(Server server) throws IOException {
    RespClient listener = server.connect();
    listener.call("CONFIG", "SET", "notify-keyspace-events", "KAn").orFail();
    listener.call("PSUBSCRIBE", "__keyspace@*");
    return listener;
  }

  private static RespClient subscribe(Server server) throws IOException {
    RespClient subscriber = server.connect();
    subscriber.call("PSUBSCRIBE", AtomicBatches.CHANNEL_PREFIX + "*");
    return subscriber;
  }

  /** Waits for that many messages, and returns all, by channel and then in their order. */
  private static List<Reply> messages(Server server, RespClient subscriber, int awaited)
      throws IOException {
    List<Reply> messages = new ArrayList<>();
    while (messages.size() < awaited) {
      messages.add(subscriber.receive());
    }
    try (RespClient client = server.connect()) {
      client.call("PUBLISH", AtomicBatches.CHANNEL_PREFIX, "end");
    }
    for (Reply next = subscriber.receive();
        !next.items().getLast().text().equals("end");
        next = subscriber.receive()) {
      messages.add(next);
    }
    messages.sort(Comparator.comparing(message -> message.items().get(2).text()));
    return messages;
  }

  /** The events by database and key. Those of different shards have no order. */
  private static Map<String, List<String>> events(Server server, RespClient listener)
      throws IOException {
    try (RespClient client = server.connect()) {
      for (String key : LAST_KEYS) {
        client.call("SET", key, "").orFail();
      }
    }
    Map<String, List<String>> events = new TreeMap<>();
    Set<String> awaited = new HashSet<>(LAST_KEYS);
    while (!awaited.isEmpty()) {
      List<Reply> message = listener.receive().items();
      String channel = message.get(2).text();
      String event = message.get(3).text();
      if (LAST_KEYS.contains(keyOf(channel))) {
        awaited.remove(keyOf(channel));
      } else if (!event.equals("expired")) {
        events.computeIfAbsent(channel, _ -> new ArrayList<>()).add(event);
      }
    }
    return events;
  }

  private static String keyOf(String channel) {
    return channel.substring(channel.indexOf(':') + 1);
  }

  private static void compareEvents(
      Map<String, List<String>> theirs,
      Map<String, List<String>> ours,
      List<Step> steps,
      Map<String, String> differences) {
    Set<String> channels = new TreeSet<>(theirs.keySet());
    channels.addAll(ours.keySet());
    for (String channel : channels) {
      List<String> expected = theirs.getOrDefault(channel, List.of());
      List<String> actual = ours.getOrDefault(channel, List.of());
      List<Step> uses =
          steps.stream().filter(each -> each.command().contains(keyOf(channel))).toList();
      if (!expected.equals(actual)
          && uses.stream().map(Step::command).noneMatch(KeyspaceEventsDiffTest::mayFail)) {
        differences.putIfAbsent(
            channel,
            "%s after %s%n  oracle: %s%n  shards: %s".formatted(channel, uses, expected, actual));
      }
    }
  }
}
