package io.engramdb.control.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.TestPlane;
import io.engramdb.control.api.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Sends the requests of the console's pages. */
final class ConsoleClient {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final String url;
  private final Map<String, String> headers = new HashMap<>();

  ConsoleClient(TestPlane plane) {
    this(plane.url());
  }

  ConsoleClient(String url) {
    this(url, Map.of("Origin", url, BrowserPolicy.TOKEN_HEADER, "none"));
  }

  private ConsoleClient(String url, Map<String, String> headers) {
    this.url = url;
    this.headers.putAll(headers);
  }

  /** Returns a copy with another header value, or without the header if the value is null. */
  ConsoleClient with(String header, String value) {
    ConsoleClient copy = new ConsoleClient(url, headers);
    copy.headers.compute(header, (_, _) -> value);
    return copy;
  }

  HttpResponse<String> login(String id, String secret) throws Exception {
    return post("login", Json.write(Map.of("AccessKeyId", id, "SecretAccessKey", secret)));
  }

  ConsoleClient signedIn(String id, String secret) throws Exception {
    return inSession(login(id, secret));
  }

  ConsoleClient inSession(HttpResponse<String> response) throws IOException {
    return with(BrowserPolicy.TOKEN_HEADER, json(response).path("Token").asText())
        .with("Cookie", response.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0]);
  }

  ConsoleClient signedIn(JsonNode key) throws Exception {
    return signedIn(key.path("AccessKeyId").asText(), key.path("SecretAccessKey").asText());
  }

  JsonNode createReadOnlyKey() throws Exception {
    return call("CreateAccessKey", Map.of("Role", "read-only")).path("AccessKey");
  }

  JsonNode call(String action, Map<String, ?> request) throws Exception {
    return json(post("api/" + action, Json.write(request)));
  }

  int status(String action, Map<String, ?> request) throws Exception {
    return post("api/" + action, Json.write(request)).statusCode();
  }

  HttpResponse<String> post(String path, String body) throws Exception {
    return send("POST", "/console/" + path, body);
  }

  HttpResponse<String> send(String method, String path, String body) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + path))
            .timeout(Duration.ofSeconds(60))
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    headers.forEach(request::header);
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  static JsonNode json(HttpResponse<String> response) throws IOException {
    assertEquals(200, response.statusCode(), response.body());
    return Json.MAPPER.readTree(response.body());
  }
}
