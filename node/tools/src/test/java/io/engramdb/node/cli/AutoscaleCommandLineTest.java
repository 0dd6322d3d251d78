package io.engramdb.node.cli;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.node.orchestration.autoscale.ScalingPolicy;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.ClusterPlan;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.orchestration.local.LocalAutoscaling;
import io.engramdb.node.orchestration.local.Samples;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The options, files and status of autoscaling. No server runs. */
@NullMarked
class AutoscaleCommandLineTest {
  @TempDir Path temp;

  private final List<String> messages = new ArrayList<>();

  private CommandRun run(String command) {
    return CommandRun.of((command + " --dir " + temp).split(" ", -1));
  }

  private void storeCluster() {
    new ClusterDirectory(temp).write(ClusterPlan.create(Samples.settings(2)));
  }

  private static UpCommand parse(String flags) {
    UpCommand up = new UpCommand();
    new CommandLine(up).parseArgs(flags.split(" ", -1));
    return up;
  }

  /** Does what {@code engram up} does with the flags, and returns the stored policy. */
  private @Nullable ScalingPolicy apply(String flags) {
    UpCommand up = parse(flags);
    ClusterDirectory files = new ClusterDirectory(temp);
    up.autoscaling.store(up.autoscaling.resolve(files, up.options, messages::add), files);
    return new LocalAutoscaling(files).policy().orElse(null);
  }

  @ParameterizedTest
  @CsvSource({
    "--autoscale 3, MIN-MAX",
    "--autoscale 0-2, 'from 1 to 500, not 0'",
    "--autoscale 3-2, maximum number of shards",
    "--autoscale 1-33, 32",
    "--autoscale 1-2 --shards 3, 'keeps 1 to 2 shards, not 3'",
    "--autoscale 1-2 --autoscale-memory 100, from 5 to 90 percent",
    "--autoscale 1-2 --autoscale-in-seconds 30, scale-in delay must be from 60",
    "--autoscale 1-2 --cluster-enabled no, needs --cluster-enabled yes",
    "--autoscale-load 50, need --autoscale"
  })
  void aRefusedUpLeavesNothingBehind(String flags, String expected) {
    CommandRun run = run("up " + flags);
    assertEquals(ExitCode.USAGE, run.code(), run::toString);
    assertTrue(run.err().contains(expected), run::toString);
    assertFalse(Files.exists(temp.resolve("cluster.json")));
  }

  @Test
  void aNewClusterHasTheFewestShardsAndAHeapThatSuitsTheMost() {
    UpCommand up = parse("--autoscale 2-32");
    up.autoscaling.resolve(new ClusterDirectory(temp), up.options, messages::add);
    ClusterSettings settings = up.options.check();
    assertEquals(2, settings.shards());
    assertEquals(parse("--shards 32").options.check().heap(), settings.heap());
  }

  @Test
  void anOmittedOptionKeepsItsValue() {
    storeCluster();
    assertNull(apply("--supervise"));
    apply("--autoscale 1-3 --autoscale-load 50");
    ScalingPolicy expected = new ScalingPolicy(1, 3, 80, 50, 60, 3600);
    assertEquals(expected, apply("--autoscale-memory 80"));
    assertEquals(List.of(), messages);
    assertEquals(expected, apply("--shards 2"));
    assertTrue(messages.getFirst().contains("--shards is ignored"), messages::toString);
    assertTrue(run("scale --shards 4").err().contains("keeps 1 to 3 shards, not 4"));
    assertNull(apply("--autoscale off"));
    assertFalse(run("status -o json").out().contains("\"autoscaling\""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{", "{\"format\":1}", "{\"format\":2,\"policy\":null}"})
  void anUnreadablePolicyStopsNeitherUpNorStatus(String content) throws IOException {
    storeCluster();
    Files.writeString(temp.resolve("autoscale.json"), content);
    CommandRun status = run("status");
    assertTrue(status.out().contains("DOWN"), status::toString);
    assertTrue((status.out() + status.err()).contains("autoscale.json"), status::toString);
    assertEquals(ScalingPolicy.of(1, 2), apply("--autoscale 1-2"));
    assertTrue(messages.getFirst().contains("autoscale.json"), messages::toString);
  }

  /** The files were copied from a running cluster. */
  @Test
  void statusReadsTheFilesOfFormat1() throws IOException {
    storeCluster();
    for (String name : List.of("autoscale.json", "autoscale-events.json")) {
      try (InputStream in = getClass().getResourceAsStream("/autoscale-format-1/" + name)) {
        Files.copy(requireNonNull(in), temp.resolve(name));
      }
    }
    JsonNode status = new ObjectMapper().readTree(run("status -o json").out());
    assertEquals(1, status.get("shards").size());
    assertEquals(3, status.at("/autoscaling/policy/maxShards").asInt());
    assertEquals(
        List.of("HOLD", "SCALE_OUT", "SCALE_IN"),
        status.at("/autoscaling/events").findValuesAsText("kind").stream().distinct().toList());
    String text = run("status").out();
    assertTrue(text.contains("inactive until engram up --supervise runs"), text);
    assertTrue(text.contains("Scaling in from 2 to 1 shard: "), text);
    assertTrue(text.lines().toList().getLast().startsWith("DOWN"), text);

    Files.writeString(temp.resolve("autoscale-events.json"), "{\"format\":1,\"events\":[{}]}");
    assertTrue(run("status").out().contains("Autoscaling: 1 to 3 shards"));
  }
}
