package io.engramdb.node.security;

import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** Generates login tokens with the AWS SDK's signer, as MemoryDB clients do. */
@NullMarked
public final class SdkTokens {
  private SdkTokens() {}

  /** A current token for the cluster {@code shop}; the key is {@code ID:SECRET}. */
  public static String token(String user, String key) {
    return token("shop", "memorydb", user, key, Instant.now(), 900);
  }

  static String token(
      String cluster, String service, String user, String key, Instant time, int seconds) {
    String[] parts = key.split(":", 2);
    SdkHttpRequest request =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.GET)
            .uri(URI.create("http://" + cluster + "/"))
            .appendRawQueryParameter("Action", "connect")
            .appendRawQueryParameter("User", user)
            .build();
    return AwsV4HttpSigner.create()
        .sign(
            signing ->
                signing
                    .identity(AwsCredentialsIdentity.create(parts[0], parts[1]))
                    .request(request)
                    .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
                    .putProperty(AwsV4HttpSigner.REGION_NAME, "eu-west-1")
                    .putProperty(
                        AwsV4HttpSigner.AUTH_LOCATION, AwsV4HttpSigner.AuthLocation.QUERY_STRING)
                    .putProperty(AwsV4HttpSigner.EXPIRATION_DURATION, Duration.ofSeconds(seconds))
                    .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, Clock.fixed(time, ZoneOffset.UTC)))
        .request()
        .getUri()
        .toString()
        .substring("http://".length());
  }
}
