package io.engramdb.node.server;

import static io.engramdb.node.server.ChangeReader.run;
import static io.engramdb.node.server.ChangeReader.send;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.node.replication.RespClient;
import io.engramdb.node.server.ChangeReader.Event;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Expiry times in a copy. Redis 7.2 has none for fields, so a second node copies those. */
@NullMarked
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SharedFixture
@Tag("cluster")
class ChangesCopyTest {
  private static final long CENTURY_MS = 3_155_760_000_000L;
  private static final long MAX_FIELD_MS = (1L << 46) - 1;
  private static final List<String> FIELDS = List.of("a", "b", "c");

  private static final String KEY_TIMES =
      "SET ex 1 EX 900; SET px 1 PXAT 4000000000000; SETEX setex 900 1; PSETEX psetex 900000 1;"
          + " MSETEX 2 m1 1 m2 1 EX 900; INCREX increx EX 900; INCREX increx; SET getex 1; GETEX"
          + " getex EX 900; SET kept 1 EX 900; SET kept 2 KEEPTTL; INCRBYFLOAT kept 0.5; SET"
          + " cleared 1 EX 900; GETEX cleared PERSIST; RPUSH l 1; EXPIRE l 900 NX; EXPIRE l 1000"
          + " GT; EXPIRE l 2000 LT; SADD s 1; EXPIREAT s 4000000000; EXPIRE s 900 LT; EXPIRE s 800"
          + " GT; ZADD z 1 m; EXPIRE z 900 XX; HSET h a 1; PEXPIRE h 900000; COPY h h2; RENAME m2"
          + " m3; XADD x 1-1 f v; EXPIRE x 900; SETRANGE big 1100000 x; EXPIRE big 900; XGROUP"
          + " CREATE long g 0 MKSTREAM; EXPIRE long 900";

  private static final String FIELD_TIMES =
      "HSET h a 1 b 2 c 3; HEXPIRE h 900 FIELDS 2 a b; HPEXPIRE h 1000000 GT FIELDS 2 a c; HEXPIRE"
          + " h 2000 LT FIELDS 1 b; HINCRBYFLOAT h a 0.5; HSETEX set EX 900 FIELDS 3 a 1 b 2 c 3;"
          + " HSETEX set KEEPTTL FIELDS 1 a 2; HPERSIST set FIELDS 1 b; HSET get a 1 b 2; HGETEX"
          + " get EXAT 4000000000 FIELDS 1 a; EXPIRE get 900; HSETEX wide EX 900 FIELDS 1 a "
          + "v".repeat(1000)
          + "; HSET wide b 1";

