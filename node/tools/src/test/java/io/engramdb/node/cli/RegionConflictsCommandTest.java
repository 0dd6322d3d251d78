package io.engramdb.node.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.node.base.Bytes;
import io.engramdb.node.regions.LostWrites;
import io.engramdb.node.regions.LostWrites.Conflict;
import io.engramdb.node.regions.LostWrites.Write;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** What {@code engram region conflicts} prints. */
@NullMarked
class RegionConflictsCommandTest {
  private static final Write LOST = new Write("eu", 1_700_000_000_000L, "HSET");
  private static final Write WINNER = new Write("us", 1_700_000_000_250L, "DEL");
  private static final Bytes BINARY = Bytes.wrap(new byte[] {0x1b, '[', '\n', (byte) 0xff});

  private static final LostWrites FOUND =
      new LostWrites(
          List.of("eu", "us"),
          List.of("ap"),
          9,
          List.of(
              new Conflict(0, Bytes.utf8("q:1"), 3, LOST, WINNER, 2),
              new Conflict(3, BINARY, 300, LOST, new Write(null, 0, null), 1)),
          List.of("us: slots 0-9 are missing"));

  @Test
  void textEscapesKeysAndEndsWithTheVerdict() {
    assertEquals(
        List.of(
            "LOST IN AT WINNER IN AT WRITES DB KEY",
            "HSET eu 2023-11-14T22:13:20.000Z DEL us 2023-11-14T22:13:20.250Z 2 0 q:1",
            "HSET eu 2023-11-14T22:13:20.000Z - - - 1 3 \"\\x1b[\\n\\xff\" ... (300 bytes)",
            "INCOMPLETE: 9 lost writes recorded in eu, us; 3 listed; not queried: ap;"
                + " us: slots 0-9 are missing"),
        ConflictText.render(FOUND).replaceAll(" +", " ").lines().toList());
  }

  @Test
  void jsonKeepsItsFields() throws IOException {
    ObjectMapper json = new ObjectMapper();
    String expected =
        """
        {"state": "incomplete", "regions": ["eu", "us"], "notQueried": ["ap"], "lostWrites": 9,
         "conflicts": [
          {"database": 0, "key": "q:1", "keyLength": 3, "writes": 2,
           "lost": {"region": "eu", "time": "2023-11-14T22:13:20.000Z", "command": "HSET"},
           "winner": {"region": "us", "time": "2023-11-14T22:13:20.250Z", "command": "DEL"}},
          {"database": 3, "key": {"base64": "G1sK/w=="}, "keyLength": 300, "writes": 1,
           "lost": {"region": "eu", "time": "2023-11-14T22:13:20.000Z", "command": "HSET"},
           "winner": {"region": null, "time": null, "command": null}}],
         "problems": ["us: slots 0-9 are missing"]}
        """;
    assertEquals(
        json.readTree(expected),
        json.readTree(json.writeValueAsString(ConflictText.document(FOUND))));
  }

  @Test
  void aRegionOfTheLastReleaseIsNamed() throws IOException {
    try (ServerSocket old = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual().start(() -> refuse(old));
      CommandRun run =
          CommandRun.of("region", "conflicts", "--cluster", "eu=127.0.0.1:" + old.getLocalPort());
      assertEquals(ExitCode.INCOMPLETE, run.code(), run::toString);
      assertTrue(run.err().contains("release 0.3, which does not record conflicts"), run::toString);
    }
  }

  private static void refuse(ServerSocket server) {
    try (Socket client = server.accept()) {
      String reply = "-ERR unknown subcommand 'CONFLICTS'. Try REGIONS HELP.\r\n";
      client.getOutputStream().write(reply.getBytes(ISO_8859_1));
      client.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (IOException closed) {
      // The test has ended.
    }
  }
}
