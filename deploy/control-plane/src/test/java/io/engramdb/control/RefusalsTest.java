package io.engramdb.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.cli.SignedRequests;
import io.engramdb.testing.SharedFixture;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** Requests that must change nothing. */
@SharedFixture
@Tag("cluster")
class RefusalsTest {
  private static final String BODY = "{\"ACLName\":\"intruder\"}";

  @TempDir static Path directory;
  static TestPlane plane;

  @BeforeAll
  static void start() throws IOException {
    plane = TestPlane.idle(directory);
  }

  @AfterAll
  static void stop() throws IOException {
    plane.close();
  }

  @AfterEach
  void nothingWasCreated() {
    assertEquals(List.of("open-access"), plane.call("DescribeACLs", "{}").findValuesAsText("Name"));
  }

  @Test
  void missingOrMalformedSignature() {
    refused(
        403,
        "MissingAuthenticationTokenException",
        HttpRequest.newBuilder(
            signed().build(), (name, _) -> !name.equalsIgnoreCase("Authorization")));
    refused(400, "IncompleteSignatureException", signed().setHeader("Authorization", "Basic eDp5"));
    refused(400, "IncompleteSignatureException", signed().setHeader("X-Amz-Date", "today"));
  }

  @Test
  void wrongKeyOrSecret() {
    refused(
        403,
        "InvalidSignatureException",
        signedBy(AwsBasicCredentials.create(plane.keyId(), "wrong")));
    refused(
        403,
        "UnrecognizedClientException",
        signedBy(AwsBasicCredentials.create("UNKNOWN", plane.secret())));
  }

  @Test
  void wrongSecretIsAudited() {
    AwsCredentials outdated = AwsBasicCredentials.create(plane.keyId(), "outdated");
    refused(403, "InvalidSignatureException", plane.request(outdated, "DeleteACL", BODY));
    JsonNode entry = plane.call("DescribeAuditLog", "{Succeeded:false}").at("/Entries/0");
    assertEquals(
        List.of(plane.keyId(), "127.0.0.1", "DeleteACL", "InvalidSignatureException"),
        Stream.of("AccessKeyId", "Address", "Action", "Outcome")
            .map(name -> entry.get(name).asText())
            .toList());
  }

  @Test
  void bodyOrActionThatWasNotSigned() {
    refused(
        403,
        "InvalidSignatureException",
        signed().POST(HttpRequest.BodyPublishers.ofString(BODY + " ")));
    refused(
        403,
        "InvalidSignatureException",
        plane
            .request(plane.credentials(), "DescribeACLs", BODY)
            .setHeader("X-Amz-Target", "AmazonMemoryDB.CreateACL"));
  }

  @Test
  void expiredOrFutureSignature() {
    refused(403, "InvalidSignatureException", signedAt(-6, BODY));
    refused(403, "InvalidSignatureException", signedAt(7, BODY));
  }

  @Test
  void crossSiteRequest() {
    refused(403, "AccessDeniedException", signed().header("Origin", "https://other.example"));
  }

  @Test
  void oversizedBodyWithOrWithoutLength() {
    String big = BODY + " ".repeat(3 << 20);
    refused(413, "RequestEntityTooLargeException", signedAt(0, big));
    refused(
        413,
        "RequestEntityTooLargeException",
        signedAt(0, big)
            .POST(
                HttpRequest.BodyPublishers.ofInputStream(
                    () -> new ByteArrayInputStream(big.getBytes(UTF_8)))));
  }

  @Test
  void malformedBody() {
    for (String body : List.of("{", "[]", "null", " ", BODY + BODY, "[".repeat(100_000))) {
      refused(400, "SerializationException", signedAt(0, body));
    }
    for (String body :
        List.of(
            "{}",
            "{ACLName:[]}",
            "{ACLName:'a', Color:1}",
            "{ACLName:'a', Tags:[null]}",
            "{ACLName:'a', Tags:[{}]}")) {
      assertEquals("InvalidParameterValueException", plane.refusal("CreateACL", body).type());
    }
  }

  @Test
  void readOnlyKeyOnAWrite() {
    AwsCredentials reader = PlaneClient.key(plane.call("CreateAccessKey", "{Role:'read-only'}"));
    assertFalse(
        PlaneClient.send(plane.request(reader, "DescribeAccessKeys", "{}"))
            .toString()
            .contains("Secret"));
    refused(
        403,
        "AccessDeniedException",
        plane.request(reader, "CreateAccessKey", "{Role:'administrator'}"));
    plane.createCluster("hooked", "SnsTopicArn:'" + plane.url() + "/token'");
    assertEquals(
        List.of(plane.url()),
        PlaneClient.send(plane.request(reader, "DescribeClusters", "{}"))
            .findValuesAsText("SnsTopicArn"));
    refused(403, "AccessDeniedException", signedBy(reader));
    JsonNode entry = plane.call("DescribeAuditLog", "{}").at("/Entries/0");
    assertEquals(
        List.of(reader.accessKeyId(), "CreateACL", "intruder", "AccessDeniedException"),
        Stream.of("AccessKeyId", "Action", "Resource", "Outcome")
            .map(name -> entry.get(name).asText())
            .toList());
  }

  @Test
  void rotatedKeyAfterItsGracePeriod() throws IOException {
    AwsCredentials first = plane.credentials();
    AwsCredentials second =
        PlaneClient.key(plane.call("RotateAccessKey", "{AccessKeyId:'" + plane.keyId() + "'}"));
    assertEquals(second, plane.credentials());
    plane.call("RotateAccessKey", "{GraceSeconds:0, AccessKeyId:'" + plane.keyId() + "'}");

    assertTrue(PlaneClient.send(plane.request(first, "DescribeACLs", "{}")).has("ACLs"));
    refused(403, "UnrecognizedClientException", signedBy(second));
    assertTrue(
        plane
            .refusal("DeleteAccessKey", "{AccessKeyId:'" + plane.keyId() + "'}")
            .getMessage()
            .contains("last administrator"));
    assertEquals(
        PosixFilePermissions.fromString("rw-------"),
        Files.getPosixFilePermissions(directory.resolve("credentials")));
  }

  private static HttpRequest.Builder signed() {
    return signedBy(plane.credentials());
  }

  private static HttpRequest.Builder signedBy(AwsCredentials key) {
    return plane.request(key, "CreateACL", BODY);
  }

  private static HttpRequest.Builder signedAt(int minutes, String body) {
    Clock clock = Clock.offset(Clock.systemUTC(), Duration.ofMinutes(minutes));
    return new SignedRequests(URI.create(plane.url()), plane.credentials(), clock)
        .request("CreateACL", body.getBytes(UTF_8));
  }

  private static void refused(int status, String type, HttpRequest.Builder request) {
    ApiException error = assertThrows(ApiException.class, () -> PlaneClient.send(request));
    assertEquals(status + " " + type, error.status() + " " + error.type(), error.getMessage());
  }
}
