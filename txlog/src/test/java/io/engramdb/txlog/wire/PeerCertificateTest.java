package io.engramdb.txlog.wire;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.ratis.TestAuthority;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Host names and addresses match a certificate as in HTTPS. */
@NullMarked
class PeerCertificateTest {
  @Test
  void alternativeNamesDecideAndTheCommonNameIsTheFallback(@TempDir Path root) throws Exception {
    TestAuthority authority = new TestAuthority(root);
    PeerCertificate named =
        read(
            authority.issue(
                "x",
                "/CN=cn.test",
                1,
                "subjectAltName=DNS:*.db.test,DNS:node-*.test,DNS:one.test,IP:::1,IP:127.0.0.2"));
    for (String host :
        List.of("a.db.test", "node-1.test", "ONE.test.", "::1", "[::1]", "127.0.0.2")) {
      assertTrue(named.coversHost(host), host);
    }
    for (String host : List.of("db.test", "a.b.db.test", "node-1.x.test", "cn.test", "127.0.0.1")) {
      assertFalse(named.coversHost(host), host);
    }
    assertTrue(read(authority.issue("x", "/CN=cn.test", 1)).coversHost("cn.test"));
  }

  private static PeerCertificate read(TxLogConfig.Tls files) throws Exception {
    try (InputStream in = Files.newInputStream(files.certificate())) {
      return new PeerCertificate(
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
  }
}
