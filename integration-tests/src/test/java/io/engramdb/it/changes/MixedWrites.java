package io.engramdb.it.changes;

import io.engramdb.it.harness.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes of every type to a fixed set of keys. Most are not idempotent, so a lost, repeated or
 * reordered event changes the copy. No sequence of them causes an error.
 *
 * @param tags the hash tags; a command's keys share one
 */
public record MixedWrites(List<String> tags, boolean withJson) {
  /**
   * In the templates, {@code @} starts a key, {@code #} is a small number and {@code ?} a token.
   */
  private static final List<String> CORE =
      List.of(
          "INCRBY @counter #",
          "INCRBYFLOAT @float #.5",
          "APPEND @\377text ?\0\376",
          "SETBIT @bits 1# 1",
          "SET @lasting ? EX 604800",
          "SET @brief ? PX 1#",
          "MSET @first ? @second ?",
          "RPUSH @list ? ?",
          "LPOP @list",
          "LMOVE @list @list2 LEFT RIGHT",
          "SADD @set ? ?",
          "SPOP @set",
          "SUNIONSTORE @set2 @set",
          "HINCRBY @hash f# #",
          "HSET @hash \377# ?",
          "ZINCRBY @zset # m#",
          "ZPOPMIN @zset",
          "GEOADD @geo #.5 #.25 p#",
          "PFADD @hll ?",
          "COPY @hash @hash2 REPLACE",
          "PEXPIRE @zset 604800000",
          "PERSIST @zset");

  private static final String STREAM_SCRIPT =
      """
      redis.call('XADD', KEYS[1], 'MAXLEN', '~', 200, '*', 'f', ARGV[1])
      redis.pcall('XGROUP', 'CREATE', KEYS[1], 'g', 0)
      local read = redis.call('XREADGROUP', 'GROUP', 'g', 'c', 'COUNT', 1, 'STREAMS', KEYS[1], '>')
      if read and ARGV[2] ~= '0' then redis.call('XACK', KEYS[1], 'g', read[1][2][1][1]) end
      return redis.call('INCR', KEYS[2])
      """;
  private static final String JSON_SCRIPT =
      """
      redis.call('JSON.SET', KEYS[1], '$', '{"n":0,"a":[]}', 'NX')
      redis.call('JSON.ARRAPPEND', KEYS[1], '$.a', ARGV[2])
      return redis.call('JSON.NUMINCRBY', KEYS[1], '$.n', ARGV[2])
      """;

  private static final String PREFIX = "mixed:";

  public static MixedWrites inSlots(int count, boolean withJson) {
    return new MixedWrites(
        IntStream.range(0, count).mapToObj(i -> "{" + i + "}").toList(), withJson);
  }

  /** The pattern that matches all of these keys, and no other. */
  public String pattern() {
    return "*}" + PREFIX + "*";
  }

  public List<String> keys() {
    List<String> names =
        Stream.concat(Stream.of(withJson ? "@stream @json" : "@stream"), CORE.stream())
            .flatMap(template -> Stream.of(template.split(" ")))
            .filter(word -> word.startsWith("@"))
            .distinct()
            .toList();
    return tags.stream().flatMap(tag -> names.stream().map(name -> key(tag, name))).toList();
  }

  static boolean isJson(String key) {
    return key.endsWith(PREFIX + "json");
  }

  public String[] next(Random random) {
    String tag = tags.get(random.nextInt(tags.size()));
    int choice = random.nextInt(CORE.size() + (withJson ? 4 : 2));
    if (choice < CORE.size()) {
      return expand(CORE.get(choice), tag, random);
    }
    boolean stream = choice < CORE.size() + 2;
    String[] command =
        expand("EVAL script 2 " + (stream ? "@stream" : "@json") + " @counter ? #", tag, random);
    command[1] = stream ? STREAM_SCRIPT : JSON_SCRIPT;
    return command;
  }

  private static String[] expand(String template, String tag, Random random) {
    return Stream.of(template.split(" "))
        .map(
            word ->
                word.startsWith("@")
                    ? key(tag, word)
                    : word.replace("#", "" + random.nextInt(10))
                        .replace("?", Integer.toHexString(random.nextInt())))
        .toArray(String[]::new);
  }

  private static String key(String tag, String word) {
    return tag + PREFIX + word.substring(1);
  }

  /** Reads a key with ordinary commands, into a form that is equal on equal servers. */
  static List<Object> read(String key, Function<String[], Reply> server) {
    Function<String, Reply> ask = template -> server.apply(withKey(template, key));
    String type = ask.apply("TYPE @").text();
    List<Object> facts = new ArrayList<>(List.of(type, ask.apply("PEXPIRETIME @")));
    switch (type) {
      case "none" -> {}
      case "string" -> facts.add(ask.apply(key.endsWith("hll") ? "PFCOUNT @" : "GET @"));
      case "list" -> facts.add(ask.apply("LRANGE @ 0 -1"));
      case "set" -> facts.add(ask.apply("SMEMBERS @").texts().stream().sorted().toList());
      case "hash" -> facts.add(pairs(ask.apply("HGETALL @").texts()));
      case "zset" -> facts.add(ask.apply("ZRANGE @ 0 -1 WITHSCORES"));
      case "stream" -> {
        facts.add(ask.apply("XRANGE @ - +"));
        facts.add(ask.apply("XPENDING @ g"));
      }
      default -> facts.add(ask.apply("JSON.GET @"));
    }
    return facts;
  }

  private static String[] withKey(String template, String key) {
    return Stream.of(template.split(" ")).map(w -> w.equals("@") ? key : w).toArray(String[]::new);
  }

  private static List<String> pairs(List<String> flat) {
    return IntStream.range(0, flat.size() / 2)
        .mapToObj(i -> flat.get(2 * i) + "=" + flat.get(2 * i + 1))
        .sorted()
        .toList();
  }
}
