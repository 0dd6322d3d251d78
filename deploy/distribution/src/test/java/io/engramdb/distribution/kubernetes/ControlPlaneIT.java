package io.engramdb.distribution.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.api.Json;
import io.engramdb.distribution.kubernetes.harness.Kubernetes;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.SeaweedServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** The API and the console's queries, served by the chart's control plane with its own RBAC. */
@Tag("long")
@Tag("kubernetes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@NullMarked
class ControlPlaneIT {
  private static final String S3_KEY = "test-key";
  private static final String S3_SECRET = "test-secret";
  private static final String PASSWORD = "sixteen-characters";
  private static final int LARGE_KEYS = 900;
  private static final String LARGE_VALUE = "v".repeat(100_000);

  private SeaweedServer seaweed;
  private S3Client s3;
  private Kubernetes kube;
  private String s3Address;
  private ControlPlanePod plane;

  @BeforeAll
  void install(@TempDir Path directory) throws IOException {
    seaweed = new SeaweedServer(directory, S3_KEY, S3_SECRET);
    s3 =
        S3Client.builder()
            .endpointOverride(URI.create("http://127.0.0.1:" + seaweed.port()))
            .region(Region.US_EAST_1)
            .forcePathStyle(true)
            .httpClientBuilder(Apache5HttpClient.builder())
            .credentialsProvider(
                StaticCredentialsProvider.create(AwsBasicCredentials.create(S3_KEY, S3_SECRET)))
            .build();
    kube = Kubernetes.start("control-plane");
    // A restore fails on purpose, and a killed control plane may still hold the store.
    kube.tolerateExit(1);
    s3Address = kube.expose(seaweed.port());
    kube.kubectl(
        "create",
        "secret",
        "generic",
        "s3",
        "--from-literal=AWS_ACCESS_KEY_ID=" + S3_KEY,
        "--from-literal=AWS_SECRET_ACCESS_KEY=" + S3_SECRET);
    kube.installChart(
        """
        controlPlane:
          enabled: true
          backupStore: s3://data/backups
          credentialsSecret: s3
          s3Endpoint: http://%s
          nodeTypes: |
            db.small 128m
            db.medium 256m
          clusterTemplate: {size: {storage: 1Gi}, pod: {javaOptions: '%s'}}
        """
            .formatted(s3Address, Kubernetes.JAVA_OPTIONS));
    kube.await("the bucket", () -> s3.createBucket(bucket -> bucket.bucket("data")) != null);
    plane = new ControlPlanePod(kube);
    plane.call("CreateBackupKey", "{KeyId:'vault'}");
  }

  @AfterEach
  void checkPermissions() throws IOException {
    assertEquals(List.of(), kube.forbiddenRequests());
  }

  @AfterAll
  void stop() throws IOException {
    try (SeaweedServer _ = seaweed;
        Kubernetes _ = kube) {
      s3.close();
    }
  }

  @Test
  void managesAClusterFromCreationToItsFinalSnapshot() throws IOException {
    plane.call(
        "CreateUser",
        "{UserName:'app', AccessString:'on ~* &* +@all', AuthenticationMode:{Type:'password',"
            + " Passwords:['"
            + PASSWORD
            + "']}}");
    plane.call("CreateACL", "{ACLName:'apps', UserNames:['app']}");
    plane.call("CreateSecurityGroup", "{SecurityGroupId:'sg-app', Cidrs:['10.1.2.3/16']}");
    plane.call("CreateParameterGroup", "{ParameterGroupName:'tuned', Family:'memorydb_redis7'}");
    assertContains(
        "always 6379",
        plane.refusal("CreateCluster", ControlPlanePod.creation("shop", "Port:7000")));
    plane.create(
        "shop",
        "ACLName:'apps', TLSEnabled:true, NumReplicasPerShard:1, SingleNode:false,"
            + " SecurityGroupIds:['sg-app'], ParameterGroupName:'tuned', KmsKeyId:'vault'");
    JsonNode shop = plane.awaitCluster("shop", "available");
    assertEquals(
        "shop-endpoint.engram.svc.cluster.local", shop.at("/ProxyEndpoint/Address").asText());
    JsonNode health = plane.call("DescribeClusterHealth", "{ClusterName:'shop'}");
    assertTrue(health.at("/Shards/0/SurvivesZoneLoss").asBoolean(), health::toString);
    Endpoint app =
        new Endpoint(
            "127.0.0.1",
            kube.forward("shop-endpoint", 6379),
            Endpoint.trusting(kube.write("shop-ca.crt", health.get("CaCertificate").asText())),
            "app",
            PASSWORD);
    write(app, "kept");
    checkPolicy(app);
    checkConsole();

    plane.call("FailoverShard", "{ClusterName:'shop', ShardName:'0001'}");
    plane.awaitEvent("shop", "FailoverComplete");
    plane.awaitCluster("shop", "available");
    assertNotEquals(
        primary(health), primary(plane.call("DescribeClusterHealth", "{ClusterName:'shop'}")));

    plane.call("UpdateCluster", "{ClusterName:'shop', ShardConfiguration:{ShardCount:2}}");
    plane.kill();
    assertEquals(
        List.of("available", "available", "available"),
        plane.awaitCluster("shop", "available").at("/Shards/1").findValuesAsText("Status"));
    assertValues(app, "kept");

    write(app, "last");
    plane.delete("shop", "FinalSnapshotName:'last',");
    awaitNoObjects("shop");
    plane.create("shop", "SnapshotName:'last', NumShards:1");
    assertRestored("shop", "last");
  }

  private void checkPolicy(Endpoint app) throws IOException {
    assertContains(
        "NOAUTH",
        call(new Endpoint(app.host(), app.port(), app.tls(), null, null), "GET", "a").text());
    assertEquals("10.1.0.0/16", allowedRanges("shop"));
    plane.call("UpdateSecurityGroup", "{SecurityGroupId:'sg-app', Cidrs:['2001:db8::1']}");
    plane.call(
        "UpdateParameterGroup",
        "{ParameterGroupName:'tuned', ParameterNameValues:[{ParameterName:'slowlog-max-len',"
            + " ParameterValue:'77'}]}");
    plane.awaitCluster("shop", "available");
    assertEquals("2001:db8::1/128", allowedRanges("shop"));
    assertEquals("77", call(app, "CONFIG", "GET", "slowlog-max-len").texts().getLast());
  }

  private void checkConsole() {
    String shop = "{ClusterName:'shop'}";
    kube.await(
        "a sample",
        () -> plane.read("DescribeClusterUsage", shop).at("/Metrics/keys").asInt() == 2);
    kube.await(
        "a verdict",
        () -> plane.read("DescribeClusterVerdict", shop).at("/Checks/tls").asText().equals("pass"));
    assertEquals(2, plane.query("DescribeMetrics", "{ClusterName:'shop'}").get("Results").size());
    assertEquals(
        2, plane.query("ScanKeys", "{ClusterName:'shop', Pattern:'*'}").get("Keys").size());
  }

  @Test
  void restoresFromEverySource() throws IOException {
    DateTimeFormatter minute =
        DateTimeFormatter.ofPattern("HH:mm", Locale.ROOT).withZone(ZoneOffset.UTC);
    plane.create("origin", "");
    plane.awaitCluster("origin", "available");
    assertEquals("0.0.0.0/0 ::/0", allowedRanges("origin"));
    Endpoint origin = open("origin");
    write(origin, "first");
    plane.call("CreateSnapshot", "{ClusterName:'origin', SnapshotName:'first', KmsKeyId:'vault'}");
    plane.awaitSnapshot("first");
    plane.call(
        "CopySnapshot",
        "{SourceSnapshotName:'first', TargetSnapshotName:'out', TargetBucket:'data'}");
    plane.awaitEvent("origin", "SnapshotExportComplete");
    byte[] rdb = s3.getObjectAsBytes(get -> get.bucket("data").key("out-0001.rdb")).asByteArray();
    plane.create("exported", "SnapshotArns:['arn:aws:s3:::data/out-0001.rdb']");
    plane.create(
        "uploaded",
        "KmsKeyId:'vault', SnapshotArns:[" + plane.console("uploads", rdb).get("Arn") + "]");
    assertRestored("exported", "first");
    Await.until(
        "the disks are encrypted",
        Duration.ofMinutes(1),
        () ->
            plane
                .awaitCluster("uploaded", "available")
                .path("DiskEncryption")
                .asText()
                .equals("enabled"));
    assertRestored("uploaded", "first");

    plane.update(
        "origin",
        "SnapshotRetentionLimit:1, SnapshotWindow:'%s-%s'"
            .formatted(
                minute.format(Instant.now().minusSeconds(3600)),
                minute.format(Instant.now().plusSeconds(3600))));
    String automated = "{Source:'system', ClusterName:'origin'}";
    kube.await(
        "a daily snapshot",
        () -> plane.read("DescribeSnapshots", automated).findValue("Name") != null);
    write(origin, "wanted");
    Instant moment = Instant.now().plusMillis(250);
    Await.passes(Duration.ofMillis(500));
    write(origin, "too late");
    plane.create("past", "RestoreFrom:{ClusterName:'origin', Time:" + Json.write(moment) + "}");
    plane.create(
        "daily",
        "SnapshotName:" + plane.call("DescribeSnapshots", automated).at("/Snapshots/0/Name"));
    assertRestored("past", "wanted");
    assertRestored("daily", "first");

    plane.create(
        "bad",
        "SnapshotArns:[" + plane.console("uploads", "REDIS0099".getBytes(UTF_8)).get("Arn") + "]");
    plane.awaitCluster("bad", "restore-failed");
    assertContains("version", plane.awaitEvent("bad", "ClusterRestoreFailed"));
    plane.delete("bad", "");
    plane.delete("origin", "");
    awaitNoObjects("bad");
    assertEquals(List.of(), objects("backups/clusters/bad-"));
    assertEquals(List.of(), objects("backups/clusters/origin-"));
  }

  @Test
  void resizesAndUpgradesAnAdoptedCluster() throws IOException {
    ClusterResource legacy = new ClusterResource(kube, "legacy");
    kube.pushImage("localhost/engram:old");
    kube.kubectl("create", "secret", "generic", "old-key", "--from-literal=key=" + "5a".repeat(32));
    legacy.apply(
        ClusterResource.SMALL
            + ", replicas: 0, singleNode: true, image: 'localhost/engram:old', backup: {store:"
            + " 's3://data/legacy?region=us-east-1&endpoint=http://%s',".formatted(s3Address)
            + " access: {credentialsSecret: s3, keySecret: old-key}}");
    legacy.awaitReady();
    Endpoint endpoint = legacy.endpoint();
    write(endpoint, "kept");
    assertContains(
        "ClusterAlreadyExistsFault",
        plane.refusal("CreateCluster", ControlPlanePod.creation("legacy", "")));
    assertContains("ClusterNotFoundFault", plane.refusal("AdoptCluster", "{ClusterName:'none'}"));
    plane.call("AdoptCluster", "{ClusterName:'legacy'}");
    assertEquals(
        7, plane.awaitCluster("legacy", "available").get("SnapshotRetentionLimit").asInt());
    assertContains(
        "authentication: External",
        plane.refusal("UpdateCluster", "{ClusterName:'legacy', ACLName:'open-access'}"));

    // Seven times the data of db.medium exceeds the volume of 1 GiB.
    kube.kubectl("patch", "storageclass", "standard", "--patch={\"allowVolumeExpansion\":true}");
    plane.update("legacy", "NodeType:'db.medium'");
    String requested = "--output=jsonpath={.spec.resources.requests.storage}";
    assertEquals("2Gi", kube.kubectl("get", "pvc", "legacy-s1-m1", requested));
    fill(endpoint);
    JsonNode refused = plane.update("legacy", "NodeType:'db.small'");
    assertContains("would not fit", refused.path("StatusReason").asText());
    assertEquals("db.medium", refused.get("NodeType").asText());
    assertEquals(
        "256Mi", kube.kubectl("get", "engram", "legacy", "--output=jsonpath={.spec.size.heap}"));

    plane.awaitEvent("legacy", "ServiceUpdateAvailable");
    JsonNode update =
        plane
            .call("DescribeServiceUpdates", "{ClusterNames:['legacy']}")
            .findValue("ServiceUpdateName");
    plane.call(
        "BatchUpdateCluster",
        "{ClusterNames:['legacy'], ServiceUpdate:{ServiceUpdateNameToApply:" + update + "}}");
    plane.awaitEvent("legacy", "ServiceUpdateComplete");
    assertFalse(legacy.members("primary").getFirst().image().endsWith(":old"));
    assertValues(endpoint, "kept");

    Set<String> volumes = legacy.namesOf("pvc");
    plane.delete("legacy", "");
    assertEquals(Set.of(), legacy.namesOf("pods"));
    assertEquals(volumes, legacy.namesOf("pvc"));
    assertNotEquals(List.of(), objects("legacy/"));
    assertContains(
        "legacy-inventory", plane.refusal("CreateCluster", ControlPlanePod.creation("legacy", "")));
  }

  @Test
  void switchesDataTieringOffOnceTheDataFits() throws IOException {
    plane.create("tiered", "DataTiering:true");
    plane.awaitCluster("tiered", "available");
    Endpoint endpoint = open("tiered");
    write(endpoint, "kept");
    fill(endpoint);
    JsonNode counters = plane.query("DescribeMetrics", "{ClusterName:'tiered'}");
    assertTrue(counters.findValue("FlashItems").asInt() > 0, counters::toString);
    JsonNode refused = plane.update("tiered", "DataTiering:false");
    assertContains("would not fit", refused.path("StatusReason").asText());
    assertEquals("true", refused.get("DataTiering").asText());

    plane.delete("tiered", "FinalSnapshotName:'large',");
    plane.create("tiered", "SnapshotName:'large', DataTiering:true");
    plane.awaitCluster("tiered", "available");
    assertValues(endpoint, "kept");

    try (RespClient client = RespClient.connect(endpoint)) {
      for (int i = 0; i < LARGE_KEYS; i++) {
        assertEquals(LARGE_VALUE, client.call("GETDEL", "large:" + i).text());
      }
    }
    assertEquals("false", plane.update("tiered", "DataTiering:false").get("DataTiering").asText());
    assertValues(endpoint, "kept");
    assertFalse(
        plane.query("DescribeMetrics", "{ClusterName:'tiered'}").findValue("Tiered").asBoolean());
    plane.delete("tiered", "");
  }

  @Test
  void linksAndRemovesRegionsThroughTheOperator() throws IOException {
    plane.call(
        "CreateMultiRegionCluster",
        "{MultiRegionClusterNameSuffix:'shop', NodeType:'db.small', TLSEnabled:false}");
    write(createRegion("eu"), "copied");
    Endpoint us = createRegion("us");
    assertValues(us, "copied");
    JsonNode links = plane.query("DescribeRegionLinks", "{ClusterName:'us'}");
    assertEquals(List.of("up"), links.findValuesAsText("State"), links::toString);

    write(open("eu"), "handed over");
    plane.delete("eu", "");
    assertValues(us, "handed over");
    assertEquals("", kube.kubectl("get", "engram", "us", "--output=jsonpath={.spec.regions}"));

    // Without an operator the removal cannot begin, so the region is still there to be abandoned.
    assertValues(createRegion("ap"), "handed over");
    kube.kubectl("scale", "deployment", "engram-operator", "--replicas=0");
    kube.await("the operator ends", () -> !kube.kubectl("get", "pods").contains("engram-operator"));
    plane.call("DeleteCluster", "{ClusterName:'ap'}");
    plane.call("AbandonRegionalCluster", "{ClusterName:'ap'}");
    plane.kill();
    kube.await(
        "ap is declared dead",
        () -> kube.kubectl("get", "engram/us", "--output=jsonpath={..state}").contains("Dead"));
    kube.kubectl("scale", "deployment", "engram-operator", "--replicas=1");
    awaitNoObjects("ap-");
    assertEquals("OK", call(us, "FLUSHALL").text());
    plane.delete("us", "");
  }

  private Endpoint createRegion(String name) throws IOException {
    plane.create(name, "MultiRegionClusterName:'engram-shop', Region:'" + name + "'");
    plane.awaitCluster(name, "available");
    return open(name);
  }

  private void assertRestored(String cluster, String value) throws IOException {
    plane.awaitCluster(cluster, "available");
    assertValues(open(cluster), value);
    assertEquals(List.of(), objects("backups/clusters/" + cluster + "-"));
    plane.delete(cluster, "");
  }

  private void awaitNoObjects(String cluster) {
    kube.await(
        "no objects of " + cluster,
        () ->
            !kube.kubectl("get", "engram,pods,pvc,secrets,configmaps", "--output=name")
                .contains("/" + cluster));
  }

  private String allowedRanges(String cluster) {
    return kube.kubectl("get", "networkpolicy", cluster + "-members", "--output=jsonpath={..cidr}");
  }

  private List<String> objects(String prefix) {
    return s3.listObjectsV2(list -> list.bucket("data").prefix(prefix)).contents().stream()
        .map(S3Object::key)
        .toList();
  }

  private static String primary(JsonNode health) {
    return health
        .findValuesAsText("Address")
        .get(health.findValuesAsText("Role").indexOf("primary"));
  }

  private Endpoint open(String cluster) throws IOException {
    return Endpoint.plain(kube.forward(cluster + "-endpoint", 6379));
  }

  /** With two shards, the keys a and b are on different ones. */
  private void write(Endpoint endpoint, String value) throws IOException {
    awaitService(endpoint);
    call(endpoint, "SET", "a", value).orFail();
    call(endpoint, "SET", "b", value).orFail();
  }

  /** Writes more than the memory of db.small holds. */
  private void fill(Endpoint endpoint) throws IOException {
    awaitService(endpoint);
    try (RespClient client = RespClient.connect(endpoint)) {
      for (int i = 0; i < LARGE_KEYS; i++) {
        client.call("SET", "large:" + i, LARGE_VALUE).orFail();
      }
    }
  }

  private void assertValues(Endpoint endpoint, String value) throws IOException {
    awaitService(endpoint);
    assertEquals(value, call(endpoint, "GET", "a").text());
    assertEquals(value, call(endpoint, "GET", "b").text());
  }

  /** A Service gains a pod only after its next readiness probe. */
  private void awaitService(Endpoint endpoint) {
    kube.await("the Service", () -> !call(endpoint, "PING").isError());
  }

  private static Reply call(Endpoint target, String... command) throws IOException {
    try (RespClient client = RespClient.connect(target)) {
      return client.call(command);
    }
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }
}
