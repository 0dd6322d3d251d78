package io.engramdb.compat.oracle;

import io.engramdb.compat.oracle.AllowedDifferences.Verdict;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The same commands on empty keyspaces of redis-server and Engram, replies compared one by one,
 * then everything that is there read back and compared. One thread.
 */
final class OracleRound {
  static final int CONNECTIONS = 2;

  /** Commands that are sent before their replies are read. */
  private static final int LONGEST_BATCH = 50;

  private static final int DATABASES = 2;
  private static final int SHORTENING_TRIES = 600;
  private static final Set<String> ENDS_MULTI = Set.of("EXEC", "DISCARD");

  /** Sizes at which collections change their form: those of Redis, and ones that are soon met. */
  private static final List<List<String>> THRESHOLDS =
      List.of(
          List.of("hash-max-listpack-entries", "128", "5"),
          List.of("hash-max-listpack-value", "64", "20"),
          List.of("list-max-listpack-size", "-2", "4"),
          List.of("set-max-intset-entries", "512", "5"),
          List.of("zset-max-listpack-entries", "128", "5"),
          List.of("zset-max-listpack-value", "64", "20"),
          List.of("hll-sparse-max-bytes", "3000", "40"),
          List.of("stream-node-max-entries", "100", "3"));

  /** One of the two servers. */
  interface Server {
    RespClient connect() throws IOException;
  }

  /** A command, and which connection it takes. */
  record Step(int connection, List<String> command) {
    @Override
    public String toString() {
      String words =
          String.join(" ", command.stream().map(word -> word.isEmpty() ? "\"\"" : word).toList());
      return connection
          + "> "
          + words.replaceAll("[^ -~]", "?").replaceAll("(.)\\1{20,}", "$1$1$1…");
    }
  }

  /** Two replies that must not differ, and what came before. */
  record Difference(List<Step> before, Step step, Reply theirs, Reply ours) {
    /** Equal for differences that most likely have one cause. */
    String kind() {
      return upper(step.command.getFirst()) + brief(theirs) + "/" + brief(ours);
    }

    private static String brief(Reply reply) {
      return reply.isError() ? reply.text() : "" + reply.type();
    }

    @Override
    public String toString() {
      StringBuilder text = new StringBuilder();
      before.forEach(earlier -> text.append("  ").append(earlier).append('\n'));
      return text.append("%s%n  redis:  %s%n  engram: %s".formatted(step, theirs, ours)).toString();
    }
  }

  private final Server redis;
  private final Server engram;
  private final int protocol;

  /** Whether collections change their form early. */
  private final boolean small;

  /** Whether Engram begins anew from what it has written before everything is read back. */
  private final boolean reloads;

  private boolean comparesForms;
  private boolean comparesCounts;
  private int compared;

  OracleRound(Server redis, Server engram, int protocol, boolean small, boolean reloads) {
    this.redis = redis;
    this.engram = engram;
    this.protocol = protocol;
    this.small = small;
    this.reloads = reloads;
    comparesForms = !reloads;
  }

  /** For an Engram in which values are serialized, which resets their form as a reload does. */
  OracleRound ignoringForms() {
    comparesForms = false;
    return this;
  }

  /** For commands that let no key expire, so that DBSIZE in a transaction must be equal too. */
  OracleRound comparingCounts() {
    comparesCounts = true;
    return this;
  }

  /** As many commands as that, in batches over the connections. */
  static List<Step> steps(CommandGenerator generator, long seed, int count) {
    Random random = new Random(seed);
    List<Step> steps = new ArrayList<>();
    while (steps.size() < count) {
      int connection = random.nextInt(CONNECTIONS);
      int length = 1 + random.nextInt(LONGEST_BATCH);
      for (int i = 0; i < length; i++) {
        steps.add(new Step(connection, generator.next()));
      }
    }
    return steps;
  }

  /** The connections of one run, and what stands in the MULTI of each. */
  private final class Pair implements AutoCloseable {
    final List<RespClient> theirs = new ArrayList<>();
    final List<RespClient> ours = new ArrayList<>();
    final List<List<List<String>>> queued = new ArrayList<>();
    final List<Step> done = new ArrayList<>();

    /** A difference between versions has made the data differ: there is nothing left to compare. */
    boolean parted;

    Pair() throws IOException {
      for (int i = 0; i < CONNECTIONS; i++) {
        queued.add(new ArrayList<>());
        theirs.add(redis.connect());
        ours.add(engram.connect());
        if (protocol == 3) {
          theirs.getLast().call("HELLO", "3");
          ours.getLast().call("HELLO", "3");
        }
      }
      empty(theirs.getFirst(), small);
      empty(ours.getFirst(), small);
    }

