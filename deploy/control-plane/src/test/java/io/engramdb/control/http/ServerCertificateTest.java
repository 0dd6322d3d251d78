package io.engramdb.control.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.control.TestPlane;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.node.orchestration.setup.CertificateAuthority;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ServerCertificateTest {
  private final CertificateAuthority authority = CertificateAuthority.create(Instant.now());

  @TempDir Path root;

  @Test
  void renewedCertificateIsServedAndReportedWithoutARestart() throws IOException {
    Instant first = mount("first", Instant.now().minus(Duration.ofDays(30)));
    ServerCertificate certificate =
        new ServerCertificate(root.resolve("data/tls.crt"), root.resolve("data/tls.key"));
    try (TestPlane plane = TestPlane.idle(root.resolve("plane"));
        HttpServer server =
            new HttpServer(plane.plane(), new HttpServer.Listener("127.0.0.1", 0, certificate))) {
      assertEquals(first, servedExpiry(server));
      Instant renewed = mount("renewed", Instant.now());
      Await.until(
          "the renewed certificate",
          Duration.ofMinutes(1),
          () -> servedExpiry(server).equals(renewed));
      HttpsURLConnection metrics = open(server);
      try (InputStream body = metrics.getInputStream()) {
        String text = new String(body.readAllBytes(), UTF_8);
        assertTrue(text.endsWith("{port=\"api\"} " + renewed.getEpochSecond() + "\n"), text);
      }
    }
  }

  /** Swaps a link, as the kubelet does for a Secret. Returns the expiry. */
  private Instant mount(String version, Instant issued) throws IOException {
    CertificateAuthority.Pem pem = authority.issue("api", List.of("127.0.0.1"), issued);
    Path files = Files.createDirectory(root.resolve(version));
    Files.writeString(files.resolve("tls.crt"), pem.certificate());
    Files.writeString(files.resolve("tls.key"), pem.key());
    Files.move(
        Files.createSymbolicLink(root.resolve("next"), files),
        root.resolve("data"),
        StandardCopyOption.ATOMIC_MOVE);
    return CertificateAuthority.expiry(pem.certificate());
  }

  private Instant servedExpiry(HttpServer server) throws IOException {
    HttpsURLConnection connection = open(server);
    try {
      return ((X509Certificate) connection.getServerCertificates()[0]).getNotAfter().toInstant();
    } finally {
      connection.disconnect();
    }
  }

  private HttpsURLConnection open(HttpServer server) throws IOException {
    Path trusted = Files.writeString(root.resolve("ca.crt"), authority.pem().certificate());
    HttpsURLConnection connection =
        (HttpsURLConnection) URI.create(server.url() + "/metrics").toURL().openConnection();
    connection.setSSLSocketFactory(Endpoint.trusting(trusted).getSocketFactory());
    connection.connect();
    return connection;
  }
}
