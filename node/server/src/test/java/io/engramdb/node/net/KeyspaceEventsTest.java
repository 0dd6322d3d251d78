package io.engramdb.node.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Events of keys, command by command. The expected ones stand in a file whose every event was told
 * by redis-server: {@code -Doracle=PORT -Drewrite} asks it again.
 */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
class KeyspaceEventsTest {

  private static final Path FILE = Path.of("src/test/resources/keyspace-events.txt");
  private static final String EVERYTHING = "KEAmn";

  private LocalServer local;

  @BeforeEach
  void start() throws Exception {
    local = new LocalServer();
  }

  @AfterEach
  void stop() throws Exception {
    local.close();
  }

  private void configure(String letters) throws Exception {
    local.onLoop(
        () -> {
          local.hub().configureEvents(letters);
          return null;
        });
  }

  /** A command and the events that are to follow it. */
  private record Row(String command, List<String> events) {}

  private static List<Row> rows() throws Exception {
    List<Row> rows = new ArrayList<>();
    for (String line : Files.readAllLines(FILE)) {
      if (line.startsWith("> ")) {
        rows.add(new Row(line.substring(2), new ArrayList<>()));
      } else if (!line.startsWith("#") && !line.isBlank()) {
        rows.getLast().events().add(line.strip());
      }
    }
    return rows;
  }

  @Test
  void eachCommandTellsWhatRedisTells() throws Exception {
    Integer oracle = Integer.getInteger("oracle");
    configure(EVERYTHING);
    int port = oracle == null ? local.port : oracle;
    try (RespSocket client = new RespSocket(port);
        RespSocket listener = new RespSocket(port)) {
      if (oracle != null) {
        client.ask("flushall");
        client.ask("config set notify-keyspace-events " + EVERYTHING);
      }
      listener.ask("hello 3");
      listener.ask("psubscribe __key*");
      List<Row> told = new ArrayList<>();
      for (Row row : rows()) {
        if (row.command().endsWith(" gt")) {
          // An equal TTL is greater only in a later millisecond.
          long sinceNanos = System.nanoTime();
          Eventually.holds("the clock moves", () -> System.nanoTime() - sinceNanos > 2_000_000);
        }
        String reply = client.ask(row.command());
        assertTrue(!reply.startsWith("-ERR unknown"), reply);
        told.add(new Row(row.command(), events(listener)));
      }
      if (System.getProperty("rewrite") != null) {
        rewrite(told);
      } else {
        assertEquals(text(rows()), text(told));
      }
    }
  }

  @Test
  void stringsOfRedis88TellWhatTheyTellThere() throws Exception {
    configure(EVERYTHING);
    try (RespSocket client = new RespSocket(local.port);
        RespSocket listener = new RespSocket(local.port)) {
      listener.ask("hello 3");
      listener.ask("psubscribe __key*");
      assertTold(
          client,
          listener,
          new Row("msetex 2 a 1 b 2", List.of("new a", "set a", "new b", "set b")),
          new Row("msetex 1 c 1 ex 100", List.of("new c", "expire c", "set c")),
          new Row("msetex 2 a 1 a 2 ex 100", List.of("expire a", "set a", "expire a", "set a")),
          new Row("msetex 2 a 1 d 2 nx", List.of()),
          new Row("set a 3 ifeq 2", List.of("set a")),
          new Row("set a 3 ifeq 2", List.of()),
          new Row("set n 3 ifeq 2", List.of()),
          new Row("delex a ifne 3", List.of()),
          new Row("delex a ifeq 3", List.of("del a")),
          new Row("delex a ifeq 3", List.of("keymiss a")),
          new Row("delex a", List.of()),
          new Row("digest a", List.of("keymiss a")),
          new Row("increx n ex 100", List.of("new n", "incrby n", "expire n")),
          new Row("increx n byfloat 1 persist", List.of("incrbyfloat n", "persist n")),
          new Row("increx n persist", List.of("incrby n")),
          new Row("increx n ubound 0", List.of()),
          new Row("increx n exat 1", List.of("del n")),
          new Row("increx n exat 1", List.of()));
    }
  }

  @Test
  void jsonChangesSendTheirEventsInEitherClass() throws Exception {
    try (RespSocket client = new RespSocket(local.port);
        RespSocket listener = new RespSocket(local.port)) {
      listener.ask("hello 3");
      listener.ask("psubscribe __key*");
      for (String letters : List.of("KEd", "KEg", "KEA")) {
        configure(letters);
        assertTold(
            client,
            listener,
            new Row("json.mset a $ [1] b $ 2", List.of("json.mset a", "json.mset b")),
            new Row("json.set a $ 1 nx", List.of()),
            new Row("json.arrpop a", List.of("json.arrpop a")),
            new Row("json.arrpop a", List.of()),
            new Row("json.forget a", List.of("json.del a")));
      }
      configure("KE$");
      assertTold(client, listener, new Row("json.set a $ 1", List.of()));
    }
  }

