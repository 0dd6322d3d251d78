package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.orchestration.hosts.BundleDirectory;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.ClusterPlan;
import io.engramdb.node.orchestration.local.Samples;
import io.engramdb.node.regions.RegionCluster;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** How commands name regions, and what they refuse. No server runs. */
@NullMarked
class RegionCommandLineTest {
  @TempDir Path temp;

  private static void assertRefused(String command, int code, String expected) {
    CommandRun run = CommandRun.of(command.split(" ", -1));
    assertEquals(code, run.code(), run::toString);
    assertEquals(1, run.err().lines().count(), run::toString);
    assertTrue(run.err().contains(expected), run::toString);
  }

  private void storeStoppedRegions() throws IOException {
    Files.writeString(
        temp.resolve("regions.json"),
        "{\"format\":1,\"pending\":[3],\"seeded\":false,\"snapshotStore\":null}");
    for (String name : List.of("region-1", "region-2")) {
      new ClusterDirectory(temp.resolve(name)).write(ClusterPlan.create(Samples.settings(2)));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "region, 'add, remove, status, verify or conflicts'",
    "region remove, NAME",
    "region add --user ops, --user needs --cluster",
    "region add --cluster eu=nowhere, HOST:PORT",
    "region add --cluster eu=a.invalid:1 --cacert us=ca.crt, no --cluster has the name us",
    "region add --cluster eu=a.invalid:1 --link-address us=b.invalid:1, has the name us",
    "region remove eu --dead --cluster eu=a.invalid:1, the regions that remain",
    "region conflicts --limit 0, from 1 to 10000",
    "region verify --wait-seconds 0, at least 1"
  })
  void wrongUseIsOneLine(String command, String expected) {
    assertRefused(command, ExitCode.USAGE, expected);
  }

  @ParameterizedTest
  @CsvSource({
    "--regions 1, 64, from 2 to 5",
    "--regions 6, 64, from 2 to 5",
    "--regions 2 --set tls-optional=no, 1, links use TLS"
  })
  void aRefusedUpLeavesNothingBehind(String flags, int code, String expected) {
    assertRefused("up --dir " + temp.resolve("new") + " " + flags, code, expected);
    assertFalse(Files.exists(temp.resolve("new")));
  }

  @Test
  void anOrdinaryClusterDoesNotBecomeADirectoryOfRegions() {
    new ClusterDirectory(temp).write(ClusterPlan.create(Samples.settings(2)));
    assertRefused("up --regions 2 --dir " + temp, ExitCode.FAILED, "engram region add");
    assertFalse(Files.exists(temp.resolve("regions.json")));
  }

  @ParameterizedTest
  @CsvSource({
    "failover, /region-1",
    "scale --shards 2, /region-1",
    "upgrade, /region-1",
    "up --regions 2, too few",
    "up --replicas 1, was made with --replicas 2",
    "up --from-rdb dump.rdb, are for a new one"
  })
  void aDirectoryOfRegionsRefusesWhatDoesNotFit(String command, String expected)
      throws IOException {
    storeStoppedRegions();
    assertRefused(command + " --dir " + temp, ExitCode.FAILED, expected);
  }

  @Test
  void statusAndDownCoverAllRegions() throws IOException {
    storeStoppedRegions();
    CommandRun status = CommandRun.of("status", "--dir", temp.toString());
    assertEquals(ExitCode.DOWN, status.code());
    assertEquals(
        "DOWN: region-1 is down; region-2 is down; region-3 has not joined yet",
        status.out().lines().toList().getLast());
    assertEquals(ExitCode.OK, CommandRun.of("down", "--dir", temp.toString()).code());
    assertTrue(new ClusterDirectory(temp.resolve("region-2")).isStopped());
  }

  @Test
  void eachClusterGetsItsOwnLoginInTheOrderOfTheCommandLine() throws Exception {
    BundleDirectory bundles = new BundleDirectory(temp.resolve("bundles"));
    String bundle = "bundle db1=a db2=b db3=c --port 7000 --user ops --dir " + bundles.root();
    assertEquals(ExitCode.OK, CommandRun.of(bundle.split(" ", -1)).code());
    RegionAddCommand add = new RegionAddCommand();
    new CommandLine(add)
        .parseArgs(
            "--cluster=us=[::1]:1,us2:2",
            "--dir=eu=" + bundles.root(),
            "--cluster=ap=ap1:3",
            "--user=ap=root",
            "--user=admin",
            "--cacert=ap=ap.crt",
            "--password-file=" + Files.writeString(temp.resolve("all"), "one\n"),
            "--password-file=ap=" + Files.writeString(temp.resolve("ap"), "two"));

    List<RegionCluster> clusters = add.options.clusters(add.options.admin(add.output));

    assertEquals(List.of("us", "eu", "ap"), clusters.stream().map(RegionCluster::name).toList());
    String password = Files.readString(bundles.passwordFile()).strip();
    assertEquals(
        List.of(
            new ServerAddress("::1", 1, false, null, "admin", "one"),
            new ServerAddress("db1", 7000, true, bundles.authority(), "ops", password),
            new ServerAddress("ap1", 3, true, Path.of("ap.crt"), "root", "two")),
        clusters.stream().map(each -> each.addresses().getFirst()).toList());
  }
}
