package io.engramdb.load;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code bench/run --publish} in a copy of the suite. */
class PublicationTest {
  @TempDir Path directory;

  @Test
  void aDisturbedRunIsRefused() throws IOException {
    Command.Result result = publish("0.6");
    assertTrue(result.exitCode() == 1 && result.err().contains("tls (0.60)"), result::toString);
    assertFalse(Files.exists(directory.resolve("bench/RESULTS.md")));
  }

  @Test
  void aQuietRunIsPublishedWithoutItsPaths() throws IOException {
    publish("0.03").orFail();
    String page = Files.readString(directory.resolve("bench/RESULTS.md"));
    assertTrue(page.contains("bench/run --rounds 3 tls` generated"), page);
  }

  private Command.Result publish(String otherLoad) throws IOException {
    Files.writeString(
        directory.resolve("run.json"),
        """
        {"failures": {}, "sizes": {"name": "full", "rounds": 3, "measure_seconds": 1},
         "machine": {"engram": "abc", "arguments": "--rounds 3 --json /a/b tls --dir=/c",
           "processors": 2, "model": "", "memory_bytes": 0, "kernel": "", "peers": ""},
         "lines": [{"row": "tls", "work": "GET", "unit": "/s", "peer": null, "ratio": null,
           "ours": {"median": 1, "low": 1, "high": 1}, "ours_us_per_op": 1, "peer_us_per_op": 1,
           "rounds": {"ours": [{"other_load": 0}, {"other_load": %s}, {"other_load": 1}]}}]}
        """
            .formatted(otherLoad));
    String script =
        "mkdir bench; cp -r \"$0\"/{run,suite} bench; bench/run --publish --json run.json";
    String suite = Settings.root().resolve("integration-tests/bench").toString();
    return Command.run(
        Duration.ofMinutes(1), directory, Map.of(), List.of("bash", "-ec", script, suite));
  }
}
