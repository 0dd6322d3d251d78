package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.FreePorts;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.ratis.TestAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code tls-auth-clients-user}, on the client port and on the endpoint. */
@NullMarked
@Tag("long")
class CertificateLoginTest {
  private static final String NO_LOGIN = "-NOAUTH Authentication required.|";

  @Test
  void aCertificateSelectsItsUser(@TempDir Path root) throws Exception {
    TestAuthority authority = new TestAuthority(root);
    authority.issue("node", "/CN=node", 1, "subjectAltName=IP:127.0.0.1");
    TxLogConfig.Tls ann =
        authority.issue(
            "ann", "/O=shop/CN=ann", 1, "subjectAltName=URI:urn:x,URI:spiffe://shop/app");
    TxLogConfig.Tls bob = authority.issue("bob", "/CN=bob", 1);
    int tlsPort = FreePorts.one();
    try (TestCluster cluster = new TestCluster(root, 1)) {
      TestNode node = cluster.node(0);
      cluster.start(
          0,
          List.of(0),
          "io-threads 2",
          "tls-port " + tlsPort,
          "tls-auth-clients optional",
          "tls-auth-clients-user cn",
          "tls-ca-cert-file " + authority.certificate(),
          "tls-cert-file " + root.resolve("node.crt"),
          "tls-key-file " + root.resolve("node.key"),
          "user ann on ~a* +@all",
          "user bob off ~* +@all",
          "user spiffe://shop/app on ~* +@all",
          "requirepass secret");
      RespSocket admin = node.connect("AUTH secret");
      Eventually.holds("the node leads", () -> admin.ask("SET a 1").equals("+OK|"));

      for (int port : List.of(tlsPort, node.endpointPort)) {
        check(admin, "CONFIG SET tls-auth-clients-user CN", "+OK|");
        checkAs(
            ann,
            port,
            "ACL WHOAMI; GET a; GET b",
            "$3|ann|$1|1|-NOPERM No permissions to access a key|");
        checkAs(ann, port, "RESET; GET a", "+RESET|" + NO_LOGIN);
        checkAs(bob, port, "GET a; AUTH secret; GET a", NO_LOGIN + "+OK|$1|1|");
        check(admin, "CONFIG SET tls-auth-clients-user uri", "+OK|");
        checkAs(ann, port, "ACL WHOAMI", "$17|spiffe://shop/app|");
        check(admin, "CONFIG SET tls-auth-clients-user off", "+OK|");
        checkAs(ann, port, "GET a", NO_LOGIN);
      }
      checkContains(admin, "ACL LOG", "|tls-cert|");
      checkContains(admin, "INFO stats", "acl_access_denied_tls_cert:2\r");
    }
  }

  private static void checkAs(TxLogConfig.Tls client, int port, String commands, String replies)
      throws IOException {
    try (RespSocket socket = new RespSocket(TestAuthority.connect(client, port, "TLSv1.3"))) {
      check(socket, commands, replies);
    }
  }
}
