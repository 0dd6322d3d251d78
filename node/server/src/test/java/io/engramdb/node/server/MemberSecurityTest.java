package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.testing.FreePorts;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.ratis.RatisLogCluster;
import io.engramdb.txlog.ratis.TestAuthority;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS directives, certificate renewal and file permissions on a real node. */
@NullMarked
@Tag("cluster")
class MemberSecurityTest {
  private static final String LOCAL = "subjectAltName=IP:127.0.0.1";
  private static final String TLS_12 = "TLSv1.2";
  private static final String TLS_13 = "TLSv1.3";
  private static final String SUITE = "TLS_CHACHA20_POLY1305_SHA256";
  private static final int LOG_PORT_DISTANCE = 10_000;

  @TempDir Path root;

  @Test
  void directivesApplyToTheLogPort() throws Exception {
    TestAuthority authority = new TestAuthority(root.resolve("members"));
    TxLogConfig.Tls server =
        authority.issue("server", "/CN=server", 9, LOCAL, "extendedKeyUsage=serverAuth");
    TxLogConfig.Tls client =
        authority.issue("client", "/CN=node", 9, "extendedKeyUsage=clientAuth");
    Path applications = new TestAuthority(root.resolve("applications")).certificate();
    try (LoneNode node =
        start(
            new TxLogConfig.Tls(
                server.certificate(), authority.encryptKey("server", "one"), applications),
            "--tls-key-file-pass",
            "one",
            "--tls-cluster-ca-cert-file",
            authority.certificate(),
            "--tls-client-cert-file",
            client.certificate(),
            "--tls-client-key-file",
            authority.encryptKey("client", "two"),
            "--tls-client-key-file-pass",
            "two",
            "--tls-protocols",
            TLS_13)) {
      int port = node.port + LOG_PORT_DISTANCE;
      assertThrows(IOException.class, () -> TestAuthority.connect(client, port, TLS_12));
      String refusal = node.client.ask("CONFIG SET tls-client-cert-file \"\"");
      assertTrue(refusal.contains("TLS client authentication"), refusal);
      assertEquals("+OK|", node.client.ask("CONFIG SET tls-ciphersuites " + SUITE));
      try (SSLSocket socket = TestAuthority.connect(client, port, TLS_13)) {
        assertEquals(SUITE, socket.getSession().getCipherSuite());
      }
    }
  }

  @Test
  @Tag("long")
  void aRenewedCertificateIsServedAndItsExpiryIsAMetric() throws Exception {
    TestAuthority authority = new TestAuthority(root.resolve("authority"));
    TxLogConfig.Tls files = authority.issue("node", "/CN=node", 1, LOCAL);
    try (LoneNode node = start(files, "--metrics-port", "METRICS_PORT")) {
      int logPort = node.port + LOG_PORT_DISTANCE;
      long first = servedExpiry(files, logPort);
      authority.issue("node", "/CN=node", 30, LOCAL);
      RatisLogCluster.await("the renewal", () -> servedExpiry(files, logPort) > first);

      int port = FreePorts.one();
      assertEquals("+OK|", node.client.ask("CONFIG SET tls-auth-clients no tls-port " + port));
      // The client of imports and replication finds its root anywhere in a bundle.
      Path other = new TestAuthority(root.resolve("other")).certificate();
      Path bundle =
          Files.writeString(
              root.resolve("bundle"),
              Files.readString(other) + Files.readString(files.authority()));
      try (RespClient client =
          RespClient.connect(
              new ServerAddress("127.0.0.1", port, true, bundle, null, null, null), 20_000)) {
        assertEquals("PONG", client.call("PING"));
      }
      assertEquals(servedExpiry(files, logPort), expiryMetric(node, "log"));
      assertEquals(servedExpiry(files, port), expiryMetric(node, "client"));
    }
  }

  @Test
  void existingDataFilesBecomePrivate() throws Exception {
    try (LoneNode node = new LoneNode(root)) {
      assertEquals("+OK|", node.client.ask("SET key value"));
      node.awaitReply("SAVE", "+OK|"::equals); // Refused until the first record is applied.
    }
    List<Path> files;
    try (Stream<Path> tree = Files.walk(root)) {
      files = tree.skip(1).toList();
    }
    for (Path file : files) {
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    StartupSecurity.apply(ServerArguments.load(List.of("--dir", root.toString()), Map.of()));
    for (Path file : files) {
      assertEquals(
          "rwx------",
          PosixFilePermissions.toString(Files.getPosixFilePermissions(file)),
          file.toString());
    }
  }

  private LoneNode start(TxLogConfig.Tls files, Object... more) throws Exception {
    Stream<Object> common =
        Stream.of(
            "--tls-cluster",
            "yes",
            "--tls-cert-file",
            files.certificate(),
            "--tls-key-file",
            files.key(),
            "--tls-ca-cert-file",
            files.authority());
    return new LoneNode(
        root, Stream.concat(common, Stream.of(more)).map(Object::toString).toArray(String[]::new));
  }

  private static long servedExpiry(TxLogConfig.Tls files, int port) {
    try (SSLSocket socket = TestAuthority.connect(files, port, TLS_12)) {
      var served = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      return served.getNotAfter().toInstant().getEpochSecond();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long expiryMetric(LoneNode node, String port) {
    String name = "engram_tls_certificate_expiry_timestamp_seconds{port=\"" + port + "\"} ";
    try (InputStream in =
        URI.create("http://127.0.0.1:" + node.metricsPort + "/metrics").toURL().openStream()) {
      String line =
          new String(in.readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .filter(each -> each.startsWith(name))
              .findFirst()
              .orElseThrow();
      return (long) Double.parseDouble(line.substring(name.length()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
