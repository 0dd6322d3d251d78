package io.engramdb.node.orchestration.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.config.ConfigSources;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.orchestration.Phase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterDirectoryTest {
  @TempDir Path temp;

  @Test
  void whatIsWrittenIsReadBack() {
    ClusterDirectory files = new ClusterDirectory(temp.resolve("made"));
    ClusterFile cluster = ClusterPlan.create(Samples.settings(1));
    files.write(cluster);
    assertEquals(cluster, files.read());
  }

  @Test
  void anExchangeIsRememberedUntilItIsComplete() {
    ClusterDirectory files = new ClusterDirectory(temp);
    ClusterFile cluster = ClusterPlan.create(Samples.settings(2));
    ClusterMember lost = cluster.members().get(1);
    ClusterMember successor = ClusterPlan.successor(lost);
    files.write(cluster.replacing(lost, successor));
    ClusterFile read = files.read();
    assertEquals(lost.name(), read.members().get(1).replaces());
    assertEquals(successor, read.members().get(1));
    assertTrue(read.member(lost.name()).isEmpty());
    new LocalProvisioner(files, _ -> {}).setPhase(successor.name(), Phase.ACTIVE);
    assertNull(files.read().members().get(1).replaces());
  }

  @Test
  void aClusterThatIsOlderThanTheMonitoringPortHasNone() throws IOException {
    ClusterDirectory files = new ClusterDirectory(temp);
    ClusterFile cluster = ClusterPlan.create(Samples.settings(2));
    files.write(cluster);
    assertEquals("127.0.0.1:9123", cluster.addresses(cluster::metricsPort).getLast());
    Path file = temp.resolve("cluster.json");
    String text = Files.readString(file);
    String older = text.replaceAll("\"metricsPort\"\\s*:\\s*9121,", "");
    assertNotEquals(text, older);
    Files.writeString(file, older);
    ClusterFile read = files.read();
    assertEquals(0, read.settings().metricsPort());
    assertEquals(List.of(), read.addresses(read::metricsPort));
  }

  @Test
  void aVoterWhoseDirectoryIsGoneIsMissedOnceOthersHaveRun() throws IOException {
    ClusterDirectory files = new ClusterDirectory(temp);
    ClusterFile cluster = ClusterPlan.create(Samples.withSnapshotter(1));
    assertFalse(files.lacksVoter(cluster.members()), "nothing was made yet");
    ClusterMember first = cluster.members().getFirst();
    MemberConfig.write(files, cluster, first);
    assertFalse(files.lacksVoter(cluster.members()), "nobody has run");
    Files.createDirectory(files.of(first).resolve("log"));
    assertTrue(files.lacksVoter(cluster.members()));
    for (ClusterMember each : cluster.members()) {
      if (!each.role().equals(ClusterMember.SNAPSHOTTER)) {
        MemberConfig.write(files, cluster, each);
      }
    }
    assertFalse(files.lacksVoter(cluster.members()), "a snapshotter has promised nothing");
  }

  @Test
  void onlyTheOwnerReadsWhatHoldsAPassword() throws IOException {
    ClusterDirectory files = new ClusterDirectory(temp);
    ClusterFile cluster = ClusterPlan.create(Samples.settings(2));
    files.write(cluster);
    ClusterMember member = cluster.members().getFirst();
    MemberConfig.write(files, cluster, member);
    for (Path file : List.of(temp.resolve("cluster.json"), files.configFile(member))) {
      assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }
    assertFalse(Files.readString(files.configFile(member)).contains("sesame"));
  }

  @Test
  void aDamagedFileIsNamed() throws IOException {
    Path file = Files.writeString(temp.resolve("cluster.json"), "{\"format\":");
    AdminException damaged =
        assertThrows(AdminException.class, () -> new ClusterDirectory(temp).read());
    assertTrue(damaged.getMessage().startsWith(file + " is damaged"), damaged.getMessage());
  }

  @Test
  void aFileOfALaterFormatIsRefused() throws IOException {
    Files.writeString(
        temp.resolve("cluster.json"),
        "{\"format\":3,\"clusterId\":\"\",\"shardId\":\"\",\"members\":[]}");
    AdminException refused =
        assertThrows(AdminException.class, () -> new ClusterDirectory(temp).read());
    assertTrue(refused.getMessage().contains("format 3"), refused.getMessage());
  }

  @Test
  void everyMembersFileIsAcceptedByAServer() throws Exception {
    ClusterDirectory files = new ClusterDirectory(temp.resolve("with blank \" and quote"));
    for (int replicas = 0; replicas <= ClusterPlan.MAX_REPLICAS; replicas++) {
      ClusterFile cluster = ClusterPlan.create(Samples.settings(replicas));
      for (ClusterMember member : cluster.members()) {
        MemberConfig.write(files, cluster, member);
        Configuration configuration =
            ConfigSources.load(
                ConfigTable.standard(),
                files.configFile(member),
                Map.of(),
                List.of("--log-create", "yes"));
        assertEquals(cluster.members().size(), configuration.members().size());
        assertEquals(member.name(), configuration.text("node-name"));
        assertEquals(files.of(member).toString(), configuration.text("dir"));
        assertEquals(300, configuration.number("election-timeout-min-ms"));
        assertTrue(configuration.flag("log-create"));
        if (member.holdsData()) {
          assertEquals(member.port(), configuration.number("tls-port"));
          assertEquals(0, configuration.number("port"));
          assertEquals(9121 + member.port() - 7000, configuration.number("metrics-port"));
          assertEquals(376L << 20, configuration.number("maxmemory"));
        }
      }
    }
  }
}
