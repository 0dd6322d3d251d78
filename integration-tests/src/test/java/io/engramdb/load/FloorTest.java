package io.engramdb.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The leader of {@code bench/floor.c}, with the test as both followers. Needs a C compiler. */
@Tag("long")
@Timeout(60)
class FloorTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final String OK = "+OK\r\n";
  private static final int PATIENCE_MS = 30_000;
  private static final int SILENCE_MS = 200;

  @TempDir Path directory;

  @Test
  void aCommandIsAnsweredOnlyAfterAFollowerHasAcknowledgedIt() throws Exception {
    try (ServerSocket followers = new ServerSocket(0, 2, LOOPBACK)) {
      followers.setSoTimeout(PATIENCE_MS);
      int port = FreePorts.one();
      Process floor = start(port, followers.getLocalPort());
      try (Socket first = followers.accept();
          Socket second = followers.accept();
          Socket client = awaitListener(port)) {
        String small = "*1\r\n$4\r\nPING\r\n";
        String large = "*2\r\n$3\r\nGET\r\n$70000\r\n" + "*".repeat(70_000) + "\r\n";
        send(client, small + large.substring(0, 15));
        expectBatch(small, first, second);
        expectSilence(client);
        send(first, OK);
        expect(OK, client);

        send(client, large.substring(15));
        expectBatch(large, first, second);
        // This acknowledges only the earlier batch.
        send(second, OK);
        expectSilence(client);
        send(second, OK);
        expect(OK, client);

        send(client, "not RESP\r\n");
        assertEquals(-1, client.getInputStream().read());
      } finally {
        floor.destroyForcibly().waitFor();
      }
    }
  }

  private Process start(int port, int followerPort) throws IOException {
    String program = directory.resolve("floor").toString();
    String source = Settings.root().resolve("integration-tests/bench/floor.c").toString();
    Command.run(Duration.ofMinutes(1), "cc", "-Wall", "-Wextra", "-Werror", "-o", program, source)
        .orFail();
    String follower = Integer.toString(followerPort);
    return new ProcessBuilder(
            program, directory.toString(), Integer.toString(port), follower, follower)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  private static Socket awaitListener(int port) throws IOException {
    while (true) {
      try {
        return new Socket(LOOPBACK, port);
      } catch (ConnectException e) {
        Await.pause();
      }
    }
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(UTF_8));
  }

  private static void expectBatch(String commands, Socket... followers) throws IOException {
    for (Socket follower : followers) {
      expect("*1\r\n$" + commands.length() + "\r\n" + commands + "\r\n", follower);
    }
  }

  private static void expect(String text, Socket socket) throws IOException {
    socket.setSoTimeout(PATIENCE_MS);
    assertEquals(text, new String(socket.getInputStream().readNBytes(text.length()), UTF_8));
  }

  private static void expectSilence(Socket socket) throws IOException {
    socket.setSoTimeout(SILENCE_MS);
    assertThrows(SocketTimeoutException.class, () -> socket.getInputStream().read());
  }
}
