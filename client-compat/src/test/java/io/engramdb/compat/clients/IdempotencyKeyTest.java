package io.engramdb.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.SampleService;
import io.engramdb.it.harness.SharedCluster.Kind;
import io.engramdb.it.harness.SharedCluster.Wants;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The sample service's writes, repeated before and after the primary is killed. */
@NullMarked
@Tag("long")
@Wants(Kind.SECURED)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class IdempotencyKeyTest {
  private static final Map<String, String> EVE = Map.of("name", "Eve", "email", "e@example.org");
  private static final Map<String, String> MOVED = Map.of("name", "Eve", "email", "e@example.com");

  @Test
  void aRepetitionGetsTheFirstAnswerAndWritesNothing(Cluster cluster) throws IOException {
    try (SampleService service = SampleService.start(cluster)) {
      SampleService.Answer created = service.write("POST", "/customers", "{create}", EVE);
      assertEquals(201, created.status(), created::toString);
      String path = "/customers/" + created.body().get("id").asText();
      assertEquals(422, service.write("POST", "/customers", "{create}", MOVED).status());
      assertEquals(200, service.write("PUT", path, "first", EVE).status());
      assertEquals(200, service.write("PUT", path, "second", MOVED).status());
      assertEquals(422, service.write("PUT", path, "second", EVE).status());

      cluster.killPrimary();
      cluster.awaitWritable();
      assertEquals(created, service.write("POST", "/customers", "{create}", EVE));
      assertEquals(200, service.write("PUT", path, "first", EVE).status());
      assertEquals(MOVED.get("email"), service.get(path).body().get("email").asText());

      assertEquals(204, service.write("DELETE", path, "delete", Map.of()).status());
      assertEquals(204, service.write("DELETE", path, "delete", Map.of()).status());
      assertEquals(created, service.write("POST", "/customers", "{create}", EVE));
      assertEquals(404, service.get(path).status());
    }
  }
}
