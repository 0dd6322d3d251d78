package io.engramdb.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.SampleService;
import io.engramdb.it.harness.SharedCluster.Kind;
import io.engramdb.it.harness.SharedCluster.Wants;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The sample service's search, through HTTP, before and after the primary is killed. */
@NullMarked
@Tag("long")
@Wants(Kind.SECURED)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class CustomerSearchTest {
  private static final String ADA = "Ada Lovelace";
  private static final String ADAM = "Adam O'Neil-Åberg";
  private static final String WILL = "Will J. Manning 3rd";

  @Test
  void findsEveryAcknowledgedCustomer(Cluster cluster) throws IOException {
    try (SampleService service = SampleService.start(cluster)) {
      add(service, WILL, "will@example.org", "Washington, D.C.");
      JsonNode ada = add(service, ADA, "ada+shop@example.org", "London");
      assertEquals(ada, search(service, "name=ada").get("customers").get(0));

      add(service, ADAM, "adam@example.org", "London");
      expect(service, "name=ad", ADA, ADAM);
      expect(service, "name=LOV+ad", ADA);
      expect(service, "name=" + encode("o'neil-åb"), ADAM);
      expect(service, "name=will+j.+3r", WILL);
      expect(service, "email=" + encode("Ada+shop@example.org"), ADA);
      expect(service, "city=" + encode("Washington, D.C."), WILL);
      expect(service, "city=london&name=adam", ADAM);
      expect(service, "city=Washington");
      expect(service, "city=" + encode("x} | @city:{London"));
      expect(service, "city=" + encode("Lon*"));
      expect(service, "name=" + encode("ada | will"));
      expect(service, "city=London&offset=1&limit=1", ADAM);
      assertEquals(2, search(service, "city=London&limit=1").get("total").asInt());

      cluster.killPrimary();
      cluster.awaitWritable();
      add(service, "Adele", "adele@example.org", "Paris\\-Nord");
      expect(service, "city=" + encode("Paris\\-Nord"), "Adele");
      expect(service, "name=ad", ADA, ADAM, "Adele");
    }
  }

  private static JsonNode add(SampleService service, String name, String email, String city)
      throws IOException {
    SampleService.Answer answer = service.post(Map.of("name", name, "email", email, "city", city));
    assertEquals(201, answer.status(), answer::toString);
    return answer.body();
  }

  private static JsonNode search(SampleService service, String query) throws IOException {
    SampleService.Answer answer = service.get("/customers/search?" + query);
    assertEquals(200, answer.status(), () -> query + ": " + answer);
    return answer.body();
  }

  private static void expect(SampleService service, String query, String... names)
      throws IOException {
    assertEquals(List.of(names), search(service, query).findValuesAsText("name"), query);
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
