package io.engramdb.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.api.Json;
import io.engramdb.it.harness.Builds;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster that another build's {@code engram up} made is adopted, upgraded, healed and resized.
 */
@Tag("long")
class AdoptionIT {
  @TempDir Path directory;

  @Test
  void anAdoptedClusterIsManagedAndKeepsItsData() throws IOException {
    Path cluster = directory.resolve("shop");
    try (ServeProcess serve = ServeProcess.start(directory.resolve("plane"))) {
      serve
          .run(
              PlaneClient.LIMIT,
              List.of(
                  otherBuild().toString(),
                  "up",
                  "--dir=" + cluster,
                  "--port=" + FreePorts.consecutive(10),
                  "--replicas=1",
                  "--heap=256m"))
          .orFail();
      String adopt = Json.write(Map.of("ClusterName", "shop", "Directory", cluster.toString()));
      serve.engram("api", "AdoptCluster", adopt).orFail();
      assertEquals("custom.256m", serve.awaitCluster("shop", "available").get("NodeType").asText());
      assertEquals(
          "ClusterAlreadyExistsFault",
          serve.refusal("AdoptCluster", adopt.replace("\"shop\"", "\"twice\"")).type());
      try (var client = serve.connect("shop")) {
        client.set("customer", "Ada");
      }
      upgradeInTheWindow(serve);
      loseADisk(serve, cluster);
      failTheFinalSnapshot(serve);

      serve.call(
          "UpdateCluster",
          "{ClusterName:'shop', NodeType:'db.t4g.small', ReplicaConfiguration:{ReplicaCount:2},"
              + " SnapshotRetentionLimit:3}");
      assertEquals(3, serve.awaitCluster("shop", "available").findValue("NumberOfNodes").asInt());
      assertTrue(
          List.of(process(serve.member("shop", "primary")).info().arguments().orElseThrow())
              .contains("-Xmx512m"));
      try (var client = serve.connect("shop")) {
        assertEquals("Ada", client.get("customer"));
      }
      Endpoint application = serve.endpoint("shop", "app", "any");
      try (RespClient owner = RespClient.connect(Endpoint.plain(application.port()))) {
        owner.call("ACL", "SETUSER", "app", "on", "nopass", "+@all").orFail();
      }
      assertTrue(rewrite(application).text().contains("managed cluster"));

      serve.call("DeleteCluster", "{ClusterName:'shop'}");
      serve.awaitDeletion("shop");
      serve.engram("up", "--dir=" + cluster).orFail();
      rewrite(application).orFail();
    } finally {
      PlaneClient.stopCluster(cluster);
    }
  }

  private static Reply rewrite(Endpoint application) throws IOException {
    try (RespClient client = RespClient.connect(application)) {
      return client.call("CONFIG", "REWRITE");
    }
  }

  private static void upgradeInTheWindow(ServeProcess serve) {
    serve.awaitEvent("shop", "ServiceUpdateAvailable");
    DateTimeFormatter minute =
        DateTimeFormatter.ofPattern("EEE:HH:mm", Locale.US).withZone(ZoneOffset.UTC);
    serve.call(
        "UpdateCluster",
        "{ClusterName:'shop', MaintenanceWindow:'%s-%s'}"
            .formatted(
                minute.format(Instant.now()), minute.format(Instant.now().plusSeconds(7200))));
    serve.awaitEvent("shop", "ServiceUpdateComplete");
    for (JsonNode member : serve.health("shop").findValue("Members")) {
      assertTrue(
          process(member).info().commandLine().orElseThrow().contains(Settings.root().toString()));
    }
    JsonNode update =
        serve
            .call("DescribeServiceUpdates", "{Status:['complete']}")
            .findValue("ServiceUpdateName");
    JsonNode again =
        serve.call(
            "BatchUpdateCluster",
            "{ClusterNames:['shop','none'], ServiceUpdate:{ServiceUpdateNameToApply:"
                + update
                + "}}");
    assertEquals(
        List.of("InvalidParameterValueException", "ClusterNotFoundFault"),
        again.findValuesAsText("ErrorType"));
  }

  /** Loses the node that has the port of the cluster's endpoint. */
  private void loseADisk(ServeProcess serve, Path cluster) throws IOException {
    JsonNode node = serve.health("shop").at("/Shards/0/Members/0");
    String name = node.get("Name").asText();
    ProcessHandle process = process(node);
    Files.move(cluster.resolve(name), directory.resolve("lost"));
    process.destroyForcibly();
    assertTrue(serve.awaitEvent("shop", "NodeReplaceComplete").contains(name));
    PlaneClient.poll(
        () -> serve.health("shop"), health -> health.findValue("VotersOnline").asInt() == 3);
  }

  private static void failTheFinalSnapshot(ServeProcess serve) throws IOException {
    Path obstacle = Files.createFile(serve.directory().resolve("backups"));
    serve.call("DeleteCluster", "{ClusterName:'shop', FinalSnapshotName:'last'}");
    serve.awaitSnapshot("last", "failed");
    assertTrue(
        serve.awaitCluster("shop", "available").get("StatusReason").asText().contains("was kept"));
    Files.delete(obstacle);
  }

  private static ProcessHandle process(JsonNode member) {
    return ProcessHandle.of(member.get("ProcessId").asLong()).orElseThrow();
  }

  /** Copies the installation, with one more entry in its jar, and returns its launcher. */
  private Path otherBuild() throws IOException {
    return Builds.modified(
        directory.resolve("other-build"),
        jar -> Files.writeString(jar.resolve("marker"), "another build"));
  }
}
