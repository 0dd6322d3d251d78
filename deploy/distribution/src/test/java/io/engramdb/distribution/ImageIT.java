package io.engramdb.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the image in a network namespace that has only a loopback interface and a DNS server. */
@NullMarked
@Tag("long")
@Tag("install")
class ImageIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String READY = "Ready to accept connections";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final List<ImageContainer> containers = new ArrayList<>();
  private Process dns;

  @BeforeEach
  void startNetwork() throws IOException {
    String script =
        """
        ip link set lo up
        exec dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts \\
          --local=/engram.test/ --address=/engram.test/127.0.0.1
        """;
    Path log = directory.resolve("dns.log");
    dns =
        new ProcessBuilder("unshare", "--net", "sh", "-ec", script)
            .redirectError(log.toFile())
            .start();
    Await.until(
        "dnsmasq", LIMIT, () -> !dns.isAlive() || Files.readString(log).contains("started"));
    assertTrue(dns.isAlive(), Files.readString(log));
  }

  @AfterEach
  void stop() {
    dns.destroyForcibly();
    containers.forEach(ImageContainer::close);
  }

  @Test
  void defaultCommandServesUntilFullWithinTheSmallestLimit() throws IOException {
    ImageContainer node = start(384);
    node.awaitLog(READY);
    assertEquals("42", call(6379, "EVAL", "return 6 * 7", "0"));
    assertContains(call(6379, "INFO", "memory"), "max_memory_heap:" + (128 << 20));
    assertContains(node.exec("cat /proc/1/status"), "Uid:\t10001");
    assertContains(node.exec("cat /proc/1/maps"), "/opt/engram/app/lib/native/libnetty");
    assertContains(node.exec("cp /bin/ls /tmp && /tmp/ls 2>&1 || :"), "Permission denied");
    assertContains(node.exec("keytool -list -cacerts -storepass changeit"), "trustedCertEntry");

    String fill = "redis-benchmark -q -t set -n 200000 -r 100000000 -d 1000 -P 16 2>&1 || :";
    assertContains(inNetwork(List.of("sh", "-c", fill)), "OOM");
    assertEquals("OK", call(6379, "SAVE"));
    node.terminate();
    assertEquals(0, node.awaitExit(), node.log());
  }

  @Test
  void smallerLimitIsRefused() throws IOException {
    ImageContainer node = start(256);
    assertEquals(64, node.awaitExit(), node.log());
    assertContains(node.log(), "at least 384 MB");
  }

  @Test
  void membersFindEachOtherByDnsAndHandOverOnSigterm() throws IOException {
    StringBuilder shard = new StringBuilder("node --log-create yes");
    shard.append(String.format(Locale.ROOT, " --cluster-id c%039d --shard-id c%039d", 8, 9));
    shard.append(" --election-timeout-min-ms 1000 --election-timeout-max-ms 2000");
    for (int i = 0; i < 3; i++) {
      shard.append(
          String.format(
              Locale.ROOT, " --shard-member n%1$d zone=z%1$d role=data node-id=a%1$039d", i));
      shard.append(
          String.format(
              Locale.ROOT, " log=n%1$d.engram.test:1700%1$d client=n%1$d.engram.test:700%1$d", i));
    }
    for (int i = 0; i < 3; i++) {
      start(
          512,
          (shard + String.format(Locale.ROOT, " --node-name n%1$d --port 700%1$d", i))
              .split(" ", -1));
    }
    for (ImageContainer member : containers) {
      member.awaitLog(READY);
    }
    List<Integer> ports = new ArrayList<>(List.of(7000, 7001, 7002));
    int first = awaitPrimary(ports);
    assertEquals("OK", call(first, "SET", "k", "v"));

    ImageContainer primary = containers.get(ports.indexOf(first));
    primary.terminate();
    assertEquals(0, primary.awaitExit(), primary.log());
    assertContains(primary.log(), "handed over");
    ports.removeIf(port -> port == first);
    assertEquals("v", call(awaitPrimary(ports), "GET", "k"));
  }

  @Test
  void controlPlaneLoadsSqlite() throws IOException {
    ImageContainer plane = start(512, "serve");
    plane.awaitLog("aws memorydb");
    String describe =
        "AWS_EC2_METADATA_DISABLED=true AWS_SHARED_CREDENTIALS_FILE=.engram-control/credentials"
            + " engram api --endpoint-url http://127.0.0.1:8600 DescribeUsers";
    assertContains(plane.exec(describe), "default");
  }

  @ParameterizedTest
  @CsvSource({"oci-archive", "docker-archive"})
  void skopeoVerifiesAndCopies(String transport) {
    String copy = "dir:" + directory.resolve("copy");
    Artifacts.run(
        "skopeo", "copy", transport + ":" + Artifacts.image() + ":" + Artifacts.imageName(), copy);
    assertContains(Artifacts.run("skopeo", "inspect", "--config", copy), "/opt/engram/bin/engram");
  }

  private ImageContainer start(long memoryMb, String... arguments) throws IOException {
    containers.add(new ImageContainer(directory, network(), memoryMb, List.of(arguments)));
    return containers.getLast();
  }

  private int awaitPrimary(List<Integer> ports) {
    return Await.value(
        "a primary",
        LIMIT,
        () ->
            ports.stream()
                .filter(port -> call(port, "INFO", "raft").contains("raft_state:leading"))
                .findFirst());
  }

  private String call(int port, String... words) {
    return inNetwork(List.of("redis-cli", "-p", Integer.toString(port)), words);
  }

  private String inNetwork(List<String> program, String... arguments) {
    List<String> command = new ArrayList<>(List.of("nsenter", "--net=" + network()));
    command.addAll(program);
    command.addAll(List.of(arguments));
    return Artifacts.run(command.toArray(String[]::new));
  }

  private Path network() {
    return Path.of("/proc/" + dns.pid() + "/ns/net");
  }

  private static void assertContains(String text, String expected) {
    assertTrue(text.contains(expected), () -> expected + " is not in: " + text);
  }
}
