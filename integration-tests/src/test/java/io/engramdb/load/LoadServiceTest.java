package io.engramdb.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.it.harness.Command;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loads as the benchmark sends them, against a server that knows only ECHO. */
class LoadServiceTest {
  private static final int LINES_OF_A_REQUEST = 5;

  @TempDir Path directory;
  private final List<String> echoed = new CopyOnWriteArrayList<>();

  @Test
  void aRecordingIsSentInTurnAndAChangedReplyFails() throws IOException {
    try (DataOutputStream file = new DataOutputStream(Files.newOutputStream(file("recording")))) {
      for (String word : List.of("a", "bb")) {
        String command = "*2\r\n$4\r\nECHO\r\n$" + word.length() + "\r\n" + word + "\r\n";
        file.writeInt("$1\r\na\r\n".length());
        file.writeInt(command.length());
        file.writeBytes(command);
      }
    }
    try (ServerSocket server = echoServer(ServerSocketFactory.getDefault())) {
      JsonNode result = result(serve(job(server, "--recording", file("recording").toString())));
      assertEquals(List.of("a", "bb", "a", "bb", "a", "bb"), echoed);
      assertEquals(3, result.get("failures").asInt());
      assertEquals("a reply has 8 bytes instead of 7", result.get("first_failure").asText());
    }
  }

  @Test
  void aRefusedLoadDoesNotEndTheService() throws IOException {
    Files.write(file("recording"), new byte[] {0, 0, 0, 1, 0, 0, 0, 9});
    try (ServerSocket server = echoServer(ServerSocketFactory.getDefault())) {
      List<String> answers =
          serve(
              "--port\t0\n"
                  + ("--port\t" + server.getLocalPort() + "\t--recording\t" + file("recording"))
                  + "\n"
                  + job(server, "--request", "100 ECHO {seq}"));
      assertEquals("error: wrong or missing: --port", answers.get(0));
      assertTrue(answers.get(1).endsWith("entry 0 is damaged"), answers::toString);
      assertEquals(6, result(answers.subList(2, answers.size())).get("total").asInt());
    }
  }

  @Test
  void tlsCarriesValuesOfSeveralRecordsAndTrustsOnlyTheGivenCertificate() throws Exception {
    String script =
        """
        for name in own other; do
          openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=$name \
            -keyout $name.key -out $name.crt
        done
        openssl pkcs12 -export -in own.crt -inkey own.key -passout pass:test -out own.p12
        """;
    Command.run(Duration.ofMinutes(1), directory, Map.of(), List.of("bash", "-ec", script))
        .orFail();
    char[] password = "test".toCharArray();
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(KeyStore.getInstance(file("own.p12").toFile(), password), password);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    try (ServerSocket server = echoServer(context.getServerSocketFactory())) {
      String load = "--request\t100 ECHO {data}\t--data\t40000\t--tls";
      JsonNode result = result(serve(job(server, load, file("own.crt").toString())));
      assertEquals(6, result.get("total").asInt());
      assertEquals(40_000, echoed.getLast().length());
      String refusal = serve(job(server, load, file("other.crt").toString())).getFirst();
      assertTrue(refusal.startsWith("error: ") && refusal.contains("PKIX"), refusal);
    }
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  private static String job(ServerSocket server, String... arguments) {
    return "--port\t%s\t--connections\t1\t--pipeline\t3\t--requests\t6\t%s\nrun\n"
        .formatted(server.getLocalPort(), String.join("\t", arguments));
  }

  private static List<String> serve(String input) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    LoadService.serve(
        new BufferedReader(new StringReader(input)), new PrintStream(out, true, UTF_8));
    return out.toString(UTF_8).lines().toList();
  }

  private static JsonNode result(List<String> answers) throws IOException {
    assertEquals("connected", answers.getFirst());
    return new ObjectMapper().readTree(answers.get(1));
  }

  private ServerSocket echoServer(ServerSocketFactory factory) throws IOException {
    ServerSocket listener = factory.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread.ofVirtual()
        .start(
            () -> {
              while (!listener.isClosed()) {
                echo(listener);
              }
            });
    return listener;
  }

  private void echo(ServerSocket listener) {
    try (Socket socket = listener.accept();
        BufferedReader in =
            new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))) {
      int count = 0;
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (++count % LINES_OF_A_REQUEST == 0) {
          echoed.add(line);
          String reply = "$" + line.length() + "\r\n" + line + "\r\n";
          socket.getOutputStream().write(reply.getBytes(UTF_8));
        }
      }
    } catch (IOException e) {
      // The client or the listener is gone.
    }
  }
}
