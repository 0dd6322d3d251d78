package io.engramdb.distribution.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.distribution.Artifacts;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's commands for bundles from the tarball, while a client writes. */
@NullMarked
@Tag("long")
@Tag("install")
class ThreeMachinesIT {
  private static final String ADMIN = "10.0.0.2";
  private static final String A = "10.0.0.11";
  private static final String B = "10.0.0.12";
  private static final String C = "10.0.0.13";
  private static final String D = "10.0.0.14";
  private static final String REMOTE =
      " --cluster 10.0.0.11:6379 --tls --cacert bundles/ca.crt --password $(<bundles/password)";
  private static final String CLIENT =
      "REDISCLI_AUTH=$(<bundles/password) timeout 30 redis-cli --tls --cacert bundles/ca.crt -p"
          + " 6300 -h ";

  private final TestMachines machines;
  private final String manual =
      Files.readString(Settings.root().resolve("docs/install.md"))
          + Files.readString(Settings.root().resolve("docs/operations.md"));

  ThreeMachinesIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path root) throws IOException {
    machines = new TestMachines(root);
  }

  @AfterEach
  void stop() throws IOException {
    machines.close();
  }

  @Test
  void theManualKeepsEveryAcknowledgedWrite() throws IOException {
    for (String address : List.of(ADMIN, A, B, C, D)) {
      machines.add(address);
    }
    machines.run(
        ADMIN,
        "cp \"$1\" .; tar xzf \"$1\" -C /opt; mv /opt/engram-* /opt/engram",
        Artifacts.tarball());
    // The last command is the status, which fails while a member is still starting.
    assertTrue(shell(block("Install", 1).strip() + " || true").contains("waiting for"));
    awaitHealthy();
    machines.run(
        ADMIN,
        "service start root bash -c \"$1\"",
        "for i in {1..5000}; do [ \"$("
            + CLIENT
            + A
            + " set $i $i)\" = OK ] && echo $i >>acknowledged; sleep 0.2; done");
    refusesOtherBundles();

    machines.run(A, "echo OWN=1 >>/etc/engram/engram.env; touch /opt/engram/obsolete");
    String certificate = machines.run(A, "cat /etc/engram/bundle/node.crt");
    shell("engram bundle --shards 3");
    shell(block("Routine tasks", 0));
    assertNotEquals(certificate, machines.run(A, "cat /etc/engram/bundle/node.crt"));
    machines.run(
        A,
        "grep OWN /etc/engram/engram.env; test ! -e /opt/engram/obsolete; grep -x 0"
            + " /run/service.exit");
    assertEquals("timeout\n300", shell(CLIENT + A + " config get timeout"));
    awaitHealthy();
    shell("engram rebalance" + REMOTE);

    machines.destroy(C);
    shell("cp -r bundles/" + B + " outdated");
    shell(block("Replace a machine", 0));
    assertFalse(awaitHealthy().contains(C));

    // A wiped machine gets the bundle that it had, which still names the replaced host.
    machines.destroy(B);
    machines.add(B);
    shell("cp outdated/* bundles/" + B + "; deploy " + B);
    awaitHealthy();

    shell("service stop");
    machines.destroy(A);
    String acknowledged = shell("cat acknowledged");
    assertTrue(acknowledged.lines().count() > 20, acknowledged);
    assertEquals(acknowledged, shell("sed 's/^/get /' acknowledged | " + CLIENT + D));
  }

  private void refusesOtherBundles() {
    shell("engram bundle --dir other %s=a %s=b %s=c; scp -r other root@%s:".formatted(A, B, C, A));
    String pid = machines.run(A, "cat /run/service.pid");
    Map.of(
            A,
            "not in this bundle",
            B,
            "not an address of this machine",
            "",
            "not the bundle of a host")
        .forEach(
            (host, error) -> {
              Command.Result result = machines.attempt(A, "engram install other/" + host);
              assertTrue(result.exitCode() == 1 && result.err().contains(error), result.toString());
            });
    assertEquals(pid, machines.run(A, "cat /run/service.pid"));
  }

  private String awaitHealthy() {
    return Await.value(
        "a healthy cluster",
        Duration.ofMinutes(1),
        () ->
            Optional.of(machines.attempt(ADMIN, "engram status" + REMOTE))
                .filter(status -> status.exitCode() == 0)
                .map(Command.Result::out));
  }

  private String shell(String script) {
    return machines.run(ADMIN, block("Install", 0) + script);
  }

  private String block(String heading, int index) {
    return Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL)
        .matcher(manual.substring(manual.indexOf("## " + heading)))
        .results()
        .toList()
        .get(index)
        .group(1);
  }
}