    @Override
    public void close() {
      theirs.forEach(RespClient::close);
      ours.forEach(RespClient::close);
    }
  }

  /** Nothing is left, and collections have those thresholds. */
  static void empty(RespClient client, boolean small) throws IOException {
    List<List<String>> commands = new ArrayList<>();
    commands.add(List.of("FLUSHALL"));
    commands.add(List.of("SCRIPT", "FLUSH"));
    commands.add(List.of("FUNCTION", "FLUSH"));
    List<String> set = new ArrayList<>(List.of("CONFIG", "SET"));
    for (List<String> threshold : THRESHOLDS) {
      set.add(threshold.getFirst());
      set.add(threshold.get(small ? 2 : 1));
    }
    if (!RedisServer.isBefore72()) {
      set.addAll(List.of("set-max-listpack-entries", small ? "4" : "128"));
    }
    commands.add(set);
    pipeline("a server", client, commands).forEach(Reply::orFail);
  }

  /** How many commands were answered alike, of those that were played. */
  int compared() {
    return compared;
  }

  /** The first difference, or null. */
  @Nullable Difference play(List<Step> steps) throws IOException {
    try (Pair pair = new Pair()) {
      int from = 0;
      while (from < steps.size()) {
        int connection = steps.get(from).connection;
        int to = from;
        while (to < steps.size()
            && to - from < LONGEST_BATCH
            && steps.get(to).connection == connection) {
          to++;
        }
        List<List<String>> batch = steps.subList(from, to).stream().map(Step::command).toList();
        Difference difference = send(pair, connection, batch);
        if (difference != null || pair.parted) {
          return difference;
        }
        compared += batch.size();
        from = to;
      }
      for (int connection = 0; connection < CONNECTIONS; connection++) {
        Difference difference = send(pair, connection, List.of(List.of("DISCARD")));
        if (difference != null) {
          return difference;
        }
      }
      if (reloads) {
        pair.ours.getFirst().call("DEBUG", "RELOAD").orFail();
      }
      return compareKeyspaces(pair);
    }
  }

  private @Nullable Difference send(Pair pair, int connection, List<List<String>> commands)
      throws IOException {
    RespClient redis = pair.theirs.get(connection);
    RespClient engram = pair.ours.get(connection);
    ask(redis, commands);
    ask(engram, commands);
    List<Reply> theirs = replies("redis-server", redis, commands);
    List<Reply> ours = replies("Engram", engram, commands);
    return compare(pair, connection, commands, theirs, ours);
  }

  private @Nullable Difference compare(
      Pair pair,
      int connection,
      List<List<String>> commands,
      List<Reply> theirs,
      List<Reply> ours) {
    for (int i = 0; i < commands.size(); i++) {
      List<String> command = commands.get(i);
      Step step = new Step(connection, command);
      Verdict verdict = judge(command, pair.queued.get(connection), theirs.get(i), ours.get(i));
      if (verdict == Verdict.DIFFERENT) {
        return new Difference(List.copyOf(pair.done), step, theirs.get(i), ours.get(i));
      }
      if (verdict == Verdict.PARTED) {
        pair.parted = true;
        return null;
      }
      pair.done.add(step);
    }
    return null;
  }

  /** An EXEC may differ where one of its commands may; remembers what is queued on the way. */
  private Verdict judge(List<String> command, List<List<String>> queued, Reply theirs, Reply ours) {
    if (theirs instanceof Reply.Line(char type, String text)
        && type == '+'
        && text.equals("QUEUED")) {
      queued.add(command);
      return equal(theirs, ours);
    }
    if (theirs.isError() && theirs.text().startsWith("EXECABORT ")) {
      queued.clear();
      return equal(theirs, ours);
    }
    if (command.size() > 1 || !ENDS_MULTI.contains(upper(command.getFirst()))) {
      return AllowedDifferences.judge(command, theirs, ours);
    }
    List<List<String>> executed = List.copyOf(queued);
    queued.clear();
    if (!(theirs instanceof Reply.Many) || theirs.isNil()) {
      return equal(theirs, ours);
    }
    if (!(ours instanceof Reply.Many) || ours.isNil() || ours.items().size() != executed.size()) {
      return Verdict.DIFFERENT;
    }
    for (int i = 0; i < executed.size(); i++) {
      Verdict verdict =
          comparesCounts && executed.get(i).equals(List.of("DBSIZE"))
              ? equal(theirs.items().get(i), ours.items().get(i))
              : AllowedDifferences.judge(
                  executed.get(i), theirs.items().get(i), ours.items().get(i));
      if (verdict != Verdict.ALIKE) {
        return verdict;
      }
    }
    return Verdict.ALIKE;
  }