  @Test
  void overwritesAndArraysTellWhatRedis88Tells() throws Exception {
    configure("KEAoc");
    try (RespSocket client = new RespSocket(local.port);
        RespSocket listener = new RespSocket(local.port)) {
      listener.ask("hello 3");
      listener.ask("psubscribe __key*");
      String over = "overwritten a";
      String type = "type_changed a";
      assertTold(
          client,
          listener,
          new Row("mset a 1 a 2", List.of("set a", over, "set a")),
          new Row("set a 2 ex 100", List.of(over, "set a", "expire a")),
          new Row("getset a 3", List.of(over, "set a")),
          new Row("incrbyfloat a 1", List.of("incrbyfloat a")),
          new Row("sadd s x", List.of("sadd s")),
          new Row("sunionstore a s", List.of(over, type, "sunionstore a")),
          new Row("copy s a replace", List.of("copy_to a", over)),
          new Row("arset r 0 x", List.of("arset r")),
          new Row("rename r a", List.of("rename_from r", "rename_to a", over, type)),
          new Row("ardel a 1", List.of()),
          new Row("ardel a 0", List.of("ardel a", "del a")),
          new Row("sinterstore s none", List.of("del s")));
    }
  }

  @Test
  void eventsNameTheFieldsThatHaveChanged() throws Exception {
    try (RespSocket client = new RespSocket(local.port);
        RespSocket listener = new RespSocket(local.port)) {
      listener.ask("hello 3");
      listener.ask("psubscribe __*");
      configure("STIVh");
      client.ask("hset h f 1 g,h 2");
      assertEquals("__subkeyspace@0__:h hset|1:f,3:g,h", message(listener));
      assertEquals("__subkeyevent@0__:hset 1:h|1:f,3:g,h", message(listener));
      assertEquals("__subkeyspaceitem@0__:h\nf hset", message(listener));
      assertEquals("__subkeyspaceitem@0__:h\ng,h hset", message(listener));
      assertEquals("__subkeyspaceevent@0__:hset|h 1:f,3:g,h", message(listener));
      configure("Sh");
      for (Row row :
          List.of(
              new Row("hdel h f f none", List.of("hdel|1:f")),
              new Row("hsetnx h a 1", List.of("hset|1:a")),
              new Row("hincrbyfloat h b 1", List.of("hincrbyfloat|1:b")),
              new Row("hsetex h ex 100 fields 1 c 1", List.of("hset|1:c", "hexpire|1:c")),
              new Row("hexpire h 100 nx fields 2 a c", List.of("hexpire|1:a")),
              new Row("hpersist h fields 2 a b", List.of("hpersist|1:a")),
              new Row("hgetex h persist fields 2 b c", List.of("hpersist|1:c")),
              new Row("hgetdel h fields 3 none c g,h", List.of("hdel|1:c,3:g,h")),
              new Row("hpexpire h 1 fields 1 a", List.of("hexpire|1:a", "hexpired|1:a")),
              new Row("hpexpire h 1 fields 1 b", List.of("hexpire|1:b", "hexpired|1:b")))) {
        client.ask(row.command());
        for (String event : row.events()) {
          assertEquals("__subkeyspace@0__:h " + event, message(listener), row.command());
        }
      }
    }
  }

  /** The channel and the payload of the next message. */
  private static String message(RespSocket listener) throws Exception {
    String[] strings = listener.reply().split("\\|\\$\\d+\\|", -1);
    return strings[3] + " " + strings[4].substring(0, strings[4].length() - 1);
  }

  private static void assertTold(RespSocket client, RespSocket listener, Row... wanted)
      throws Exception {
    List<Row> told = new ArrayList<>();
    for (Row row : wanted) {
      client.ask(row.command());
      told.add(new Row(row.command(), events(listener)));
    }
    assertEquals(text(List.of(wanted)), text(told));
  }

