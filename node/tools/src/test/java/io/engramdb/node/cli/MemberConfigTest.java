package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Sha256;
import io.engramdb.node.config.ConfigFile;
import io.engramdb.node.config.ConfigSources;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.ClusterFile;
import io.engramdb.node.orchestration.local.ClusterMember;
import io.engramdb.node.orchestration.local.ClusterPlan;
import io.engramdb.node.orchestration.local.MemberConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What a server reads from the file that {@code engram up} writes. */
@NullMarked
class MemberConfigTest {
  @CommandLine.Command
  private static final class Up {
    @CommandLine.Mixin UpOptions options = new UpOptions();
  }

  @Test
  void rewrittenSettingsSurviveLaterStarts(@TempDir Path root) throws Exception {
    ClusterFile cluster = plan("--heap", "256m");
    Map<String, String> changed =
        Map.of("maxmemory", "1000000", "maxmemory-policy", "volatile-lru", "masterauth", "ä \"b");
    Configuration running = regenerate(root, cluster);
    for (Map.Entry<String, String> each : changed.entrySet()) {
      running.set(
          List.of(
              new Configuration.Assignment(running.table().find(each.getKey()), each.getValue())));
    }
    ConfigFile.rewrite(running);
    for (int i = 0; i < 2; i++) {
      Configuration restarted = regenerate(root, cluster);
      changed.forEach((name, value) -> assertEquals(value, restarted.text(name)));
    }
  }

  @Test
  void generatedValuesFollowTheClusterFile(@TempDir Path root) throws Exception {
    regenerate(root, plan("--heap", "256m"));
    ClusterFile larger = plan("--heap", "512m");
    assertEquals(
        MemberConfig.maxDataBytes(larger.settings()), regenerate(root, larger).number("maxmemory"));
  }

  @Test
  void setTakesAnyDirective(@TempDir Path root) throws Exception {
    Configuration read =
        regenerate(
            root,
            plan(
                "--set=lua-time-limit=70",
                "--set=protected-mode=yes",
                "--set=client-output-buffer-limit=pubsub 3 2 1",
                "--set=user=app on >pw +get"));
    assertEquals(70, read.number("busy-reply-threshold"));
    assertTrue(read.flag("protected-mode"));
    assertTrue(read.text("client-output-buffer-limit").endsWith("pubsub 3 2 1"));
    assertEquals(List.of("app on >pw +get"), read.lines("user"));
  }

  @Test
  void aNewClusterReportsRedis88AndAStoredOneKeeps72(@TempDir Path root) throws Exception {
    String identity = "server-identity";
    ClusterFile created = plan();
    assertEquals("redis-8.8", regenerate(root, created).text(identity));
    assertEquals(
        "valkey-9.1", regenerate(root, plan("--set=Server-Identity=valkey-9.1")).text(identity));
    ClusterFile stored =
        ClusterPlan.create(created.settings().toBuilder().directives(Map.of()).build());
    assertEquals("redis-7.2", regenerate(root, stored).text(identity));
  }

  @Test
  void multiKeyCommandsAreAtomicInANewCluster(@TempDir Path root) throws Exception {
    assertTrue(isAtomic(root));
    ClusterFile created = ClusterPlan.create(plan().settings().forNewCluster());
    assertTrue(regenerate(root, created).flag("atomic-multi-key-strict"));
    ClusterFile ofRelease04 = plan("--set=atomic-multi-key=yes");
    assertFalse(regenerate(root, ofRelease04).flag("atomic-multi-key-strict"));
    assertFalse(isAtomic(root, "--set=Atomic-Multi-Key=no"));
  }

  private static boolean isAtomic(Path root, String... flags) throws Exception {
    ClusterFile cluster = ClusterPlan.create(plan(flags).settings().forNewCluster());
    return regenerate(root, cluster).flag("atomic-multi-key");
  }

  private static ClusterFile plan(String... flags) {
    UpOptions options = CommandLine.populateCommand(new Up(), flags).options;
    options.check();
    return ClusterPlan.create(options.forNewCluster());
  }

  private static Configuration regenerate(Path root, ClusterFile cluster) throws Exception {
    ClusterDirectory files = new ClusterDirectory(root);
    ClusterMember member = cluster.members().getFirst();
    MemberConfig.write(files, cluster, member);
    return ConfigSources.load(
        ConfigTable.standard(), files.configFile(member), Map.of(), List.of());
  }

  @Test
  void theDefaultUserIsDefinedOnce(@TempDir Path root) throws Exception {
    List<String> users = regenerate(root, plan("--user=default", "--password=x")).lines("user");
    assertEquals(1, users.size());
    assertTrue(users.getFirst().startsWith("default on #"));
  }

  @Test
  void noDirectiveHoldsThePasswordOfANamedUser(@TempDir Path root) throws Exception {
    Configuration read = regenerate(root, plan("--shards=2", "--password=sesame", "--user=shop"));
    for (String name : read.table().names()) {
      assertFalse(read.shown(name).contains("sesame"), name);
    }
    assertTrue(read.lines("user").getLast().contains(" on #" + Sha256.hex("sesame")));
  }

  @Test
  void theDefaultUsersPasswordIsRequirepass(@TempDir Path root) throws Exception {
    assertEquals("sesame", regenerate(root, plan("--password=sesame")).text("requirepass"));
  }
}
