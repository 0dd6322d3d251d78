package io.engramdb.testing.rdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;

/** A kind of RDB file, and the real server that writes it. */
public record ServerFile(Server server, Kind kind) {

  /** The servers that {@code ./engram test} installs. */
  public enum Server {
    REDIS_7,
    REDIS_8,
    VALKEY;

    /** Starts the server, which loads the directory's dump.rdb if there is one. */
    public RedisServer start(Path directory, String... flags) throws IOException {
      String program =
          switch (this) {
            case REDIS_7 -> System.getenv().getOrDefault("ENGRAM_ORACLE", "redis-server");
            case REDIS_8 -> namedBy("REDIS8_SERVER");
            case VALKEY -> namedBy("VALKEY_SERVER");
          };
      return RedisServer.start(program, directory, flags);
    }

    private static String namedBy(String variable) {
      String program = System.getenv(variable);
      assumeTrue(program != null, variable + " must name a server; ./engram test sets it");
      return Objects.requireNonNull(program);
    }
  }

  /** The content, and the settings that affect its encoding. */
  public enum Kind {
    EMPTY,
    /** Every type in its default encodings, functions, databases, and expiry of keys and fields. */
    DEFAULT,
    /** The same with hash tables and skip lists for small values, and plain list nodes. */
    UNPACKED,
    /** The same without compression and checksum. */
    UNCHECKED,
    /** Strings of 1 MiB, and a list whose nodes are compressed in memory. */
    LARGE,
    /** A small file with consumer groups, pending entries and deleted entries. */
    STREAMS,
    IDLE_TIMES,
    ACCESS_COUNTERS,
    /** Written in cluster mode, in which newer servers record the sizes of slots. */
    CLUSTER
  }

  /**
   * A written file.
   *
   * @param keys the server's replies about each key, in the format and order of {@code rdb dump}
   * @param functions the sorted sources of the libraries
   * @param age the time from the start of the save to the last reply, by which idle times differ
   */
  public record Saved(Path file, List<String> keys, List<String> functions, Duration age) {}

  /** Every kind from every server. */
  public static Stream<ServerFile> all() {
    return Arrays.stream(Server.values())
        .flatMap(server -> Arrays.stream(Kind.values()).map(kind -> new ServerFile(server, kind)));
  }

  /** Writes the file into a new directory below {@code parent}. */
  public Saved write(Path parent) throws IOException {
    Path directory = Files.createTempDirectory(parent, "server");
    Saved saved;
    try (RedisServer running = server.start(directory, flags())) {
      fill(running);
      saved = save(running);
    }
    if (kind == Kind.CLUSTER) {
      // A new cluster node serves no key for two seconds, but it loads and saves them at once.
      try (RedisServer node = server.start(directory, "--cluster-enabled", "yes")) {
        node.call("SAVE");
      }
    }
    return saved;
  }

  private String[] flags() {
    return switch (kind) {
      case UNCHECKED -> new String[] {"--rdbcompression", "no", "--rdbchecksum", "no"};
      case LARGE -> new String[] {"--list-compress-depth", "1"};
      case IDLE_TIMES -> new String[] {"--maxmemory-policy", "allkeys-lru"};
      case ACCESS_COUNTERS ->
          new String[] {"--maxmemory-policy", "allkeys-lfu", "--lfu-decay-time", "0"};
      case EMPTY, DEFAULT, UNPACKED, STREAMS, CLUSTER -> new String[0];
    };
  }

  private void fill(RedisServer running) throws IOException {
    switch (kind) {
      case EMPTY -> {}
      case DEFAULT, UNCHECKED -> addEveryType(running);
      case UNPACKED -> {
        List<?> limits = (List<?>) running.call("CONFIG", "GET", "*-max-*-entries");
        for (int i = 0; i < limits.size(); i += 2) {
          running.call("CONFIG", "SET", limits.get(i), 0);
        }
        running.call("DEBUG", "QUICKLIST-PACKED-THRESHOLD", 80);
        addEveryType(running);
      }
      case LARGE -> addLargeValues(running);
      case STREAMS -> ServerContent.streams(running, new Random(1));
      case IDLE_TIMES -> restoreWith(running, "IDLETIME", 0, 63, 64, 20_000);
      case ACCESS_COUNTERS -> restoreWith(running, "FREQ", 0, 5, 128, 255);
      case CLUSTER -> running.call("DEBUG", "POPULATE", 50);
    }
  }

  private static void addEveryType(RedisServer running) throws IOException {
    ServerContent.fill(running, new Random(1));
    for (String text :
        List.of("-0", "007", "+1", "1.5", " 1", "-128", "32768", "9223372036854775808")) {
      running.call("SET", text, text);
      running.call("RPUSH", "list:numeric", text);
    }
    running.call("ZADD", "zset:ties", 1, "b", 1, "a", 1, "", "5e-324", "least", 1L << 53, "2^53");
    running.call("PEXPIREAT", "zset:ties", 4_102_444_800_001L);
    if (ServerReplies.hasFieldExpiry(running)) {
      running.call("HSET", "hash:expiring", "a", 1, "b", 2, "c", 3);
      running.call("HPEXPIREAT", "hash:expiring", 4_102_444_800_002L, "FIELDS", 1, "c");
      running.call("HPEXPIREAT", "hash:expiring", 4_102_444_900_000L, "FIELDS", 1, "a");
      running.call("HPEXPIREAT", "hash:many", 4_102_444_800_003L, "FIELDS", 1, "field 10");
    }
    running.call("SELECT", 63);
    running.call("SADD", "last", 1);
  }

  private static void addLargeValues(RedisServer running) throws IOException {
    byte[] random = new byte[1 << 20];
    new Random(1).nextBytes(random);
    running.call("SET", "random", random);
    running.call("SET", "compressible", "abcdefgh".repeat(1 << 17));
    for (int i = 0; i < 40; i++) {
      running.call("RPUSH", "list", ("element " + i).repeat(100));
    }
  }

  private static void restoreWith(RedisServer running, String option, int... values)
      throws IOException {
    running.call("SET", "new", "x", "PXAT", 4_102_444_800_000L);
    Object payload = running.call("DUMP", "new");
    for (int value : values) {
      running.call("RESTORE", "key:" + value, 0, payload, option, value);
    }
  }

  private Saved save(RedisServer running) throws IOException {
    long startNs = System.nanoTime();
    ServerReplies replies = new ServerReplies(running, kind);
    if (kind != Kind.DEFAULT) {
      running.call("SAVE");
    }
    List<String> keys = new ArrayList<>(replies.keys());
    if (kind == Kind.DEFAULT) {
      keys.add(addExpiredKey(running));
      running.call("SAVE");
    }
    Duration age = Duration.ofNanos(System.nanoTime() - startNs);
    return new Saved(running.file(), keys, replies.functions(), age);
  }

  /** Returns the key's line, which is the last one. No command shows the key once it expires. */
  private static String addExpiredKey(RedisServer running) throws IOException {
    running.call("DEBUG", "SET-ACTIVE-EXPIRE", 0);
    running.call("SELECT", 63);
    running.call("MULTI");
    running.call("SET", "past", "x", "PX", 1);
    running.call("PEXPIRETIME", "past");
    List<?> replies = (List<?>) running.call("EXEC");
    assertEquals("OK", replies.getFirst());
    return ServerReplies.line(63, "past", "string", (Long) replies.get(1), "", "\"eA==\"");
  }

  @Override
  public String toString() {
    return server + " " + kind;
  }
}
