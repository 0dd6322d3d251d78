package io.engramdb.distribution;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.SeaweedServer;
import io.engramdb.testing.rdb.RedisServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** An RDB file that a real Redis has written, in an S3 server on loopback. */
final class RdbInBucket implements AutoCloseable {
  private static final String KEY = "test-key";
  private static final String SECRET = "test-secret";
  private static final String BUCKET = "exports";
  private static final String OBJECT = "dump.rdb";

  /** What a process needs to read the file. */
  static final Map<String, String> ENVIRONMENT =
      Map.of(
          "AWS_ACCESS_KEY_ID",
          KEY,
          "AWS_SECRET_ACCESS_KEY",
          SECRET,
          "AWS_REGION",
          "us-east-1",
          "AWS_EC2_METADATA_DISABLED",
          "true");

  private final SeaweedServer server;

  RdbInBucket(Path directory, String key, String value) throws IOException {
    byte[] file = rdbWith(Files.createDirectories(directory.resolve("redis")), key, value);
    server = new SeaweedServer(directory.resolve("server"), KEY, SECRET);
    try (S3Client s3 = client()) {
      Await.until(
          "S3 answers",
          Duration.ofMinutes(1),
          () -> s3.createBucket(request -> request.bucket(BUCKET)) != null);
      s3.putObject(request -> request.bucket(BUCKET).key(OBJECT), RequestBody.fromBytes(file));
    } catch (RuntimeException | AssertionError e) {
      server.close();
      throw e;
    }
  }

  private static byte[] rdbWith(Path directory, String key, String value) throws IOException {
    try (RedisServer redis = RedisServer.start(directory)) {
      redis.call("SET", key, value);
      redis.call("SAVE");
      return Files.readAllBytes(redis.file());
    }
  }

  private S3Client client() {
    return S3Client.builder()
        .endpointOverride(URI.create(endpoint()))
        .region(Region.US_EAST_1)
        .forcePathStyle(true)
        .httpClientBuilder(Apache5HttpClient.builder())
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create(KEY, SECRET)))
        .build();
  }

  private String endpoint() {
    return "http://127.0.0.1:" + server.port();
  }

  String url() {
    return "s3://%s/%s?endpoint=%s".formatted(BUCKET, OBJECT, endpoint());
  }

  @Override
  public void close() {
    server.close();
  }
}
