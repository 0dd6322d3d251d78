package io.engramdb.node.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.resp.RespLimits;
import io.engramdb.node.security.UserRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Input that follows a waiting request, on every transport of this machine, plain and with TLS. */
@NullMarked
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReadAheadTest {

  record Wire(TransportChoice transport, boolean tls) {}

  private static final String VALUE = "v".repeat(1000);
  private static final String ECHO = "*2\r\n$4\r\nECHO\r\n$1000\r\n" + VALUE + "\r\n";
  private static final String ECHOED = "$1000|" + VALUE + "|";
  private static final Wire USUAL = new Wire(TransportChoice.best(), false);
  private static final ConnectionLimits ONE_MEGABYTE =
      new ConnectionLimits(10, 0, 300, 1 << 20, new RespLimits(1 << 20, 1 << 20));

  @TempDir private static Path directory;
  private static TlsContexts serverTls;
  private static SSLContext clientTls;

  static Stream<Wire> wires() {
    return Arrays.stream(TransportChoice.values())
        .filter(TransportChoice::isAvailable)
        .flatMap(transport -> Stream.of(new Wire(transport, false), new Wire(transport, true)));
  }

  @BeforeAll
  static void createCertificates() throws Exception {
    TestCertificates certificates = new TestCertificates();
    TestCertificates.Identity identity = certificates.issue("server");
    Path certificate = directory.resolve("server.crt");
    Path key = directory.resolve("server.key");
    TestCertificates.write(certificate, identity.certificate());
    TestCertificates.write(key, identity.key());
    serverTls =
        new TlsContexts(
            new TlsSettings(
                certificate,
                key,
                null,
                null,
                TlsSettings.ClientCertificate.NO,
                List.of(),
                List.of()));
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry("ca", certificates.authority.certificate());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    clientTls = SSLContext.getInstance("TLS");
    clientTls.init(null, trust.getTrustManagers(), null);
  }

  @AfterAll
  static void closeTls() {
    serverTls.close();
  }

  private static LocalServer serve(Wire wire, ConnectionLimits limits) throws Exception {
    return new LocalServer(
        wire.transport(), UserRegistry.open(), limits, wire.tls() ? serverTls : null);
  }

  private static RespSocket connect(Wire wire, LocalServer local) throws IOException {
    return wire.tls()
        ? new RespSocket(
            clientTls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), local.port))
        : local.connect();
  }

  private static void sendEchoes(RespSocket client, int count) throws IOException {
    for (int sent = 0; sent < count; sent += 100) {
      client.send(ECHO.repeat(100));
    }
  }

  @ParameterizedTest
  @MethodSource("wires")
  void aClosedWorkerTakesNoJob(Wire wire) throws Exception {
    try (LocalServer local = serve(wire, ConnectionLimits.DEFAULT);
        RespSocket producer = connect(wire, local)) {
      for (String further : List.of("", "PING\r\n", "QUIT\r\n", ECHO.repeat(1000))) {
        try (RespSocket worker = connect(wire, local)) {
          worker.send("BRPOP jobs 0\r\n");
          Eventually.holds("blocked", () -> producer.ask("CLIENT LIST").contains("flags=b"));
          worker.send(further);
        }
        Eventually.holds("gone", () -> !producer.ask("CLIENT LIST").contains("cmd=brpop"));
        producer.ask("LPUSH jobs job");
        assertEquals("$3|job|", producer.ask("RPOP jobs"));
      }
      Eventually.holds(
          "memory is released",
          () -> local.onLoop(() -> local.budget.usedBytes(MemoryBudget.Use.REQUESTS)) == 0);
    }
  }

  @ParameterizedTest
  @MethodSource("wires")
  @Tag("long")
  void aPipelineWrittenBeforeReadingCompletes(Wire wire) throws Exception {
    try (LocalServer local = serve(wire, ConnectionLimits.DEFAULT);
        RespSocket client = connect(wire, local)) {
      sendEchoes(client, 25_000);
      client.send("BLPOP jobs 0\r\nPING\r\n");
      client.halfClose();
      for (int i = 0; i < 25_000; i++) {
        assertEquals(ECHOED, client.reply());
      }
      assertEquals("", client.rest());
    }
  }

  @ParameterizedTest
  @MethodSource("wires")
  void aHalfClosedClientGetsALargeReplyThatWaitedForACommit(Wire wire) throws Exception {
    try (LocalServer local = serve(wire, ConnectionLimits.DEFAULT);
        RespSocket client = connect(wire, local);
        RespSocket other = connect(wire, local)) {
      local.onLoop(Executors.callable(() -> local.log.stop(true)));
      client.send("SETRANGE large 7999999 x\r\nGET large\r\n");
      client.halfClose();
      Eventually.holds("executed", () -> other.ask("CLIENT LIST").contains("cmd=get"));
      other.ask("PING");
      local.onLoop(Executors.callable(() -> local.log.stop(false)));
      assertEquals(":8000000|", client.reply());
      assertEquals(8_000_012, client.rest().length());
    }
  }

  @Test
  void aClientWithoutLoginCannotPileUpReplies() throws Exception {
    try (LocalServer local = new LocalServer();
        RespSocket admin = local.connect()) {
      assertEquals("+OK|", admin.ask("ACL SETUSER default >secret"));
      try (RespSocket client = local.connect()) {
        String requests = "GET key\r\n".repeat(6_000_000);
        assertThrows(IOException.class, () -> client.send(requests));
      }
      assertEquals(1, local.onLoop(() -> local.metrics.outputLimitDisconnections));
    }
  }

  @Test
  @Tag("long")
  void aPipelineBeyondTheBoundEndsWithAnError() throws Exception {
    try (LocalServer local = serve(USUAL, ONE_MEGABYTE);
        RespSocket client = local.connect()) {
      sendEchoes(client, 80_000);
      String reply = client.reply();
      while (reply.equals(ECHOED)) {
        reply = client.reply();
      }
      assertTrue(reply.startsWith("-OOM pending requests"), reply);
      assertEquals("", client.rest());
    }
  }

  @Test
  void aBlockedClientBeyondTheBoundEndsWithAnError() throws Exception {
    try (LocalServer local = serve(USUAL, ONE_MEGABYTE);
        RespSocket client = local.connect()) {
      client.send("BLPOP jobs 0\r\n" + ECHO.repeat(1200));
      assertTrue(client.reply().startsWith("-OOM pending requests"));
      assertEquals(0, local.onLoop(() -> local.shard().blocked().size()));
    }
  }

  @Test
  void aLoaderThatReadsGetsBackpressureAtTheBound() throws Exception {
    try (ExecutorService writer = Executors.newSingleThreadExecutor();
        LocalServer local = serve(USUAL, ONE_MEGABYTE);
        RespSocket client = local.connect()) {
      Future<?> sent =
          writer.submit(
              () -> {
                sendEchoes(client, 60_000);
                return null;
              });
      Eventually.holds(
          "the bound is reached", () -> local.onLoop(local.metrics.clientInput::value) > (1 << 20));
      for (int i = 0; i < 60_000; i++) {
        assertEquals(ECHOED, client.reply());
      }
      sent.get();
      assertTrue(local.onLoop(local.metrics.clientInput::value) < (2 << 20));
    }
  }
}
