package programs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.redis.om.spring.annotations.AutoComplete;
import com.redis.om.spring.annotations.AutoCompletePayload;
import com.redis.om.spring.annotations.Document;
import com.redis.om.spring.annotations.EnableRedisDocumentRepositories;
import com.redis.om.spring.annotations.Indexed;
import com.redis.om.spring.autocomplete.Suggestion;
import com.redis.om.spring.repository.RedisDocumentRepository;
import com.redis.om.spring.repository.query.autocomplete.AutoCompleteOptions;
import java.util.List;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.data.annotation.Id;

/** Uses Redis OM Spring's autocomplete; see ../../README.md. */
@SpringBootApplication(proxyBeanMethods = false)
@EnableRedisDocumentRepositories(basePackages = "programs", considerNestedRepositories = true)
public final class RedisOmAutoComplete {
  /** A document whose name is suggested, with its code as the payload. */
  @Document("airport")
  public static final class Airport {
    @Id private String id = "";
    @AutoComplete private String name = "";

    @Indexed
    @AutoCompletePayload("name")
    private String code = "";

    static Airport of(String code, String name) {
      Airport airport = new Airport();
      airport.id = code;
      airport.code = code;
      airport.name = name;
      return airport;
    }

    public String getId() {
      return id;
    }

    public String getName() {
      return name;
    }

    public void setName(String name) {
      this.name = name;
    }

    public String getCode() {
      return code;
    }

    public void setCode(String code) {
      this.code = code;
    }
  }

  /** Spring implements it. */
  public interface Airports extends RedisDocumentRepository<Airport, String> {
    List<Suggestion> autoCompleteName(String prefix);

    List<Suggestion> autoCompleteName(String prefix, AutoCompleteOptions options);
  }

  RedisOmAutoComplete() {}

  public static void main(String[] arguments) {
    Target.forEach(
        arguments,
        target -> {
          try (ConfigurableApplicationContext context =
              SpringApplication.run(
                  RedisOmAutoComplete.class,
                  "--spring.data.redis.host=" + target.address().getHost(),
                  "--spring.data.redis.port=" + target.address().getPort())) {
            check(context.getBean(Airports.class));
          }
        });
  }

  private static void check(Airports airports) {
    expect(airports.autoCompleteName("col"));
    airports.save(Airport.of("CMH", "Columbus"));
    airports.saveAll(
        List.of(
            Airport.of("COS", "Colorado Springs"),
            Airport.of("CGN", "Cologne"),
            Airport.of("ZRH", "Zürich")));
    assertEquals(4, airports.count());
    expect(airports.autoCompleteName("col"), "Cologne", "Columbus", "Colorado Springs");
    expect(airports.autoCompleteName("col", AutoCompleteOptions.get().limit(1)), "Cologne");
    expect(airports.autoCompleteName("zur", AutoCompleteOptions.get().fuzzy()), "Zürich");
    Suggestion best =
        airports
            .autoCompleteName("colo", AutoCompleteOptions.get().withScore().withPayload())
            .getFirst();
    assertEquals(0.5, best.getScore());
    assertEquals(Map.of("code", "CGN"), best.getPayload());

    airports.deleteById("CGN");
    expect(airports.autoCompleteName("col"), "Columbus", "Colorado Springs");
    airports.deleteAll();
    expect(airports.autoCompleteName("col"));
    assertEquals(0, airports.count());
  }

  private static void expect(List<Suggestion> found, String... names) {
    assertEquals(List.of(names), found.stream().map(Suggestion::getValue).toList());
  }
}
