package io.engramdb.control;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.it.harness.Builds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code KmsKeyId} encrypts the disks of new clusters, and those of the previous release's. */
@Tag("long")
class KmsKeyIT {
  private static final String VALUE = "Ada-Lovelace-1815";

  @Test
  void anUpgradedAndARestoredClusterKeepNoPlaintext(@TempDir Path temp) throws IOException {
    Path plane = temp.resolve("plane");
    Path release = Builds.previousWithControlPlane(temp);
    try (ServeProcess serve = ServeProcess.startRelease(release, plane)) {
      serve.call("CreateBackupKey", "{KeyId:'vault'}");
      serve.createCluster("shop", "KmsKeyId:'vault', SnapshotRetentionLimit:1");
      serve.awaitCluster("shop", "available");
      try (var client = serve.connect("shop")) {
        client.set("customer", VALUE);
      }
      assertFalse(filesWithValue(plane).isEmpty());

      serve.upgrade();
      serve.awaitEvent("shop", "ServiceUpdateAvailable");
      assertEquals("pending", serve.cluster("shop").path("DiskEncryption").asText());
      JsonNode update = serve.call("DescribeServiceUpdates", "{}").findValue("ServiceUpdateName");
      serve.call(
          "BatchUpdateCluster",
          "{ClusterNames:['shop'], ServiceUpdate:{ServiceUpdateNameToApply:" + update + "}}");
      awaitEncrypted(serve, "shop");

      serve.call("CreateSnapshot", "{ClusterName:'shop', SnapshotName:'copy'}");
      serve.awaitSnapshot("copy", "available");
      serve.createCluster("again", "KmsKeyId:'alias/vault', SnapshotName:'copy'");
      awaitEncrypted(serve, "again");
      serve.stopClusters();
      assertEquals(List.of(), filesWithValue(plane));
    }
  }

  private static void awaitEncrypted(ServeProcess serve, String name) {
    PlaneClient.poll(
        () -> serve.cluster(name),
        cluster -> cluster.path("DiskEncryption").asText().equals("enabled"));
    serve.awaitCluster(name, "available");
    try (var client = serve.connect(name)) {
      assertEquals(VALUE, client.get("customer"));
    }
  }

  private static List<Path> filesWithValue(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, ISO_8859_1).contains(VALUE)) {
          found.add(file);
        }
      }
    }
    return found;
  }
}
