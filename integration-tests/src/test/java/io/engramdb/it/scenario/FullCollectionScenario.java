package io.engramdb.it.scenario;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes are filled with one shape of data after another, while they evict and take snapshots.
 * No collector may fall back to a full collection.
 */
@Tag("long")
class FullCollectionScenario {
  private static final long BYTES_PER_SHAPE = (long) Settings.size("shapeMegabytes", 800) << 20;
  private static final int PIPELINE_BYTES = 1 << 20;
  private static final String TEXT = "v".repeat(100);

  /** The requests that write one key. Their second word is replaced by its name. */
  private record Shape(String name, List<List<byte[]>> requests) {
    long bytes() {
      return requests.stream().flatMap(List::stream).mapToLong(word -> word.length).sum();
    }
  }

  private long keys;

  @Test
  void theHeapOfA1GbContainerHasNoFullCollection(@TempDir Path logs) throws IOException {
    turnOver("697m", BYTES_PER_SHAPE, logs);
  }

  /** Here a young generation of the usual size would not fit into G1's reserve. */
  @Test
  void aSmallHeapHasNoFullCollection(@TempDir Path logs) throws IOException {
    turnOver("384m", BYTES_PER_SHAPE / 2, logs);
  }

  private void turnOver(String heap, long bytesPerShape, Path logs) throws IOException {
    ClusterOptions options =
        ClusterOptions.plain()
            .withoutClusterMode()
            .with("--heap", heap, "--set", "maxmemory-policy=allkeys-lru")
            .withEnvironment(
                Map.of("ENGRAM_JAVA_OPTS", "-Xlog:gc:file=" + logs + "/%p.log::filecount=0"));
    try (Cluster cluster = Cluster.start(options);
        RespClient client = cluster.connect(cluster.awaitPrimary(), CacheChecks.HUNG)) {
      for (Shape shape : List.of(hashes(), lists(), streams(), documents())) {
        overfill(client, shape, bytesPerShape);
        assertEquals(List.of(), linesWith("Pause Full", logs), shape.name());
      }
      client.call("FLUSHALL").orFail();
      overfill(client, hashes(), bytesPerShape);
      assertEquals(List.of(), linesWith("Pause Full", logs), "after FLUSHALL");
      assertTrue(linesWith("(Mixed)", logs).size() > 100, "the logs show no compaction");
      cluster.assertAllAlive();
    }
  }

  private void overfill(RespClient client, Shape shape, long bytes) throws IOException {
    long evictedBefore = NodeInfo.of(client).number("evicted_keys");
    long keysPerPipeline = Math.ceilDiv(PIPELINE_BYTES, shape.bytes());
    for (long sent = 0; sent < bytes; sent += keysPerPipeline * shape.bytes()) {
      for (long i = 0; i < keysPerPipeline; i++) {
        byte[] key = ("key:" + keys++).getBytes(US_ASCII);
        for (List<byte[]> request : shape.requests()) {
          request.set(1, key);
          client.send(request);
        }
      }
      client.flush();
      for (long i = 0; i < keysPerPipeline * shape.requests().size(); i++) {
        CacheChecks.assertSucceeded(shape.name(), client.receive());
      }
    }
    assertTrue(NodeInfo.of(client).number("evicted_keys") > evictedBefore, "the cache is not full");
  }

  private static Shape hashes() {
    return new Shape(
        "hashes",
        IntStream.range(0, 5).mapToObj(i -> request("HSET", fields(200 * i, 200))).toList());
  }

  private static Shape lists() {
    return new Shape(
        "lists", Collections.nCopies(5, request("RPUSH", Collections.nCopies(200, TEXT).stream())));
  }

  private static Shape streams() {
    return new Shape(
        "streams",
        Collections.nCopies(200, request("XADD", Stream.concat(Stream.of("*"), fields(0, 5)))));
  }

  private static Shape documents() {
    String document =
        IntStream.range(0, 30)
            .mapToObj(i -> "\"field" + i + "\":\"" + TEXT + "\"")
            .collect(Collectors.joining(",", "{", "}"));
    return new Shape("JSON", List.of(request("JSON.SET", Stream.of("$", document))));
  }

  private static Stream<String> fields(int first, int count) {
    return IntStream.range(first, first + count).boxed().flatMap(i -> Stream.of("field" + i, TEXT));
  }

  private static List<byte[]> request(String command, Stream<String> arguments) {
    return Stream.concat(Stream.of(command, "key"), arguments)
        .map(word -> word.getBytes(US_ASCII))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static List<String> linesWith(String text, Path logs) throws IOException {
    List<String> found = new ArrayList<>();
    try (Stream<Path> files = Files.list(logs)) {
      for (Path file : files.toList()) {
        Files.readAllLines(file).stream().filter(line -> line.contains(text)).forEach(found::add);
      }
    }
    return found;
  }
}