  @Test
  void fieldsThatExpireTellOfIt() throws Exception {
    configure(EVERYTHING);
    try (RespSocket client = new RespSocket(local.port);
        RespSocket listener = new RespSocket(local.port)) {
      listener.ask("hello 3");
      listener.ask("psubscribe __key*");
      assertTold(
          client,
          listener,
          new Row("hsetex h fields 2 a 1 b 2", List.of("new h", "hset h")),
          new Row("hexpire h 100 fields 2 a n", List.of("hexpire h")),
          new Row("hexpire h 100 nx fields 1 a", List.of()),
          new Row("hpersist h fields 2 a b", List.of("hpersist h")),
          new Row("hpersist h fields 1 a", List.of()),
          new Row("hgetex h ex 100 fields 1 a", List.of("hexpire h")),
          new Row("hgetex h persist fields 1 a", List.of("hpersist h")),
          new Row("hsetex h keepttl fields 1 a 3", List.of("hset h")),
          new Row("hexpire h 0 fields 1 a", List.of("hdel h")),
          new Row("hgetdel h fields 1 b", List.of("hdel h", "del h")));
      client.ask("hsetex h px 1 fields 1 a 1");
      List<String> last = new ArrayList<>();
      while (!last.contains("h del")) {
        // Each event comes twice, by key and by name.
        String[] words = listener.reply().split("\\|", -1);
        if (words[6].startsWith("__keyspace")) {
          last.add("h " + words[8]);
        }
      }
      assertEquals(List.of("h new", "h hset", "h hexpire", "h hexpired", "h del"), last);
    }
  }

  /** What has come; of the two messages of each event the one by its key, after a comparison. */
  private static List<String> events(RespSocket listener) throws Exception {
    listener.send("ping\r\n");
    List<String> events = new ArrayList<>();
    List<String> again = new ArrayList<>();
    for (String next = listener.reply(); !next.equals("+PONG|"); next = listener.reply()) {
      String[] words = next.split("\\|", -1);
      String channel = words[6];
      String tail = channel.substring(channel.indexOf(':') + 1);
      String database = channel.substring(channel.indexOf('@') + 1, channel.indexOf("__:"));
      String where = database.equals("0") ? "" : "[" + database + "] ";
      if (channel.startsWith("__keyspace")) {
        events.add(where + words[8] + " " + tail);
      } else {
        again.add(where + tail + " " + words[8]);
      }
    }
    assertEquals(events, again);
    return events;
  }

  private static String text(List<Row> rows) {
    StringBuilder text = new StringBuilder();
    for (Row row : rows) {
      text.append("> ").append(row.command()).append('\n');
      row.events().forEach(event -> text.append("  ").append(event).append('\n'));
    }
    return text.toString();
  }

  private static void rewrite(List<Row> told) throws Exception {
    Files.writeString(
        FILE,
        "# Commands and the events that redis-server 7.0 tells of: by hand, then at random.\n"
            + text(told));
  }

  @Test
  void onlyTheClassesThatAreAskedForAreTold() throws Exception {
    try (RespSocket client = local.connect();
        RespSocket listener = local.connect()) {
      listener.ask("hello 3");
      listener.ask("psubscribe __key*");
      client.ask("set k v");
      assertEquals("+PONG|", listener.ask("ping"), "nothing is told by default");
      configure("El");
      client.ask("set k v");
      client.ask("rpush l a");
      assertEquals(">4|$8|pmessage|$6|__key*|$20|__keyevent@0__:rpush|$1|l|", listener.reply());
      assertEquals("+PONG|", listener.ask("ping"));
      configure("A");
      client.ask("rpush l a");
      assertEquals("+PONG|", listener.ask("ping"), "neither K nor E");
      configure("Kg$");
      client.ask("multi");
      client.ask("set k v ex 100");
      client.ask("del k");
      client.ask("exec");
      String head = ">4|$8|pmessage|$6|__key*|$16|__keyspace@0__:k|";
      assertEquals(head + "$3|set|", listener.reply());
      assertEquals(head + "$6|expire|", listener.reply());
      assertEquals(head + "$3|del|", listener.reply());
    }
  }

  @Test
  void anEventLeavesWithItsRecord() throws Exception {
    configure("KEA");
    try (RespSocket client = local.connect();
        RespSocket listener = local.connect()) {
      listener.ask("subscribe __keyevent@0__:set");
      local.onLoop(
          () -> {
            local.log.stop(true);
            return null;
          });
      client.send("set k v\r\n");
      local.roundTrip();
      assertEquals(0, listener.in().available(), "an event of a write that is not committed");
      local.onLoop(
          () -> {
            local.log.stop(false);
            return null;
          });
      assertEquals("*3|$7|message|$18|__keyevent@0__:set|$1|k|", listener.reply());
      assertEquals("+OK|", client.reply());
    }
  }

  @Test
  void keysThatNobodyAsksForExpireToo() throws Exception {
    configure("Ex");
    try (RespSocket client = local.connect();
        RespSocket listener = local.connect()) {
      listener.ask("subscribe __keyevent@0__:expired");
      client.ask("set k v px 1");
      assertEquals("*3|$7|message|$22|__keyevent@0__:expired|$1|k|", listener.reply());
    }
  }
}
