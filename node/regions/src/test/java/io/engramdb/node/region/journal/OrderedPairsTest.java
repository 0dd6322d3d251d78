package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.DatasetDigest;
import io.engramdb.node.region.journal.WriteSamples.Deviation;
import io.engramdb.node.region.journal.WriteSamples.Sample;
import io.engramdb.node.server.ReferenceServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two regions each take one write to a key. Both must end with the value and the TTL that one
 * server has after both writes, unless the manual lists the pair as an exception. That server is a
 * real Redis, or a shard outside any region for what Redis 7.2 lacks.
 */
@NullMarked
class OrderedPairsTest {
  private static final int PAIRS_PER_BATCH = 500;
  private static final List<String> KEYS = List.of("K", "O");
  private static final String ABSENT = "absent";

  /** The samples' TTLs are multiples of this, so the servers' clocks need not agree. */
  private static final double TTL_UNIT_MS = 500_000;

  private static final String PAYLOAD = bytesAfter("SADD k p q", "DUMP k");
  private static final String HEADER = bytesAfter("BF.RESERVE k 0.01 30", "BF.SCANDUMP k 0");

  private final Set<Deviation> seen = EnumSet.noneOf(Deviation.class);
  private final Set<Sample> accepted = new HashSet<>();

  /** One example for each second write that differs without an excuse. */
  private final Map<String, String> failures = new TreeMap<>();

  /** A conflict, on a key that holds the value of a family or is absent. */
  private record Pair(String before, boolean expires, Sample first, Sample second) {
    boolean isInRedis() {
      return first.inRedis72() && second.inRedis72() && !addsToDamagedSketch();
    }

    /** One Engram refuses this. Redis notices only damage in the registers that it reads. */
    private boolean addsToDamagedSketch() {
      return before.equals("sketch")
          && first.request().startsWith("APPEND")
          && second.request().startsWith("PFADD");
    }

    boolean has(String family) {
      return List.of(before, first.family(), second.family()).contains(family);
    }

    String setUp() {
      return WriteSamples.VALUES.getOrDefault(before, "") + (expires ? "; EXPIRE K 1000" : "");
    }
  }

  /** What the regions have answered. */
  private record Replies(String first, String second) {}

  @Test
  void everyWriteCommandHasASample() {
    Set<String> missing = new TreeSet<>();
    for (CommandSpec spec : RegionShard.TABLE.all()) {
      // A region refuses the commands that change all keys. The marker of ONCE is a SET.
      if (spec.isWrite() && !spec.has(CommandFlag.CHANGES_ALL_KEYS) && !spec.isOnce()) {
        missing.add(spec.fullName());
      }
    }
    for (Sample sample : WriteSamples.ALL) {
      Args request = Args.of(sample.request().split(" ", -1));
      missing.remove(Objects.requireNonNull(RegionShard.TABLE.resolve(request)).fullName());
    }
    // It also refuses to create a compaction rule, so there is none to delete.
    assertEquals(Set.of("ts.createrule", "ts.deleterule"), missing);
  }

  @Test
  void theManualListsTheExceptions() throws IOException {
    String manual = Files.readString(Path.of("../../docs/regions.md"));
    String section = manual.split("### Exceptions\n", -1)[1].split("\n#", -1)[0];
    assertEquals(
        Arrays.stream(Deviation.values()).map(deviation -> deviation.heading).toList(),
        Pattern.compile("(?m)^- \\*\\*(.*?)\\*\\*")
            .matcher(section)
            .results()
            .map(match -> match.group(1))
            .toList());
  }

  /** All pairs of one family, and a seeded share of the others. */
  @Test
  void pairsEndAsOnOneServer(@TempDir Path directory) throws Exception {
    Random random = new Random(1);
    run(
        directory,
        pair ->
            pair.first.family().equals(pair.second.family())
                ? pair.expires || random.nextInt(4) == 0
                : random.nextInt(pair.has(WriteSamples.ANY_TYPE) ? 16 : 256) == 0);
  }

  @Test
  @Tag("long")
  void allPairsDo(@TempDir Path directory) throws Exception {
    run(directory, _ -> true);
  }

  private void run(Path directory, Predicate<Pair> chosen) throws Exception {
    List<Pair> pairs = allPairs().stream().filter(chosen).toList();
    try (ReferenceServer server = ReferenceServer.redis(directory);
        RedisPipeline redis = new RedisPipeline(server.port)) {
      for (int from = 0; from < pairs.size(); from += PAIRS_PER_BATCH) {
        List<Pair> batch = pairs.subList(from, Math.min(pairs.size(), from + PAIRS_PER_BATCH));
        runBatch(batch, redis, from / PAIRS_PER_BATCH % 2 == 0);
      }
    }
    assertTrue(failures.isEmpty(), () -> String.join("\n", failures.values()));
    assertEquals(EnumSet.complementOf(EnumSet.of(Deviation.MEMORY)), seen);
    assertEquals(
        List.of(),
        WriteSamples.ALL.stream().filter(sample -> !accepted.contains(sample)).toList(),
        "samples that always fail");
  }

