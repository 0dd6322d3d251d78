package io.engramdb.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.RespClient;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4FamilyHttpSigner;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.services.memorydb.MemoryDbClient;

/** The life of one small cluster, driven by the Java SDK. */
@Tag("long")
class SdkWalkIT {
  private static final String TOPIC = "arn:aws:sns:us-east-1:000000000000:events";

  @Test
  void createConfigureFailOverDeleteAndRestore(@TempDir Path directory) throws IOException {
    try (Receiver sns = new Receiver();
        ServeProcess serve =
            ServeProcess.start(directory.resolve("my plane"), "--sns-endpoint", sns.url());
        MemoryDbClient sdk = serve.sdk()) {
      create(serve, sdk);
      assertEquals(
          List.of("east", "west"),
          serve.awaitCluster("shop", "available").findValuesAsText("AvailabilityZone"));
      try (RespClient client =
          RespClient.connect(
              serve.endpoint("shop", "app", PlaneClient.PASSWORD).withPort(primaryPort(serve)))) {
        assertEquals("OK", client.call("SET", "customer", "Ada").text());
        assertTrue(client.call("CONFIG", "GET", "slowlog-max-len").toString().contains("77"));
      }
      checkAccess(serve, sdk);

      int before = primaryPort(serve);
      sdk.failoverShard(shard -> shard.clusterName("shop").shardName("0001"));
      serve.awaitCluster("shop", "available");
      assertNotEquals(before, primaryPort(serve));
      PlaneClient.poll(
          () -> sns.bodies,
          all -> all.contains(TOPIC + " {\"MemoryDB:FailoverComplete\":\"shop\"}"));

      sdk.deleteCluster(cluster -> cluster.clusterName("shop").finalSnapshotName("last"));
      serve.awaitSnapshot("last", "available");
      serve.awaitDeletion("shop");
      assertTrue(FreePorts.isFree(before));
      try (Stream<Path> files = Files.walk(serve.directory().resolve("backups"))) {
        Path rdb = files.filter(file -> file.toString().endsWith(".rdb")).findFirst().orElseThrow();
        assertFalse(new String(Files.readAllBytes(rdb), UTF_8).contains("customer"), "encrypted");
      }
      serve.createCluster("again", "SnapshotName:'last', SecurityGroupIds:['sg-app']");
      serve.awaitCluster("again", "available");
      try (var client = serve.connect("again")) {
        assertEquals("Ada", client.get("customer"));
      }
      assertEquals("-DENIED", reply(serve, "127.0.0.2", ""));
      assertEquals("+PONG\r\n", reply(serve, "127.0.0.3", "PING\r\n"));
      assertFalse(serve.output().contains(serve.secret()));
    }
  }

  private static void create(ServeProcess serve, MemoryDbClient sdk) {
    serve.call("CreateBackupKey", "{KeyId:'vault'}");
    serve.call("CreateSecurityGroup", "{SecurityGroupId:'sg-app', Cidrs:['127.0.0.3']}");
    sdk.createUser(
        user ->
            user.userName("app")
                .accessString("on ~* +@all")
                .authenticationMode(mode -> mode.type("password").passwords(PlaneClient.PASSWORD)));
    sdk.createUser(
        user ->
            user.userName("robot")
                .accessString("on ~* +@read")
                .authenticationMode(mode -> mode.type("iam")));
    sdk.createACL(acl -> acl.aclName("apps").userNames("app", "robot"));
    sdk.createSubnetGroup(
        group -> group.subnetGroupName("zones").subnetIds("east", "west", "north"));
    sdk.createParameterGroup(group -> group.parameterGroupName("tuned").family("memorydb_redis7"));
    serve.call(
        "UpdateParameterGroup",
        "{ParameterGroupName:'tuned', ParameterNameValues:[{ParameterName:'slowlog-max-len',"
            + " ParameterValue:'77'}]}");
    sdk.createCluster(
        cluster ->
            cluster
                .clusterName("shop")
                .nodeType("db.t4g.small")
                .aclName("apps")
                .parameterGroupName("tuned")
                .subnetGroupName("zones")
                .kmsKeyId("vault")
                .snsTopicArn(TOPIC));
  }

  private static void checkAccess(ServeProcess serve, MemoryDbClient sdk) throws IOException {
    try (RespClient client = RespClient.connect(serve.endpoint("shop", null, null))) {
      assertTrue(client.call("GET", "customer").text().startsWith("NOAUTH"));
    }
    String oldKey = serve.keyId();
    String oldToken = token(serve.credentials());
    assertTrue(logsIn(serve, "robot", oldToken));

    sdk.updateACL(acl -> acl.aclName("apps").userNamesToRemove("app"));
    JsonNode reader = serve.call("CreateAccessKey", "{Role:'read-only'}");
    serve.call("RotateAccessKey", "{AccessKeyId:'" + oldKey + "'}");
    serve.awaitCluster("shop", "available");
    assertFalse(logsIn(serve, "app", PlaneClient.PASSWORD));
    assertFalse(logsIn(serve, "robot", token(PlaneClient.key(reader))));
    String secondToken = token(serve.credentials());
    assertTrue(logsIn(serve, "robot", secondToken));

    serve.call("RotateAccessKey", "{GraceSeconds:0, AccessKeyId:'" + serve.keyId() + "'}");
    Await.until(
        "the expired key is revoked",
        PlaneClient.LIMIT,
        () -> !logsIn(serve, "robot", secondToken));
    assertTrue(logsIn(serve, "robot", oldToken));
  }

  private static boolean logsIn(ServeProcess serve, String user, String password)
      throws IOException {
    try (RespClient client = RespClient.connect(serve.endpoint("shop", null, null))) {
      return !client.call("AUTH", user, password).isError();
    }
  }

  private static String reply(ServeProcess serve, String from, String request) throws IOException {
    try (Socket socket =
        new Socket(
            InetAddress.getLoopbackAddress(),
            serve.port("again"),
            InetAddress.ofLiteral(from),
            0)) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readNBytes(7), UTF_8);
    }
  }

  private static String token(AwsCredentials key) {
    SdkHttpRequest connect =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.GET)
            .uri(URI.create("http://shop/?Action=connect&User=robot"))
            .build();
    return AwsV4HttpSigner.create()
        .sign(
            signing ->
                signing
                    .identity(key)
                    .request(connect)
                    .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "memorydb")
                    .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1")
                    .putProperty(
                        AwsV4HttpSigner.AUTH_LOCATION,
                        AwsV4FamilyHttpSigner.AuthLocation.QUERY_STRING)
                    .putProperty(AwsV4HttpSigner.EXPIRATION_DURATION, Duration.ofMinutes(15)))
        .request()
        .getUri()
        .toString()
        .replace("http://", "");
  }

  private static int primaryPort(ServeProcess serve) {
    return serve.member("shop", "primary").get("Port").asInt();
  }
}
