package io.engramdb.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import io.engramdb.it.harness.SharedCluster.Kind;
import io.engramdb.it.harness.SharedCluster.Wants;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code search/replay.py} on its examples. */
@NullMarked
@Wants(Kind.SINGLE)
@Tag("cluster")
class SearchReplayTest {
  private static final Path SEARCH = Settings.root().resolve("client-compat/search");
  private static final Path EXAMPLES = SEARCH.resolve("examples");

  @Test
  void everyKindOfAnswerIsEqual(Cluster cluster) {
    Command.Result result = replay(EXAMPLES, cluster).orFail();
    assertTrue(result.out().matches("(?s).*\nall +15 +0 +0\n.*"), result.out());
  }

  @Test
  void wrongValuesAndOrdersAreReported(Cluster cluster, @TempDir Path folder) throws IOException {
    Files.copy(EXAMPLES.resolve("data.jsonl"), folder.resolve("data.jsonl"));
    String answers = Files.readString(EXAMPLES.resolve("answers.jsonl"));
    Files.writeString(
        folder.resolve("answers.jsonl"),
        answers
            .replace("104.75", "104.76")
            .replace("\"price\", \"DESC\"", "\"price\", \"ASC\"")
            .replace("\"price\\\": 200", "\"price\\\": 201"));
    Command.Result result = replay(folder, cluster);
    assertEquals(1, result.exitCode());
    assertTrue(result.out().contains("\n3 differences"), result.out());
  }

  private static Command.Result replay(Path folder, Cluster cluster) {
    return Command.run(
        Duration.ofMinutes(1),
        "python3",
        SEARCH.resolve("replay.py").toString(),
        folder.toString(),
        "127.0.0.1",
        Integer.toString(cluster.awaitWritable()),
        "--flush");
  }
}
