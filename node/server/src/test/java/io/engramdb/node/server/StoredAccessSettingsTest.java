package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.checkContains;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The catalog's entries for the audit trail and OpenID Connect, in a lone server's directory. */
@NullMarked
@Tag("cluster")
class StoredAccessSettingsTest {
  /** {@code oidc-users} was set after the snapshot, and the others before it. */
  private static final Map<String, String> STORED =
      Map.of(
          "audit-log", "yes",
          "oidc-issuer", "https://issuer.invalid",
          "oidc-audience", "engram shop",
          "oidc-claim", "groups",
          "oidc-jwks-url", "https://issuer.invalid/keys",
          "oidc-users", "app=shop:* ops=On%20call");

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theSnapshotAndTheLogRestoreThem(boolean withSnapshot, @TempDir Path root) throws Exception {
    Path data = root.resolve("data");
    FeatureVersionTest.unpackFixture("access-settings.zip", data, withSnapshot);
    // With this file, the node contacts no issuer.
    Path keys = Files.writeString(root.resolve("keys.json"), "{\"keys\":[]}");
    try (LoneNode node =
        new LoneNode(data, "--cluster-id", "c".repeat(40), "--oidc-jwks-file", keys.toString())) {
      for (Map.Entry<String, String> stored : STORED.entrySet()) {
        checkContains(node.client, "CONFIG GET " + stored.getKey(), "|" + stored.getValue() + "|");
      }
      checkContains(node.client, "CONFIG GET oidc-ca-cert", "|LS0tLS1CRUdJTi");
    }
  }
}