  private LoneNode source;
  private LoneNode second;
  private ReferenceServer reference;
  private RespClient client;
  private RespClient engram;
  private RespClient redis;
  private ChangeReader reader;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    source =
        new LoneNode(
            Files.createDirectory(root.resolve("source")), "--enable-debug-command", "yes");
    second = new LoneNode(Files.createDirectory(root.resolve("second")));
    reference = ReferenceServer.redis(root);
    client = ChangeReader.connect(source.port);
    engram = ChangeReader.connect(second.port);
    redis = ChangeReader.connect(reference.port);
  }

  @BeforeEach
  void empty() throws Exception {
    for (RespClient server : List.of(client, engram, redis)) {
      run(server, "FLUSHALL");
    }
    reader = new ChangeReader(source.port).start("NOW COPY");
  }

  @AfterEach
  void disconnect() throws IOException {
    reader.close();
  }

  @AfterAll
  void stop() throws IOException {
    List.of(client, engram, redis).forEach(RespClient::close);
    reference.close();
    source.close();
    second.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyTimeOfAKeyIsPostponed(boolean fromSnapshot) throws Exception {
    ReferenceServer.assumeRedis72();
    run(client, KEY_TIMES);
    send(client, List.of("XADD", "long", "1-1", "f", "v".repeat(1_100_000)));
    restore("l", "relative", "900000");
    restore("l", "absolute", "4000000000000", "ABSTTL");
    restore("l", "permanent", "0");
    if (fromSnapshot) {
      reader.start("SNAPSHOT MATCH * COPY SLOTS 0-16383");
    }
    ChangeReader.replay(reader.drain("COUNT 5"), redis);
    assertEquals(postponedDump(), ChangeReader.dump(redis));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyTimeOfAFieldIsPostponed(boolean fromSnapshot) throws Exception {
    run(client, FIELD_TIMES);
    restore("h", "small", "900000");
    restore("wide", "large", "0");
    if (fromSnapshot) {
      reader.start("SNAPSHOT COPY");
    }
    ChangeReader.replay(reader.drain(""), engram);
    assertEquals(postponedDump(), ChangeReader.dump(engram));
    for (String key : postponedDump().keySet()) {
      List<Long> expected = fieldTimes(client, key).stream().map(ms -> postponed(ms)).toList();
      assertEquals(expected, fieldTimes(engram, key), key);
    }
  }

  @Test
  void theLatestTimesStayAsTheyAre() throws Exception {
    run(client, "SET k 1 PXAT " + Long.MAX_VALUE);
    run(client, "HSETEX h PXAT " + MAX_FIELD_MS + " FIELDS 1 a 1");
    restore("h", "restored", "0");
    ChangeReader.replay(reader.drain(""), engram);
    assertEquals(Long.MAX_VALUE, engram.ask("PEXPIRETIME", "k"));
    assertEquals(MAX_FIELD_MS, fieldTimes(engram, "h").getFirst());
    assertEquals(MAX_FIELD_MS, fieldTimes(engram, "restored").getFirst());
  }

  @Test
  void theOptionFollowsEveryStartAndOnlyItPostponesFutureTimes() throws Exception {
    run(client, "SET COPY 1 PXAT 4000000000000");
    long timeMs = reader.peek("").getFirst().timeMs();
    assertEquals(
        List.of("set copy 1 pxat 7155760000000"),
        reader.start("AT " + timeMs + " copy MATCH COPY").lines().reversed().subList(0, 1));
    assertEquals(
        "[snapshot: set copy 1 pxat 4000000000000]",
        reader.start("SNAPSHOT MATCH COPY").drain("").toString());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyExpiryIsAnEvent(boolean inBackground) throws Exception {
    run(client, "DEBUG SET-ACTIVE-EXPIRE 0");
    runSoonExpiring(
        "SET k 1 PXAT T; SET renewed 1 PXAT T; PERSIST renewed; HSET h a 1 b 2; HPEXPIREAT h T"
            + " FIELDS 1 a; HSETEX all PXAT T FIELDS 1 a 1");
    reader.start("SNAPSHOT COPY");
    ChangeReader.replay(reader.drain(""), engram);
    assertEquals(4L, engram.ask("DBSIZE"));

    run(client, inBackground ? "PING" : "GET k; HGET h b; EXISTS all");
    run(client, "DEBUG SET-ACTIVE-EXPIRE 1");
    source.awaitReply("DBSIZE", ":2|"::equals);
    List<Event> events = reader.drain("");
    assertEquals(
        List.of("expiry: del all", "expiry: del k", "expiry: hdel h a"),
        events.stream().map(Event::toString).sorted().toList());
    ChangeReader.replay(events, engram);
    assertEquals(ChangeReader.dump(client), ChangeReader.dump(engram));
  }

  @Test
  void withoutTheOptionAPassedTimeInAPayloadIsPostponed() throws Exception {
    reader.start("NOW MATCH restored");
    String script =
        "redis.call('hsetex', 'h', 'px', 50, 'fields', 2, 'a', 1, 'b', 2)"
            + " redis.call('restore', 'restored', 0, redis.call('dump', 'h'))"
            + " redis.call('hpersist', 'restored', 'fields', 1, 'a')";
    send(client, List.of("EVAL", script, "0"));
    source.awaitReply("HLEN restored", ":1|"::equals);
    ChangeReader.replay(reader.drain(""), engram);
    assertEquals(ChangeReader.dump(client), ChangeReader.dump(engram));
    assertFalse(ChangeReader.dump(engram).isEmpty());
  }

  /** Runs the commands as a script, in which time stands still, and waits until T has passed. */
  private void runSoonExpiring(String commands) throws IOException {
    StringBuilder script = new StringBuilder("local t = redis.call('time') ");
    script.append("local T = t[1] * 1000 + math.floor(t[2] / 1000) + 50 ");
    for (String command : commands.split("; ", -1)) {
      script.append(("redis.call('" + command.replace(" ", "','") + "') ").replace("'T'", "T"));
    }
    Object timeMs = send(client, List.of("EVAL", script + "return T", "0"));
    String passed = "local t = redis.call('time') return t[1] * 1000 + t[2] / 1000 > " + timeMs;
    source.awaitReply("EVAL \"" + passed + "\" 0", ":1|"::equals);
  }

  private void restore(String from, String to, String ttl, String... options) throws IOException {
    String payload = new String((byte[]) requireNonNull(client.ask("DUMP", from)), ISO_8859_1);
    List<String> words = new ArrayList<>(List.of("RESTORE", to, ttl, payload));
    words.addAll(List.of(options));
    send(client, words);
  }

  private Map<String, String> postponedDump() throws IOException {
    Map<String, String> data = new TreeMap<>(ChangeReader.dump(client));
    data.replaceAll(
        (_, line) -> {
          String[] parts = line.split(" ", 2);
          return postponed(Long.parseLong(parts[0])) + " " + parts[1];
        });
    return data;
  }

  private static long postponed(long timeMs) {
    return timeMs < 0 ? timeMs : timeMs + CENTURY_MS;
  }

  private static List<Long> fieldTimes(RespClient server, String key) throws IOException {
    List<String> words = new ArrayList<>(List.of("HPEXPIRETIME", key, "FIELDS", "3"));
    words.addAll(FIELDS);
    return ((List<?>) requireNonNull(send(server, words))).stream().map(Long.class::cast).toList();
  }
}
