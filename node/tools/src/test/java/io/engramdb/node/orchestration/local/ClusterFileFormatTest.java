package io.engramdb.node.orchestration.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.Phase;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads files that were copied from running clusters: format 1 from release 023cf1c during a
 * scale-out, format 2 during a removal of replicas.
 */
@NullMarked
class ClusterFileFormatTest {

  @TempDir Path temp;

  private static String fixture(int format) throws IOException {
    try (InputStream in =
        ClusterFileFormatTest.class.getResourceAsStream(
            "/cluster-files/format-" + format + ".json")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private ClusterFile read(String text) throws IOException {
    Path file = Files.writeString(temp.resolve("cluster.json"), text);
    ClusterDirectory files = new ClusterDirectory(temp);
    ClusterFile cluster = files.read();
    assertEquals(text, Files.readString(file));
    files.write(cluster);
    assertEquals(cluster, files.read());
    return cluster;
  }

  private static List<String> shards(ClusterFile cluster) {
    ClusterFile stored =
        cluster.withSettings(
            cluster.settings().toBuilder().directives(Map.of("snapshot-store", "file:/s")).build());
    return cluster.shards().stream()
        .map(
            shard ->
                shard.phase()
                    + " ["
                    + shard.initialSlots()
                    + "] "
                    + stored.directives(shard).get("snapshot-store"))
        .toList();
  }

  @Test
  void format1KeepsSlotsStoresAndUnservedShards() throws IOException {
    assertEquals(
        List.of("ACTIVE [0-16383] file:/s", "NEW [] file:/s/shard-2"), shards(read(fixture(1))));
    assertEquals(
        List.of("ACTIVE [0-8191] file:/s/shard-1", "ACTIVE [8192-16383] file:/s/shard-2"),
        shards(read(fixture(1).replaceAll("\"(born|fresh)Shards\" : 1,", ""))));
  }

  @Test
  void format1KeepsAnInterruptedReplacement() throws IOException {
    String replacement = "{\"replacement\": {\"lost\": \"old\", \"successor\": \"node-b\"},";
    ClusterMember successor = read(replacement + fixture(1).substring(1)).requireMember("node-b");
    assertEquals(Phase.NEW, successor.phase());
    assertEquals("old", successor.replaces());
  }

  @Test
  void format2KeepsAnInterruptedRemoval() throws IOException {
    ClusterFile cluster = read(fixture(2));
    assertEquals(0, cluster.settings().replicas());
    assertEquals(List.of("node-c"), cluster.retired());
    assertEquals(Phase.LEAVING, cluster.requireMember("node-b").phase());
  }

  @Test
  void damagedFilesAreNamed() throws IOException {
    for (String text :
        List.of(
            "",
            "null",
            "[]",
            "{\"format\":1}",
            "{\"format\":2}",
            fixture(2).replace("node-b", ".."),
            fixture(2).replace("160m", "much"))) {
      assertTrue(
          assertThrows(AdminException.class, () -> read(text))
              .getMessage()
              .contains("cluster.json"));
    }
  }
}
