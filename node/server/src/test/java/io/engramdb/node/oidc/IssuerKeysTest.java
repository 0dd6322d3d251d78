package io.engramdb.node.oidc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.jwk.JWK;
import io.engramdb.node.net.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IssuerKeysTest {
  private static final Duration SHORT = Duration.ofMillis(10);
  private static final Duration NEVER = Duration.ofHours(1);

  @AutoClose private final TestIssuer issuer;

  IssuerKeysTest() throws IOException {
    issuer = new TestIssuer();
  }

  private IssuerKeys start(IssuerKeys.Schedule schedule) throws Exception {
    IssuerKeys keys = new IssuerKeys(new KeySource(issuer.url(), "", "", "", "", ""), schedule);
    keys.start();
    Eventually.holds("the first fetch", () -> ids(keys).equals(List.of("first")));
    return keys;
  }

  private static List<String> ids(IssuerKeys keys) {
    return keys.snapshot().keys().stream().map(JWK::getKeyID).toList();
  }

  @Test
  void keysRotateWithoutALoginAndOutlastEveryFailure() throws Exception {
    try (IssuerKeys keys = start(new IssuerKeys.Schedule(SHORT, SHORT, SHORT, NEVER))) {
      issuer.status = 503;
      Eventually.holds("the status", () -> keys.snapshot().error().contains("status 503"));
      issuer.serve("<html>\r\n");
      issuer.status = 200;
      Eventually.holds("the syntax", () -> keys.snapshot().error().contains("are invalid"));
      issuer.serve(" ".repeat(2 << 20));
      Eventually.holds("the size", () -> keys.snapshot().error().contains("exceeds"));
      assertEquals(List.of("first"), ids(keys));

      issuer.publish(TestIssuer.newKey("second"));
      Eventually.holds("the rotation", () -> ids(keys).equals(List.of("second")));
      assertEquals(List.of("first"), keys.snapshot().withdrawn());
      assertEquals("", keys.snapshot().error());
    }
  }

  @Test
  void requestsDuringThePauseCauseNoFetch() throws Exception {
    try (IssuerKeys keys = start(new IssuerKeys.Schedule(NEVER, NEVER, NEVER, SHORT))) {
      // The end of the first fetch may still answer a request.
      Eventually.holds("a request times out", () -> !keys.refresh().join());
      for (int request = 0; request < 20; request++) {
        assertFalse(keys.refresh().join());
      }
      assertEquals(1, issuer.fetches.get());
    }
  }

  private static void assertFails(String part, KeySource source) {
    String message = String.valueOf(assertThrows(IOException.class, source::fetch).getMessage());
    assertTrue(message.contains(part), message);
  }

  @Test
  void aSourceExplainsItsMistakeAndKeepsItsBearerTokenFromPlainHttp(@TempDir Path root)
      throws IOException {
    String token = Files.writeString(root.resolve("token"), "s3cret").toString();
    assertFails("needs https", new KeySource(issuer.url(), "", "", "", "", token));
    assertFails("names another issuer", new KeySource(issuer.url() + "/", "", "", "", "", ""));
    assertFails(
        "set oidc-jwks-url", new KeySource("kubernetes/serviceaccount", "", "", "", "", ""));
    assertFails("cannot read", new KeySource("name", "", root + "/missing", "", "", ""));
    assertEquals(0, issuer.fetches.get());
  }
}
