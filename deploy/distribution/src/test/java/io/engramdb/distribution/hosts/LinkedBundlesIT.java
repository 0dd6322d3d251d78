package io.engramdb.distribution.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.distribution.Artifacts;
import io.engramdb.it.harness.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Links two clusters that were installed from bundles, each with its own authority and login. */
@NullMarked
@Tag("long")
@Tag("install")
class LinkedBundlesIT {
  private static final String ADMIN = "10.0.0.2";
  private static final Map<String, List<String>> HOSTS =
      Map.of(
          "eu", List.of("10.0.0.11", "10.0.0.12", "10.0.0.13"),
          "us", List.of("10.0.0.21", "10.0.0.22", "10.0.0.23"));

  private final TestMachines machines;

  LinkedBundlesIT(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path root) {
    machines = new TestMachines(root);
  }

  @AfterEach
  void stop() throws IOException {
    machines.close();
  }

  @Test
  void theManualLinksAndUnlinksThem() throws IOException {
    machines.add(ADMIN);
    machines.run(
        ADMIN,
        "cp \"$1\" release.tar.gz; tar xzf \"$1\" -C /opt; mv /opt/engram-* /opt/engram",
        Artifacts.tarball());
    install("eu");
    install("us");
    await("eu", "SET n 10", "OK");
    await("us", "EXISTS n", "0");

    shell("engram region add --dir eu=bundles-eu --dir us=bundles-us");
    assertEquals("13", call("us", "INCRBY n 3"));
    await("eu", "GET n", "13");
    assertTrue(shell("engram region status --dir bundles-eu").contains("OK: these links are up"));
    assertTrue(shell("engram region verify --dir bundles-eu --dir bundles-us").contains("EQUAL"));

    assertEquals("14", call("us", "INCR n"));
    shell("engram region remove us --dir bundles-eu --dir bundles-us");
    assertEquals("14", call("eu", "GET n"));
    assertEquals(2, machines.attempt(ADMIN, "engram region status --dir bundles-eu").exitCode());
    assertEquals("1", call("eu", "DEL n"));
    assertEquals("14", call("us", "GET n"));
  }

  private void install(String region) throws IOException {
    List<String> hosts = HOSTS.get(region);
    shell(
        "engram bundle --heap 256m --dir bundles-%s %s=a %s=b %s=c"
            .formatted(region, hosts.get(0), hosts.get(1), hosts.get(2)));
    for (String host : hosts) {
      machines.add(host);
      shell("scp -r release.tar.gz bundles-%s/%s root@%s:".formatted(region, host, host));
      machines.run(host, "tar xzf release.tar.gz; engram-*/bin/engram install " + host);
    }
  }

  private void await(String region, String command, String reply) {
    Await.until(
        command + " in " + region,
        TestMachines.LIMIT,
        () -> machines.attempt(ADMIN, client(region) + command).out().strip().equals(reply));
  }

  private String call(String region, String command) {
    return shell(client(region) + command);
  }

  private static String client(String region) {
    return "REDISCLI_AUTH=$(<bundles-%1$s/password) timeout 30 redis-cli -c --tls --cacert bundles-%1$s/ca.crt -h %2$s "
        .formatted(region, HOSTS.get(region).getFirst());
  }

  private String shell(String script) {
    return machines.run(ADMIN, script);
  }
}