  private static Verdict equal(Reply theirs, Reply ours) {
    return theirs.equals(ours) ? Verdict.ALIKE : Verdict.DIFFERENT;
  }

  private static String upper(String word) {
    return word.toUpperCase(Locale.ROOT);
  }

  private static List<Reply> pipeline(String who, RespClient client, List<List<String>> commands)
      throws IOException {
    ask(client, commands);
    return replies(who, client, commands);
  }

  private static void ask(RespClient client, List<List<String>> commands) throws IOException {
    for (List<String> command : commands) {
      client.send(command.toArray(String[]::new));
    }
    client.flush();
  }

  private static List<Reply> replies(String who, RespClient client, List<List<String>> commands) {
    List<Reply> replies = new ArrayList<>();
    for (int i = 0; i < commands.size(); i++) {
      try {
        replies.add(client.receive());
      } catch (IOException broken) {
        throw new AssertionError(
            "no reply of " + who + " to " + new Step(0, commands.get(i)) + " in " + commands,
            broken);
      }
    }
    return replies;
  }

  /** What is there, by the commands of each type; after EXPIRE, which keys there are. */
  private @Nullable Difference compareKeyspaces(Pair pair) throws IOException {
    for (int db = 0; db < DATABASES; db++) {
      List<List<String>> questions = List.of(List.of("SELECT", "" + db), List.of("KEYS", "*"));
      Difference difference = send(pair, 0, questions);
      if (difference != null) {
        return difference;
      }
      List<String> keys = new ArrayList<>(pair.theirs.getFirst().call("KEYS", "*").texts());
      keys.remove(CommandGenerator.KEY_OF_CLOCK);
      List<List<String>> types = keys.stream().map(key -> List.of("TYPE", key)).toList();
      List<Reply> theirs = pipeline("redis-server", pair.theirs.getFirst(), types);
      List<Reply> ours = pipeline("Engram", pair.ours.getFirst(), types);
      difference = compare(pair, 0, types, theirs, ours);
      if (difference != null) {
        return difference;
      }
      List<List<String>> readers = new ArrayList<>();
      for (int i = 0; i < keys.size(); i++) {
        readers.addAll(readersOf(keys.get(i), theirs.get(i).text()));
      }
      difference = send(pair, 0, readers);
      if (difference != null) {
        return difference;
      }
    }
    return null;
  }

  /**
   * After a reload forms may be others: what had grown and shrunk again is small from the start.
   */
  private List<List<String>> readersOf(String key, String type) {
    List<List<String>> readers = new ArrayList<>();
    readers.add(List.of("PEXPIRETIME", key));
    if (comparesForms) {
      readers.add(List.of("OBJECT", "ENCODING", key));
    }
    switch (type) {
      case "string" -> readers.add(List.of("GET", key));
      case "hash" -> readers.add(List.of("HGETALL", key));
      case "list" -> readers.add(List.of("LRANGE", key, "0", "-1"));
      case "set" -> readers.add(List.of("SMEMBERS", key));
      case "zset" -> readers.add(List.of("ZRANGE", key, "0", "-1", "WITHSCORES"));
      case "ReJSON-RL" -> readers.add(List.of("JSON.GET", key));
      case "TSDB-TYPE" -> readers.add(List.of("TS.RANGE", key, "-", "+"));
      case "CMSk-TYPE" -> readers.add(List.of("CMS.QUERY", key, "0", "1", "2", "3", "4", "5"));
      case "TDIS-TYPE" -> readers.add(List.of("TDIGEST.BYRANK", key, "0", "1", "2", "5", "9"));
      default -> {
        readers.add(List.of("XRANGE", key, "-", "+"));
        readers.add(List.of("XINFO", "GROUPS", key));
        if (comparesForms) {
          readers.add(List.of("XINFO", "STREAM", key, "FULL", "0"));
        }
      }
    }
    return readers;
  }

  /**
   * As few commands as possible that still end in a difference; tries a bounded number of times.
   */
  Difference shortened(Difference found) throws IOException {
    List<Step> steps = new ArrayList<>(found.before);
    steps.add(found.step);
    Difference shortest = found;
    int tries = 0;
    for (int length = Math.max(1, steps.size() / 2); length > 0; length /= 2) {
      for (int from = 0; from < steps.size() && tries < SHORTENING_TRIES; tries++) {
        List<Step> fewer = new ArrayList<>(steps.subList(0, from));
        fewer.addAll(steps.subList(Math.min(steps.size(), from + length), steps.size()));
        Difference again = play(fewer);
        if (again != null && again.kind().equals(found.kind())) {
          shortest = again;
          steps = fewer;
        } else {
          from += length;
        }
      }
    }
    return shortest;
  }
}
