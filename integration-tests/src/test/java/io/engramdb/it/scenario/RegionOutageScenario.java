package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.LinkRelay;
import io.engramdb.it.harness.ManagedRegions;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Regions on heaps of 256 MB that write far more than their memory during a partition. */
@Tag("long")
@NullMarked
class RegionOutageScenario {
  private static final long SEED = Seeds.or(1);
  private static final int MEMORIES_WRITTEN = 5;
  private static final Duration LIMIT = Duration.ofMinutes(5);

  @TempDir Path temp;
  private ManagedRegions regions;
  private final List<LinkRelay> relays = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    regions.close();
    for (LinkRelay relay : relays) {
      relay.close();
    }
  }

  @Test
  void aCacheOfTheDefaultSizeTakesEveryWrite() throws Exception {
    writeThroughAPartition("allkeys-lru", 2, 128);
  }

  @Test
  void soDoesAStoreWhoseLiveDataFit() throws Exception {
    writeThroughAPartition("noeviction", 2, 128);
  }

  @ParameterizedTest
  @CsvSource({
    "allkeys-lru,3",
    "allkeys-lfu,2",
    "allkeys-random,3",
    "volatile-lru,2",
    "volatile-lfu,3",
    "volatile-random,2",
    "volatile-ttl,2",
    "noeviction,3"
  })
  void everyPolicyComesThrough(String policy, int count) throws Exception {
    writeThroughAPartition(policy, count, 16);
  }

  private void writeThroughAPartition(String policy, int count, int megabytes) throws Exception {
    start(count);
    for (int number : numbers()) {
      call(number, "CONFIG SET maxmemory " + megabytes + "mb maxmemory-policy " + policy).orFail();
    }
    relays.forEach(relay -> relay.setCut(true));
    long refused = writeEverywhere(policy, "cut", MEMORIES_WRITTEN * ((long) megabytes << 20));
    System.out.println(policy + ": " + refused + " writes were refused");
    if (policy.startsWith("allkeys")) {
      assertEquals(0, refused);
    }
    assertTrue(field(1, "regions_journals_on_disk") > 0);

    // Its snapshot has more journals than its heap holds.
    Await.until("a snapshot after the running one", LIMIT, () -> call(1, "SAVE").isOk());
    regions.region(1).servers().forEach(server -> server.destroyForcibly());
    regions.region(1).run("up");
    relays.forEach(relay -> relay.setCut(false));
    long healedNanos = System.nanoTime();
    awaitAgreement();
    System.out.println("they agreed after " + Duration.ofNanos(System.nanoTime() - healedNanos));

    assertEquals(0, writeEverywhere(policy, "healed", 1 << 20));
    awaitAgreement();
  }

  @Test
  void aLinkCatchesUpThroughWritesThatNoLongerFit() throws Exception {
    start(2);
    relays.forEach(relay -> relay.setCut(true));
    repeat(1, 10_000, "SET east:# V");
    repeat(2, 10_000, "SET west:# V");
    repeat(2, 9_000, "DEL west:#");

    relays.forEach(relay -> relay.setCut(false));
    awaitAgreement();

    assertEquals(11_000, call(1, "DBSIZE").number());
    call(1, "SET new 1").orFail();
  }

  private void start(int count) throws IOException {
    Path directory = temp.resolve("regions");
    regions = new ManagedRegions(directory);
    regions.all().run(regions.up("--regions " + count + " --single-node --cluster-enabled no"));
    StringBuilder add = new StringBuilder("region add");
    for (int number = 1; number <= count; number++) {
      String name = "region-" + number;
      relays.add(new LinkRelay(regions.port(number)));
      add.append(" --dir " + name + "=" + directory.resolve(name))
          .append(" --link-address " + name + "=127.0.0.1:" + relays.getLast().port());
    }
    regions.all().engram(add.toString()).orFail();
    awaitAgreement();
  }

  private List<Integer> numbers() {
    return IntStream.rangeClosed(1, relays.size()).boxed().toList();
  }

  /** Returns the number of refused writes. */
  private long writeEverywhere(String policy, String phase, long bytes) throws Exception {
    List<Callable<Long>> loads = new ArrayList<>();
    for (int number : numbers()) {
      OutageWrites writes = OutageWrites.of(31 * SEED + number, phase + number, policy);
      loads.add(
          () -> {
            try (RespClient client = connect(number)) {
              writes.write(client, bytes);
            }
            return writes.refused();
          });
    }
    long refused = 0;
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Long> load : threads.invokeAll(loads)) {
        refused += load.get();
      }
    }
    return refused;
  }

  private void repeat(int number, int count, String template) throws IOException {
    String value = "v".repeat(10_000);
    try (RespClient client = connect(number)) {
      for (int first = 0; first < count; first += 100) {
        for (int i = first; i < first + 100; i++) {
          client.send(template.replace("#", "" + i).replace(" V", " " + value).split(" ", -1));
        }
        client.flush();
        for (int i = 0; i < 100; i++) {
          Reply reply = client.receive();
          assertFalse(reply.isError(), reply::toString);
        }
      }
    }
  }

  private void awaitAgreement() {
    Await.until(
        "all journals have settled",
        LIMIT,
        () -> {
          for (int number : numbers()) {
            if (field(number, "regions_journals") > 0
                || field(number, "regions_stable_age_seconds") > 3) {
              return false;
            }
          }
          return true;
        });
    regions.awaitAgreement(LIMIT);
  }

  private double field(int number, String name) throws IOException {
    return call(number, "INFO regions")
        .text()
        .lines()
        .filter(line -> line.startsWith(name + ":"))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
        .findAny()
        .orElseThrow();
  }

  private Reply call(int number, String request) throws IOException {
    try (RespClient client = connect(number)) {
      return client.call(request.split(" ", -1));
    }
  }

  private RespClient connect(int number) throws IOException {
    return RespClient.connect(Endpoint.plain(regions.port(number)), Duration.ofMinutes(2));
  }
}