  private static List<Pair> allPairs() {
    List<Pair> pairs = new ArrayList<>();
    for (Sample first : WriteSamples.ALL) {
      for (Sample second : WriteSamples.ALL) {
        pairs.add(new Pair(ABSENT, false, first, second));
        Set<String> families = new TreeSet<>(List.of(first.family(), second.family()));
        families.remove(WriteSamples.ANY_TYPE);
        for (String family : families.isEmpty() ? List.of("hash") : families) {
          pairs.add(new Pair(family, false, first, second));
          pairs.add(new Pair(family, true, first, second));
        }
      }
    }
    return pairs;
  }

  private void runBatch(List<Pair> pairs, RedisPipeline redis, boolean lowerIdFirst)
      throws IOException {
    RegionPair regions = new RegionPair(2);
    RegionShard earlier = lowerIdFirst ? regions.a : regions.b;
    RegionShard later = lowerIdFirst ? regions.b : regions.a;
    List<Replies> replies = runInRegions(pairs, regions, earlier, later);
    List<String> expected = runOnOneServer(pairs, replies, redis);
    for (int i = 0; i < pairs.size(); i++) {
      Pair pair = pairs.get(i);
      String actual = describe(earlier, i);
      assertEquals(actual, describe(later, i), pair::toString);
      Deviation excuse = excuse(pair);
      if (!replies.get(i).first.startsWith("-")) {
        accepted.add(pair.first);
      }
      if (isRefused(pair, replies.get(i))) {
        seen.add(Deviation.REFUSED);
        excuse = excuse == Deviation.OPEN ? excuse : null;
      }
      if (!actual.equals(expected.get(i)) && excuse != null) {
        seen.add(excuse);
      } else if (!actual.equals(expected.get(i))) {
        failures.putIfAbsent(
            pair.second.request(),
            "%s | %s | %s: %s, not %s"
                .formatted(
                    pair.setUp(),
                    pair.first.request(),
                    pair.second.request(),
                    actual,
                    expected.get(i)));
      }
    }
  }

  /** The first write has seen all before it, so only the second one needs an exception. */
  private static @Nullable Deviation excuse(Pair pair) {
    boolean sweepsMixedScores =
        pair.has("zset") && (pair.first.request() + pair.second.request()).contains("BYLEX");
    Deviation deviation = pair.second.deviation();
    return sweepsMixedScores ? Deviation.OPEN : deviation == Deviation.REFUSED ? null : deviation;
  }

  /** The regions must then end as if there had been no second write. */
  private static boolean isRefused(Pair pair, Replies replies) {
    return replies.second.startsWith("-")
        || (pair.second.deviation() == Deviation.REFUSED && !pair.before.equals(ABSENT));
  }

  private static List<Replies> runInRegions(
      List<Pair> pairs, RegionPair regions, RegionShard earlier, RegionShard later) {
    run(earlier, WriteSamples.SOURCES, 0);
    for (int i = 0; i < pairs.size(); i++) {
      run(earlier, pairs.get(i).setUp(), i);
    }
    regions.settle();
    List<String> firsts = new ArrayList<>();
    for (int i = 0; i < pairs.size(); i++) {
      firsts.add(run(earlier, pairs.get(i).first.request(), i));
    }
    regions.advance(10);
    List<Replies> replies = new ArrayList<>();
    for (int i = 0; i < pairs.size(); i++) {
      replies.add(new Replies(firsts.get(i), run(later, pairs.get(i).second.request(), i)));
    }
    regions.settle();
    return replies;
  }

  private static List<String> runOnOneServer(
      List<Pair> pairs, List<Replies> replies, RedisPipeline redis) throws IOException {
    RegionShard shard = new RegionShard(RegionPair.START_MS, false, 2);
    run(shard, WriteSamples.SOURCES, 0);
    long nowMs = System.currentTimeMillis();
    List<List<String>> requests = requests("FLUSHALL; " + WriteSamples.SOURCES, 0, nowMs);
    int[] queries = new int[pairs.size()];
    for (int i = 0; i < pairs.size(); i++) {
      Pair pair = pairs.get(i);
      Replies its = replies.get(i);
      String script = pair.setUp() + "; " + asChosen(pair.first, its.first);
      script += isRefused(pair, its) ? "" : "; " + asChosen(pair.second, its.second);
      if (pair.isInRedis()) {
        requests.addAll(requests(script, i, nowMs));
        queries[i] = requests.size();
        requests.addAll(requests("DUMP K; PTTL K; DUMP O; PTTL O", i, nowMs));
      } else {
        run(shard, script, i);
      }
    }
    List<String> answers = redis.run(requests);
    List<String> results = new ArrayList<>();
    for (int i = 0; i < pairs.size(); i++) {
      results.add(
          pairs.get(i).isInRedis()
              ? describe(answers, queries[i]) + describe(answers, queries[i] + 2)
              : describe(shard, i));
    }
    return results;
  }

