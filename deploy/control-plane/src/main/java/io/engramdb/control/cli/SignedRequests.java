package io.engramdb.control.cli;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.Json;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Clock;
import java.time.Duration;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;

/** Signs calls of any action, including those that no SDK knows. */
public record SignedRequests(URI endpoint, AwsCredentials credentials, Clock clock, String region) {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  public SignedRequests(URI endpoint, AwsCredentials credentials, Clock clock) {
    this(endpoint, credentials, clock, ControlMain.DEFAULT_REGION);
  }

  public HttpRequest.Builder request(String action, byte[] body) {
    SdkHttpRequest unsigned =
        SdkHttpRequest.builder()
            .uri(endpoint)
            .method(SdkHttpMethod.POST)
            .putHeader("Content-Type", Json.CONTENT_TYPE)
            .putHeader("X-Amz-Target", ActionDispatcher.TARGET_PREFIX + action)
            .build();
    SdkHttpRequest signed =
        AwsV4HttpSigner.create()
            .sign(
                signing ->
                    signing
                        .identity(credentials)
                        .request(unsigned)
                        .payload(ContentStreamProvider.fromByteArray(body))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "memorydb")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, region)
                        .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, clock))
            .request();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(endpoint)
            .version(HttpClient.Version.HTTP_1_1)
            .timeout(TIMEOUT)
            .POST(HttpRequest.BodyPublishers.ofByteArray(body));
    signed.forEachHeader(
        (name, values) -> {
          if (!name.equalsIgnoreCase("Host")) {
            request.header(name, values.getFirst());
          }
        });
    return request;
  }
}
