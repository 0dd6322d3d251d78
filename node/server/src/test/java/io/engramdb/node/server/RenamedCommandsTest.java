package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.net.RespSocket;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands that clients call by other names are logged under their own. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("cluster")
class RenamedCommandsTest {

  @Test
  @Tag("long")
  void whatWasWrittenUnderANewNameIsThereAfterARestart(@TempDir Path directory) throws Exception {
    try (LoneNode node =
        new LoneNode(
            directory, "--rename-command", "SETNX", "badger", "--rename-command", "flushall", "")) {
      assertTrue(node.client.ask("SETNX a 1").startsWith("-ERR unknown command"));
      assertTrue(node.client.ask("FLUSHALL").startsWith("-ERR unknown command"));
      assertEquals("*1|$-1|", node.client.ask("COMMAND INFO flushall"));
      assertEquals(":1|", node.client.ask("Badger a 1"));
      assertEquals("+OK|", node.client.ask("MULTI"));
      assertEquals("+QUEUED|", node.client.ask("badger b 2"));
      assertEquals("*1|:1|", node.client.ask("EXEC"));
      assertEquals(":1|", node.client.ask("EVAL \"return redis.call('badger','c','3')\" 0"));
    }
    try (LoneNode node = new LoneNode(directory)) {
      assertEquals("*3|$1|1|$1|2|$1|3|", node.client.ask("MGET a b c"));
    }
  }

  @Test
  void passwordsAndRightsAreThoseOfTheCommandItself(@TempDir Path directory) throws Exception {
    try (LoneNode node =
        new LoneNode(
            directory, "--rename-command", "config", "tune", "--rename-command", "set", "store")) {
      assertEquals("+OK|", node.client.ask("TUNE SET slowlog-log-slower-than 0"));
      assertEquals("+OK|", node.client.ask("TUNE SET masterauth sesame"));
      assertFalse(node.client.ask("SLOWLOG GET").contains("sesame"));
      assertEquals("+OK|", node.client.ask("ACL SETUSER reader on nopass %R~* +@all"));
      assertEquals("+OK|", node.client.ask("AUTH reader any"));
      // As a BITFIELD this would only read.
      assertTrue(node.client.ask("STORE k GET EX 100").startsWith("-NOPERM"));
      String script = "EVAL \"return redis.call('store','k','GET','EX','100')\" 0";
      assertTrue(node.client.ask(script).startsWith("-ERR ACL failure in script: No permissions"));
    }
  }

  @Test
  void aValueInChunksReachesItsCommandMonitorsAndTheSlowLog(@TempDir Path directory)
      throws Exception {
    try (LoneNode node = new LoneNode(directory, "--rename-command", "set", "store");
        RespSocket monitor = new RespSocket(node.port)) {
      assertEquals("+OK|", node.client.ask("CONFIG SET slowlog-log-slower-than 0"));
      assertEquals("+OK|", monitor.ask("MONITOR"));
      String value = "v".repeat(300_000);
      node.client.send("*3\r\n$5\r\nSTORE\r\n$1\r\nk\r\n$300000\r\n" + value + "\r\n");
      assertEquals("+OK|", node.client.reply());

      assertTrue(monitor.reply().endsWith("\"set\" \"k\" \"" + value + "\"|"));
      assertTrue(node.client.ask("SLOWLOG GET").contains("vv... (299872 more bytes)"));
      assertTrue(node.client.ask("GET k").equals("$300000|" + value + "|"));
    }
  }

  @Test
  void aNameThatIsTakenOrUnknownIsRefused(@TempDir Path directory) {
    for (String wrong : new String[] {"get set", "gett x"}) {
      assertThrows(
          ConfigException.class, () -> new LoneNode(directory, "--rename-command", wrong).close());
    }
  }
}