  /** Gives one server the region's choice of a random member or a generated id. */
  private static String asChosen(Sample sample, String reply) {
    String request = sample.request();
    if (request.startsWith("SPOP") && reply.matches("[a-z ]+")) {
      return "SREM K " + reply;
    }
    boolean generatesId = reply.matches("[0-9]+-[0-9]+") && request.contains("* f");
    return generatesId ? request.replaceAll("(IDMP p m )?(5-)?\\* f", reply + " f") : request;
  }

  /** Returns the last reply. */
  private static String run(RegionShard shard, String script, int number) {
    String reply = "";
    for (List<String> words : requests(script, number, RegionPair.START_MS)) {
      reply =
          shard.run(
              Args.of(words.stream().map(w -> w.getBytes(ISO_8859_1)).toArray(byte[][]::new)));
    }
    return reply;
  }

  private static List<List<String>> requests(String script, int number, long nowMs) {
    List<List<String>> requests = new ArrayList<>();
    for (String request : script.split(";", -1)) {
      List<String> words = new ArrayList<>();
      for (String word : request.strip().split(" ", -1)) {
        words.add(fill(word, number, nowMs));
      }
      if (!request.isBlank()) {
        requests.add(words);
      }
    }
    return requests;
  }

  private static String fill(String word, int number, long nowMs) {
    if (word.endsWith("000") && (word.startsWith("IN") || word.startsWith("MS"))) {
      long timeMs = nowMs + 1000 * Long.parseLong(word.substring(2));
      return Long.toString(word.startsWith("IN") ? timeMs / 1000 : timeMs);
    }
    return switch (word) {
      case "K", "O" -> word + number;
      case "PAYLOAD" -> PAYLOAD;
      case "HEADER" -> HEADER;
      default -> word;
    };
  }

  private static String describe(RegionShard shard, int number) {
    Keyspace keys = shard.primary.keyspaces().database(0);
    StringBuilder text = new StringBuilder();
    for (String key : KEYS) {
      Entry entry = keys.inspect((key + number).getBytes(ISO_8859_1));
      boolean expires = entry != null && entry.expires();
      long ttlMs =
          expires ? keys.expireAtMs(Objects.requireNonNull(entry)) - RegionPair.START_MS : 0;
      text.append(describe(entry == null || ttlMs < 0 ? null : entry.peekValue(), ttlMs));
    }
    return text.toString();
  }

  /** From the replies to DUMP and PTTL. */
  private static String describe(List<String> answers, int at) {
    long ttlMs = Long.parseLong(answers.get(at + 1).substring(1));
    byte[] payload = answers.get(at).getBytes(ISO_8859_1);
    return describe(
        ttlMs == -2 ? null : JournalRows.decode(payload, Features.installed().valueTypes()), ttlMs);
  }

  private static String describe(@Nullable Value value, long ttlMs) {
    if (value == null) {
      return "[]";
    }
    Map<String, Long> fields = new TreeMap<>();
    if (value instanceof HashValue hash) {
      // The digest of a hash would include the exact deadlines of its fields.
      hash.visitAll(
          (name, content, expireAtMs) ->
              fields.put(
                  new String(name.copy(), ISO_8859_1)
                      + "="
                      + new String(content.copy(), ISO_8859_1),
                  expireAtMs == HashValue.NO_EXPIRY
                      ? 0
                      : Math.round((expireAtMs - RegionPair.START_MS) / TTL_UNIT_MS)));
    }
    String content = fields.isEmpty() ? DatasetDigest.of(value, false) : fields.toString();
    return "[" + value.type() + " " + content + " ttl " + Math.round(ttlMs / TTL_UNIT_MS) + "]";
  }

  /** The binary string at the end of a query's reply. */
  private static String bytesAfter(String write, String query) {
    RegionShard shard = new RegionShard(RegionPair.START_MS, false);
    shard.run(write);
    String reply = shard.runRaw(Args.of(query.split(" ", -1)));
    return reply.substring(reply.indexOf('\n', reply.indexOf('$')) + 1, reply.length() - 2);
  }
}
