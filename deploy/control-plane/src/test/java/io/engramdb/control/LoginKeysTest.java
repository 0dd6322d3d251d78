package io.engramdb.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.api.ApiException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** Login keys in the API, and {@code engram token}. {@link ClusterEndpointIT} logs in with them. */
@Tag("cluster")
class LoginKeysTest {
  @Test
  void aLoginKeyIsValidatedAndOpensNeitherApiNorConsole(@TempDir Path directory)
      throws IOException {
    try (TestPlane plane = TestPlane.idle(directory)) {
      plane.createCluster("shop", "");
      plane.call(
          "CreateUser", "{UserName:'robot', AccessString:'on', AuthenticationMode:{Type:'iam'}}");
      Map.of(
              "Role:'login', UserNames:['robot']", "InvalidParameterValueException",
              "Role:'login', ClusterNames:['shop'], UserNames:[]", "InvalidParameterValueException",
              "Role:'login', ClusterNames:['shop'], UserNames:['default']",
                  "InvalidParameterValueException",
              "Role:'login', ClusterNames:['none'], UserNames:['robot']", "ClusterNotFoundFault",
              "Role:'administrator', UserNames:['robot']", "InvalidParameterCombinationException")
          .forEach(
              (members, type) ->
                  assertEquals(type, plane.refusal("CreateAccessKey", "{" + members + "}").type()));

      JsonNode first =
          plane.call(
              "CreateAccessKey", "{Role:'login', ClusterNames:['SHOP'], UserNames:['Robot']}");
      JsonNode rotated =
          plane.call("RotateAccessKey", "{AccessKeyId:" + first.findValue("AccessKeyId") + "}");
      assertEquals("[\"shop\"]", rotated.findValue("ClusterNames").toString());
      assertEquals("[\"robot\"]", rotated.findValue("UserNames").toString());

      AwsCredentials key = PlaneClient.key(rotated);
      for (String action : List.of("DescribeClusters", "VerifyAuditLog", "UpdateAccessKey")) {
        assertRefused(plane.request(key, action, "{}"));
      }
      String signIn =
          "{AccessKeyId:'%s', SecretAccessKey:'%s'}"
              .formatted(key.accessKeyId(), key.secretAccessKey());
      assertRefused(
          HttpRequest.newBuilder(URI.create(plane.url() + "/console/login"))
              .header("X-Engram-Token", "none")
              .header("Content-Type", "application/json")
              .POST(HttpRequest.BodyPublishers.ofString(PlaneClient.json(signIn).toString())));
    }
  }

  private static void assertRefused(HttpRequest.Builder request) {
    String message = assertThrows(ApiException.class, () -> PlaneClient.send(request)).getMessage();
    assertTrue(message.contains("can only log in"), message);
  }

  @Test
  void theTokenCommandPrintsOnlyATokenOrAnError() {
    Cli token = token("--cluster=Shop --user=app --access-key-id=ID --secret-access-key=s");
    assertTrue(token.out().matches("shop/\\?\\S*User=app\\S*Signature=\\w{64}\n"), token::toString);
    for (String wrong :
        List.of(
            "--user=app",
            "--cluster=127.0.0.1:6379 --user=app",
            "--cluster=shop --user=app --expires-in=901",
            "--cluster=shop --user=app --access-key-id=ID")) {
      Cli refused = token(wrong);
      assertEquals(List.of(64, ""), List.of(refused.exitCode(), refused.out()), wrong);
    }
  }

  private static Cli token(String flags) {
    return Cli.run(("token " + flags).split(" ", -1));
  }
}
