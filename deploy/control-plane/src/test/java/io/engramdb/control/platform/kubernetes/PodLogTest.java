package io.engramdb.control.platform.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class PodLogTest {
  @Test
  void asksForABoundedTailAndNothingElse() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/api/v1/namespaces/db/pods/shop-0/log",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(exchange.getRequestURI().getQuery().getBytes(UTF_8));
          }
        });
    server.start();
    Config config = Config.empty();
    config.setMasterUrl("http://127.0.0.1:" + server.getAddress().getPort() + "/");
    try (KubernetesClient client = new KubernetesClientBuilder().withConfig(config).build()) {
      KubernetesApi api = new KubernetesApi(client, "db");
      assertEquals("tailLines=5&limitBytes=4096", api.podLog("shop-0", 5, 4096));
      assertEquals(
          Reason.NOT_FOUND,
          assertThrows(AdminException.class, () -> api.podLog("gone", 5, 4096)).reason());
    } finally {
      server.stop(0);
    }
  }
}
