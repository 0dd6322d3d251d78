package io.engramdb.node.server;

import static io.engramdb.node.oidc.TestIssuer.SUBJECT;
import static io.engramdb.node.oidc.TestIssuer.inSeconds;
import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.request;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.PlainJWT;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.oidc.TestIssuer;
import io.engramdb.testing.FreePorts;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Login with OpenID Connect on one real node, whose default user has a password. */
@NullMarked
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SharedFixture
@Tag("cluster")
class OidcLoginTest {
  private static final String WRONGPASS =
      "-WRONGPASS invalid username-password pair or user is disabled.|";

  private final List<RespSocket> sockets = new ArrayList<>();
  private TestIssuer issuer;
  private AuditFile audit;
  private LoneNode node;
  private int endpointPort;

  @BeforeAll
  void startNode(@TempDir Path directory) throws Exception {
    endpointPort = FreePorts.one();
    node = new LoneNode(directory, "--endpoint-port", "" + endpointPort);
    check(node.client, "CONFIG SET requirepass s3cret", "+OK|");
  }

  @AfterAll
  void stopNode() throws IOException {
    node.close();
  }

  @BeforeEach
  void startIssuerAndTrail(@TempDir Path directory) throws Exception {
    issuer = new TestIssuer();
    audit = AuditFile.open(directory.resolve("engram.log"));
    check(node.client, "ACL SETUSER app on ~* +@all; ACL SETUSER ops reset on +@all", "+OK|+OK|");
    check(node.client, issuer.configSet() + " audit-log yes", "+OK|");
    node.await("oidc", fields -> "1".equals(fields.get("oidc_keys")));
  }

  @AfterEach
  void stopAndFindNoSecret() throws Exception {
    try (var _ = issuer;
        var _ = audit) {
      while (!sockets.isEmpty()) {
        sockets.removeLast().close();
      }
      check(node.client, "CONFIG SET audit-log no oidc-issuer \"\"", "+OK|");
      audit.await("stopped");
    }
    String log = audit.text();
    assertFalse(log.contains("s3cret") || log.contains("eyJ"), log);
  }

  private RespSocket connect(int port) throws IOException {
    sockets.add(new RespSocket(port));
    return sockets.getLast();
  }

  private void assertRefused(String token, String reason) throws Exception {
    assertRefused("app", token, "app oidc refused " + reason);
  }

  /** The trail names the subject of an authentic token. */
  private void assertAuthenticButRefused(String user, String token, String reason)
      throws Exception {
    assertRefused(user, token, user + " oidc " + SUBJECT + " refused " + reason);
  }

  private void assertRefused(String user, String token, String event) throws Exception {
    RespSocket client = connect(node.port);
    client.send(request("AUTH", user, token));
    assertEquals(WRONGPASS, client.reply(), event);
    checkContains(client, "GET k", "-NOAUTH");
    audit.await("login " + event);
  }

  @Test
  void authAndHelloWorkOnEveryPortAndKeepThePipelinesOrder() throws Exception {
    String token = issuer.token();
    String expired = issuer.token(issuer.claims().expirationTime(inSeconds(-1)));
    try (TestSidecar sidecar = new TestSidecar(node.port, 256 << 20)) {
      for (int port : List.of(sidecar.port, node.port, endpointPort)) {
        RespSocket client = connect(port);
        check(client, "AUTH app " + expired, WRONGPASS);
        check(client, "AUTH app " + token + "; SET k v; ACL WHOAMI", "+OK|+OK|$3|app|");
        check(client, "AUTH ops " + token + "; ACL WHOAMI", WRONGPASS + "$3|app|");
        checkContains(client, "MULTI; AUTH app " + token + "; EXEC", "inside a transaction");
        checkContains(connect(port), "HELLO 2 SETNAME n AUTH app " + token + "; GET k", "|$1|v|");
      }
    }
    audit.await("login app oidc " + SUBJECT + " ok");
  }

  @Test
  void aTokenOutsideItsLifetimeIsRefused() throws Exception {
    assertAuthenticButRefused(
        "app", issuer.token(issuer.claims().expirationTime(inSeconds(-1))), "expired");
    assertAuthenticButRefused(
        "app", issuer.token(issuer.claims().expirationTime(null)), "no-expiry");
    assertAuthenticButRefused(
        "app", issuer.token(issuer.claims().notBeforeTime(inSeconds(600))), "not-yet-valid");
  }

  @Test
  void aTokenWithoutTheIssuersSignatureIsRefused() throws Exception {
    assertRefused(new PlainJWT(issuer.claims().build()).serialize(), "unsigned");
    assertRefused(TestIssuer.sign(TestIssuer.newKey("first"), issuer.claims()), "wrong-signature");
    assertRefused("eyJ.not.json", "malformed-token");
  }

  @Test
  void hmacWithThePublicKeyIsRefused() throws Exception {
    MACSigner signer = new MACSigner(issuer.key.toPublicKey().getEncoded());
    assertRefused(
        TestIssuer.sign(JWSAlgorithm.HS256, "first", signer, issuer.claims()), "wrong-algorithm");
  }

