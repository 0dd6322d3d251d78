package io.engramdb.distribution.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.distribution.kubernetes.harness.Kubernetes;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The real API server issues a service account's token, and the nodes fetch its keys. */
@Tag("long")
@Tag("kubernetes")
@NullMarked
class ServiceAccountLoginIT {
  private static final String SUBJECT = "system:serviceaccount:" + Kubernetes.NAMESPACE + ":cart";

  @Test
  void onlyTheListedAccountLogsInAndOnlyWithItsAudience() throws IOException {
    try (Kubernetes kube = Kubernetes.start("service-account-login")) {
      kube.installChart("{}");
      kube.kubectl("create", "serviceaccount", "cart");
      ClusterResource shop = new ClusterResource(kube, "shop");
      shop.apply(
          ClusterResource.SMALL
              + ", replicas: 1, parameters: {oidc-audience: engram,"
              + " oidc-issuer: 'https://kubernetes.default.svc', oidc-users: 'app="
              + SUBJECT
              + "'}");
      shop.awaitReady();
      Endpoint endpoint = shop.endpoint();
      String token = kube.kubectl("create", "token", "cart", "--audience=engram");
      try (RespClient client = RespClient.connect(endpoint)) {
        client.call("ACL", "SETUSER", "app", "on", "~cart:*", "+@all", "-@admin").orFail();
        for (String wrong :
            List.of(
                kube.kubectl("create", "token", "cart"),
                kube.kubectl("create", "token", "default", "--audience=engram"))) {
          String reply = client.call("AUTH", "app", wrong).text();
          assertTrue(reply.startsWith("WRONGPASS"), reply);
        }
      }
      try (RespClient client =
          RespClient.connect(
              new Endpoint(endpoint.host(), endpoint.port(), endpoint.tls(), "app", token))) {
        client.call("SET", "cart:1", "book").orFail();
        assertEquals("app", client.call("ACL", "WHOAMI").text());
        assertTrue(client.call("GET", "other").text().startsWith("NOPERM"));
      }
      assertEquals(List.of(), kube.forbiddenRequests());
    }
  }
}
