package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbWriter;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Imports from a source with modules. The source is scripted, as the tests have no such server. */
@NullMarked
@Tag("long")
@Timeout(180)
class ModuleImportTest {
  private static final ModuleData GRAPH =
      new ModuleData("graphdata", 4, List.of(new ModuleData.Int64(1)));

  @TempDir Path directory;

  private LoneNode node() throws Exception {
    LoneNode node = new LoneNode(directory.resolve("node"), "--cluster-enabled", "no");
    node.awaitReply("MODULE LIST", reply -> reply.contains("|bf|"));
    return node;
  }

  private ImportProcess begin(Source from, LoneNode to, String... more) throws IOException {
    Stream<String> words =
        Stream.of(
            "redis://127.0.0.1:" + from.port(), "--to", "127.0.0.1:" + to.port, "--into-existing");
    return ImportProcess.start(
        directory, Stream.concat(words, Stream.of(more)).toArray(String[]::new));
  }

  private String failure(Source from, LoneNode to, String... more) throws Exception {
    try (from;
        ImportProcess work = begin(from, to, more)) {
      String line = work.failed();
      assertFalse(line.contains("damaged"), line);
      return line;
    }
  }

  private static void assertHas(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), text);
    }
  }

  @Test
  void refusalsNameTheModuleAndTheKey() throws Exception {
    try (LoneNode node = node()) {
      assertHas(failure(new Source(true), node), "graphdata", "\"graph\"", "--skip-modules");
      assertHas(
          failure(new Source(false, "GRAPH.QUERY c x"), node), "GRAPH.QUERY c", "--skip-modules");
      // Skipping this would lose a key of a supported module.
      assertHas(failure(new Source(false, "BF.LOAD b x"), node, "--skip-modules"), "BF.LOAD b");
      try (Source source = new Source(true)) {
        assertEquals("+OK|", node.client.ask("REPLICAOF 127.0.0.1 " + source.port()));
        node.awaitReply(
            "INFO replication", text -> text.contains("graphdata") && text.contains("\"graph\""));
      }
    }
  }

  @Test
  void onlyUnsupportedModulesAreLeftOut() throws Exception {
    String[] stream = {
      "GRAPH.QUERY graph x",
      "EXHSET hash f x",
      "MULTI",
      "GRAPH.DELETE other",
      "BF.RESERVE b 0.000001 1 NONSCALING",
      "EXEC",
      "BF.MADD b x y",
      "BF.ADD b z",
      "SET renamed 1",
      "RENAME graph renamed",
      "SET restored 1",
      "RESTORE restored 0 PAYLOAD REPLACE",
      "SET copied 1",
      "COPY restored copied REPLACE",
      "RENAME plain moved",
      "RENAME moved moved",
      "SET end 1"
    };
    try (LoneNode node = node();
        Source source = new Source(true, stream);
        ImportProcess work = begin(source, node, "--skip-modules")) {
      work.awaitLine("following the source");
      node.awaitReply("EXISTS end", ":1|"::equals);
      work.tellToEnd();
      assertHas(work.done(), "1 keys of modules left out", "4 commands of modules left out");
      assertEquals("*2|:1|:0|", node.client.ask("BF.MEXISTS b x y"));
      assertEquals("$1|v|", node.client.ask("GET moved"));
      assertEquals(":3|", node.client.ask("DBSIZE"));
    }
  }

  @Test
  void jsonWritesHaveTheEffectThatTheyHadOnTheSource() throws Exception {
    String[] stream = {
      "JSON.SET a $ 1 FPHA FP16",
      "PEXPIREAT a 4000000000000",
      "JSON.SET a . 2 XX",
      "JSON.SET b $ [1]",
      "JSON.DEL b $[0]",
      "JSON.SET b $ [3] NX",
      "JSON.SET c $ {}",
      "JSON.SET emptied $ [1]",
      "JSON.DEL emptied $[0]",
      "MULTI",
      "JSON.MSET c $.no.parent 0 b $[0] 4",
      "EXEC",
      "SET end 1"
    };
    for (String module : List.of("ReJSON", "json")) {
      try (LoneNode node = node();
          Source source = new Source(false, stream)) {
        source.module = module;
        node.client.ask("FLUSHALL");
        try (ImportProcess work = begin(source, node)) {
          work.awaitLine("following the source");
          checkDocuments(node, module);
        }
        node.client.ask("FLUSHALL");
        assertEquals("+OK|", node.client.ask("REPLICAOF 127.0.0.1 " + source.port()));
        checkDocuments(node, module);
        assertEquals("+OK|", node.client.ask("REPLICAOF NO ONE"));
      }
    }
    try (LoneNode node = node()) {
      for (String write :
          List.of(
              "JSON.NUMPOWBY a $ 2",
              "JSON.SET a $ 1 FORMAT STRING",
              "JSON.SET a $ [0.1] FPHA FP16")) {
        String name = write.substring(0, write.indexOf(" $"));
        assertHas(failure(new Source(false, write), node, "--skip-modules"), name, "incomplete");
      }
    }
  }

  @Test
  void indexDefinitionsFollowTheSource() throws Exception {
    String[] stream = {
      "FT._CREATEIFNX shapes TEMPORARY 9 SCHEMA s TAG",
      "FT._ALTERIFNX shapes SCHEMA ADD t TAG",
      "FT._ALIASADDIFNX s shapes",
      "FT.SYNUPDATE i group cat feline",
      "_FT.CREATE old SCHEMA t TAG",
      "MULTI",
      "DEL d:9",
      "FT._DROPINDEXIFX old _FORCEKEEPDOCS",
      "EXEC",
      "FT.CREATE j PREFIX 1 d: SCHEMA u TAG",
      "FT.ALTER j SCHEMA ADD t TEXT",
      "FT.ALIASADD b j",
      "FT.ALIASDEL none",
      "FT.DICTADD words cat dog",
      "_FT.DICTDEL words cat",
      "FT.SUGADD names Ann 1",
      "_FT.SUGADD names Anna 9",
      "SELECT 1",
      "FT.DROPINDEX j",
      "SELECT 0",
      "SET end 1"
    };
    try (LoneNode node = node();
        Source source = new Source(SearchTransfersTest.rediSearchFile(), stream)) {
      try (ImportProcess work = begin(source, node)) {
        work.awaitLine(
            "warning: skipped FT.CREATE of the index shapes: TEMPORARY is not supported");
        checkIndexes(node.client);
        work.tellToEnd();
        assertHas(work.done(), "1 index definitions", "2 warnings");
      }
    }
    try (TestCluster cluster = new TestCluster(directory.resolve("cluster"), 1);
        Source source = new Source(SearchTransfersTest.rediSearchFile(), stream)) {
      cluster.start(0, List.of(0), "cluster-enabled no");
      cluster.await(0, "FT._LIST", "*0|");
      RespSocket client = cluster.direct(0);
      check(client, "FT.CREATE own SCHEMA t TAG; REPLICAOF 127.0.0.1 " + source.port(), "+OK|+OK|");
      checkIndexes(client);
      check(client, "REPLICAOF NO ONE; FT.DROPINDEX b; FT._LIST", "+OK|+OK|*1|+i|");
    }
  }

  private static void checkIndexes(RespSocket client) throws Exception {
    Eventually.holds("the stream has ended", () -> client.ask("EXISTS end").equals(":1|"));
    check(client, "FT._LIST; FT._ALIASLIST", "*2|+i|+j|*2|*2|$1|a|$1|i|*2|$1|b|$1|j|");
    check(client, "FT.SEARCH b war NOCONTENT", "*2|:1|$3|d:1|");
    check(client, "FT.SYNDUMP i", "*4|$3|cat|*1|$5|group|$6|feline|*1|$5|group|");
    check(client, "FT.DICTDUMP words; FT.SUGGET names a", "*1|$3|dog|*2|$4|Anna|$3|Ann|");
  }

  private static void checkDocuments(LoneNode node, String module) throws IOException {
    node.awaitReply("EXISTS end", ":1|"::equals);
    assertEquals("*3|" + Documents.bulks("2", "[4]", "{}"), node.client.ask("JSON.MGET a b c ."));
    assertEquals(module.equals("json") ? ":1|" : ":0|", node.client.ask("EXISTS emptied"));
    assertEquals(module.equals("json") ? ":-1|" : ":4000000000|", node.client.ask("EXPIRETIME a"));
  }

  /** Answers a full sync with a fixed snapshot and stream. */
  private static final class Source implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final StringBuilder sync = new StringBuilder();
    volatile String module = "bf";

    Source(boolean withGraph, String... stream) throws IOException {
      this(snapshot(withGraph), stream);
    }

    private static byte[] snapshot(boolean withGraph) throws IOException {
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      RdbWriter writer = new RdbWriter(file, 11, true);
      writer.header(writer.version());
      writer.string(key("plain"), new byte[] {'v'});
      if (withGraph) {
        writer.module(key("graph"), GRAPH);
      }
      writer.end();
      return file.toByteArray();
    }

    Source(byte[] file, String... stream) throws IOException {
      sync.append("+FULLRESYNC ").append("a".repeat(40)).append(" 0\r\n$").append(file.length);
      sync.append("\r\n").append(new String(file, ISO_8859_1));
      byte[] payload = DumpPayload.encode(11, false, to -> to.module(key(""), GRAPH));
      for (String command : stream) {
        String[] words = command.split(" ", -1);
        sync.append('*').append(words.length).append("\r\n");
        for (String word : words) {
          String text = word.equals("PAYLOAD") ? new String(payload, ISO_8859_1) : word;
          sync.append('$').append(text.length()).append("\r\n").append(text).append("\r\n");
        }
      }
      Thread.ofVirtual().start(this::accept);
    }

    private static RdbKey key(String name) {
      return new RdbKey(0, name.getBytes(ISO_8859_1), RdbKey.NO_EXPIRY);
    }

    int port() {
      return server.getLocalPort();
    }

    private void accept() {
      try {
        while (true) {
          Socket socket = server.accept();
          Thread.ofVirtual().start(() -> serve(socket));
        }
      } catch (IOException closed) {
        // The test has ended.
      }
    }

    private void serve(Socket socket) {
      try (socket) {
        BufferedReader in =
            new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
          if (line.startsWith("*")) {
            List<String> words = new ArrayList<>();
            for (int left = Integer.parseInt(line.substring(1)); left > 0; left--) {
              in.readLine();
              words.add(String.valueOf(in.readLine()).toUpperCase(Locale.ROOT));
            }
            socket.getOutputStream().write(answer(words).getBytes(ISO_8859_1));
          }
        }
      } catch (IOException closed) {
        // The importer has ended.
      }
    }

    private String answer(List<String> words) {
      return switch (words.getFirst()) {
        case "PING" -> "+PONG\r\n";
        case "HELLO" ->
            "*2\r\n+modules\r\n*1\r\n*4\r\n+ver\r\n:80800\r\n+name\r\n+" + module + "\r\n";
        case "PSYNC" -> sync.toString();
        case "REPLCONF" -> words.get(1).equals("ACK") ? "" : "+OK\r\n";
        case "COMMAND" -> "*1\r\n*3\r\n$6\r\nexhset\r\n:-5\r\n*2\r\n+write\r\n+module\r\n";
        default -> "-ERR unknown command\r\n";
      };
    }

    @Override
    public void close() throws IOException {
      server.close();
    }
  }
}
