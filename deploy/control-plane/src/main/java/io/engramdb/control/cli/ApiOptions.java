package io.engramdb.control.cli;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.api.Json;
import io.engramdb.control.worker.Failures;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Clock;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** The options that locate a control plane, and the call of an action there. */
final class ApiOptions {
  private static final String DEFAULT_ENDPOINT = "http://127.0.0.1:" + ControlMain.DEFAULT_PORT;

  @Option(
      names = "--endpoint-url",
      paramLabel = "URL",
      defaultValue =
          "${env:AWS_ENDPOINT_URL_MEMORYDB:-${env:AWS_ENDPOINT_URL:-" + DEFAULT_ENDPOINT + "}}",
      description = "default: AWS_ENDPOINT_URL_MEMORYDB, AWS_ENDPOINT_URL or " + DEFAULT_ENDPOINT)
  URI endpoint = URI.create(DEFAULT_ENDPOINT);

  @Option(
      names = "--ca-bundle",
      paramLabel = "FILE",
      defaultValue = "${env:AWS_CA_BUNDLE}",
      description = "the authority to trust for HTTPS")
  @Nullable Path authority;

  @Option(
      names = "--region",
      paramLabel = "NAME",
      defaultValue = "${env:AWS_REGION:-" + ControlMain.DEFAULT_REGION + "}",
      description = "the region to sign for; default: AWS_REGION or " + ControlMain.DEFAULT_REGION)
  String region = ControlMain.DEFAULT_REGION;

  JsonNode call(AwsCredentials key, String action, byte[] request)
      throws IOException, InterruptedException {
    HttpResponse<String> response =
        send(
            new SignedRequests(endpoint, key, Clock.systemUTC(), region)
                .request(action, request)
                .build());
    if (!response.headers().firstValue("Content-Type").orElse("").startsWith(Json.CONTENT_TYPE)) {
      throw new IOException(
          endpoint + " is not a control plane (HTTP " + response.statusCode() + ")");
    }
    JsonNode body =
        Json.MAPPER
            .reader(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .readTree(response.body());
    if (response.statusCode() != 200) {
      throw new IOException(body.path("__type").asText() + ": " + body.path("message").asText());
    }
    return body;
  }

  private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
    HttpClient.Builder builder = HttpClient.newBuilder();
    if (authority != null) {
      builder.sslContext(PemFiles.client(authority));
    }
    try (HttpClient client = builder.build()) {
      return client.send(request, HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new IOException("no response from " + endpoint + ": " + Failures.describe(e), e);
    }
  }
}