  @Test
  void anotherAlgorithmThanThatOfTheKeyIsRefused() throws Exception {
    ECDSASigner signer = new ECDSASigner(new ECKeyGenerator(Curve.P_384).generate());
    assertRefused(
        TestIssuer.sign(JWSAlgorithm.ES384, "first", signer, issuer.claims()), "wrong-algorithm");
  }

  @Test
  void anotherIssuerOrAudienceIsRefused() throws Exception {
    assertRefused(issuer.token(issuer.claims().issuer(issuer.url() + "/other")), "wrong-issuer");
    assertAuthenticButRefused(
        "app", issuer.token(issuer.claims().audience("other")), "wrong-audience");
  }

  @Test
  void anotherUserIsRefused() throws Exception {
    assertAuthenticButRefused("ops", issuer.token(), "wrong-user");
    assertAuthenticButRefused("default", issuer.token(), "wrong-user");
    assertAuthenticButRefused("nobody", issuer.token(), "unknown-user");
    assertRefused(
        "app", issuer.token(issuer.claims().subject("other")), "app oidc other refused wrong-user");
    check(node.client, "ACL SETUSER app off", "+OK|");
    assertAuthenticButRefused("app", issuer.token(), "disabled-user");
  }

  @Test
  void aNewKeyWorksAtOnceAndAWithdrawnOneIsRefused() throws Exception {
    ECKey next = TestIssuer.newKey("second");
    issuer.publish(next);
    check(connect(node.port), "AUTH app " + TestIssuer.sign(next, issuer.claims()), "+OK|");
    assertRefused(issuer.token(), "withdrawn-key");
  }

  @Test
  @Tag("long")
  void unknownKeysShareFetchesAndASilentIssuerDelaysNobodyElse() throws Exception {
    issuer.hang();
    List<RespSocket> strangers = new ArrayList<>();
    // More than are verified at a time.
    for (int i = 0; i < 100; i++) {
      strangers.add(connect(node.port));
    }
    List<String> tokens = new ArrayList<>();
    for (int i = 0; i < strangers.size(); i++) {
      tokens.add(TestIssuer.sign(TestIssuer.newKey("unknown-" + i), issuer.claims()));
    }
    for (RespSocket stranger : strangers) {
      stranger.send(request("AUTH", "app", tokens.removeLast()));
    }
    connect(node.port).send(request("AUTH", "app", issuer.token()));
    sockets.getLast().close();
    Eventually.holds("the fetch hangs", () -> issuer.fetches.get() == 2);

    check(connect(node.port), "AUTH app " + issuer.token() + "; SET k v", "+OK|+OK|");
    check(connect(node.port), "AUTH s3cret; GET k", "+OK|$1|v|");
    for (RespSocket stranger : strangers) {
      assertEquals(
          "-TRYAGAIN The token's key is unknown, and its issuer is unreachable|", stranger.reply());
    }
    audit.await("login app oidc refused issuer-unreachable");
    assertEquals(2, issuer.fetches.get());
    assertEquals(0, node.number("oidc", "oidc_waiting_logins"));

    issuer.resume();
    assertRefused(TestIssuer.sign(TestIssuer.newKey("unknown"), issuer.claims()), "unknown-key");
  }

  @Test
  void noLogHoldsASecretThatIsSentAsTheUserName() throws Exception {
    check(node.client, "CONFIG SET slowlog-log-slower-than 0", "+OK|");
    String token = issuer.token();
    for (String name : List.of(token, "Bearer " + token, "s3cret", "s3cret\n", "default:s3cret")) {
      assertRefused(name, "app", "(redacted name) password refused unknown-user");
    }
    assertRefused(token, token, "(redacted name) oidc " + SUBJECT + " refused unknown-user");
    String logs = node.client.ask("ACL LOG 100") + node.client.ask("SLOWLOG GET 100");
    assertTrue(logs.contains("(redacted name)"), logs);
    assertFalse(logs.contains("s3cret") || logs.contains("eyJ"), logs);
  }

  @Test
  void aNameOrSubjectWithQuotesAndLineBreaksStaysOneField() throws Exception {
    String text = "x\",\"outcome\":\"ok\"}\r\n{\"user\":\"\\root";
    String token = issuer.token(issuer.claims().subject(text));
    assertRefused(text, token, text + " oidc " + text + " refused unknown-user");
  }

  @Test
  void settingsAreCheckedAndApplyAtOnce() throws Exception {
    for (String wrong :
        List.of(
            "oidc-issuer http://example.com",
            "oidc-users a=*b",
            "oidc-ca-cert x",
            "oidc-jwks-file keys")) {
      checkContains(node.client, "CONFIG SET " + wrong, "-ERR");
    }
    String token = issuer.token();
    check(node.client, "CONFIG SET oidc-users default=system:*", "+OK|");
    assertAuthenticButRefused("app", token, "wrong-user");
    check(connect(node.port), "AUTH " + token, "+OK|");
    check(node.client, "ACL SETUSER ops >eyJ.a.password", "+OK|");
    check(connect(node.port), "AUTH ops eyJ.a.password", "+OK|");

    check(node.client, "CONFIG SET oidc-issuer \"\"", "+OK|");
    assertRefused("default", token, "default password refused wrong-password");
  }
}
