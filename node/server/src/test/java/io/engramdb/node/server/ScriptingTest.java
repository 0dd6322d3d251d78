package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Scripts on a lone node with a real log, snapshots and connections. */
@Timeout(120)
@SharedFixture
@Tag("cluster")
class ScriptingTest {

  private static final String EXCEED_MEMORY = "local s = ('x'):rep(2^40)";

  @TempDir private static Path directory;
  private static LoneNode node;

  @BeforeAll
  static void start() throws Exception {
    node = new LoneNode(directory);
  }

  @AfterAll
  static void stop() throws IOException {
    node.close();
  }

  @Test
  void theLibraryIsMappedFromTheInstallation() throws IOException {
    Path maps = Path.of("/proc/self/maps");
    assumeTrue(Files.exists(maps), "only Linux lists the mappings of a process");
    assertTrue(Files.readString(maps).contains("/target/lib/native/libluajit"));
  }

  @Test
  void aStoppedScriptLeavesNeitherWritesNorMessages() throws IOException {
    assertEquals("+OK|", ask("SET saved 1"));
    assertEquals("+OK|", ask("SAVE"));
    try (RespSocket subscriber = new RespSocket(node.port)) {
      subscriber.ask("SUBSCRIBE news");
      String script = "redis.call('flushall') redis.call('publish', 'news', 'half') ";
      node.client.send(
          "SET logged 2\r\nEVAL \"" + script + EXCEED_MEMORY + "\" 0\r\nMGET saved logged\r\n");

      assertEquals("+OK|", node.client.reply());
      assertContains("-OOM Script killed", node.client.reply());
      assertEquals("*2|$1|1|$1|2|", node.client.reply());
      assertEquals(":1|", ask("PUBLISH news whole"));
      assertContains("whole", subscriber.reply());
    }
  }

  @Test
  void aStoppedScriptDiscardsItsTransaction() throws IOException {
    ask("SET kept 1");
    ask("MULTI");
    ask("INCR kept");
    ask("SCRIPT LOAD \"return 1\"");
    ask("SELECT 1");
    eval("redis.call('set', 'half', 1) " + EXCEED_MEMORY);

    assertContains("-EXECABORT", ask("EXEC"));
    assertEquals("*1|:0|", ask("SCRIPT EXISTS e0e1f9fabfc9d4800c877a703b823ac0578ff8db"));
    assertEquals("*2|$1|1|$-1|", ask("MGET kept half"));
  }

  @Test
  void aLibraryWrittenForValkeyRunsAfterARestore() throws IOException {
    String body = "server.register_function('hello', function() return server.call('ping') end)";
    assertEquals("$4|shop|", ask("FUNCTION LOAD \"#!lua name=shop\\n" + body + "\""));
    String payload = ask("FUNCTION DUMP").replaceFirst("\\|", "\r\n");
    ask("FUNCTION FLUSH");
    node.client.send(
        "*3\r\n$8\r\nFUNCTION\r\n$7\r\nRESTORE\r\n"
            + payload.substring(0, payload.length() - 1)
            + "\r\n");

    assertEquals("+OK|", node.client.reply());
    assertEquals("+PONG|", ask("FCALL hello 0"));
  }

  /** With a hash of only some bytes this is quadratic, and runs into the time limit. */
  @Test
  void manySimilarStringsAreRead() throws IOException {
    String script =
        "for i = 100001, 200000 do"
            + " redis.call('rpush', 'alike', 'id=' .. i .. ('x'):rep(241)) end"
            + " return #redis.call('lrange', 'alike', 0, -1)";
    assertEquals(":100000|", eval(script));
    ask("DEL alike");
  }

  @Test
  void timeStandsStillWithinAScript() throws IOException {
    String now = "table.concat(redis.call('time'), '.')";
    assertEquals(":1|", eval("local t = " + now + " for i = 1, 1e6 do end return t == " + now));
    assertNotEquals(eval("return " + now), eval("return " + now));
  }

  @Test
  void theDeepestNestingFitsOnTheShardThreadsStack() throws IOException {
    String json = "local c = cjson.new() c.decode_max_depth(1e9) c.encode_max_depth(1e9) ";
    // Repeated, because compiled frames are larger than interpreted ones.
    for (int i = 0; i < 10; i++) {
      assertContains("too many nested", eval(json + "c.decode(('['):rep(1e5))"));
      assertContains("excessive nesting", eval(json + "local t = {} t[1] = t c.encode(t)"));
      assertContains("Bad data format", eval("cmsgpack.unpack(string.char(145):rep(1e5))"));
    }
  }

  private static void assertContains(String expected, String reply) {
    assertTrue(reply.contains(expected), reply);
  }

  private static String eval(String script) throws IOException {
    return ask("EVAL \"" + script + "\" 0");
  }

  private static String ask(String request) throws IOException {
    return node.client.ask(request);
  }
}
