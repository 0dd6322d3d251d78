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
  private static final String WRITE_RUN =
      """
      import dataclasses, pathlib, sys
      from suite import lines, report, sizes
      line = lines.compare("tls", "GET", "/s", [1, 2, 6], "valkey", [4, 2, 3])
      line.rounds = {"ours": [{"other_load": load} for load in (0, 0.03, 1)]}
      run = {"failures": {}, "finished": True, "sizes": dataclasses.asdict(sizes.FULL),
        "machine": {"engram": "abc", "arguments": "--keep --json /a/b tls --dir=/c",
          "processors": 2, "model": "", "memory_bytes": 0, "kernel": "", "peers": ""}}
      extra = {}
      exec(sys.argv[1])
      report.save(pathlib.Path("run.json"), {**run, "lines": [report.plain([line])[0] | extra]})
      """;

  @TempDir Path directory;

  @Test
  void aDisturbedRunIsRefused() {
    assertRefused(
        "line.rounds['ours'][1]['other_load'] = 0.6; line.missing = 2",
        "tls, GET: other load of 0.60 CPUs\n  tls, GET: unsteady floor, rounds missing: 2");
  }

  @Test
  void aShortRunIsRefused() {
    assertRefused("run['sizes'] = dataclasses.asdict(sizes.SHORT)", "only a run at full size");
  }

  @Test
  void anInterruptedRunIsRefused() {
    assertRefused("run['finished'] = False", "unfinished rows");
  }

  @Test
  void aQuietRunIsPublishedWithoutItsPathsAndWithItsColdLinesMarked() throws IOException {
    publish("line.cold = ['too few records']").orFail();
    String page = Files.readString(directory.resolve("bench/RESULTS.md"));
    assertTrue(page.contains("bench/run --keep tls` generated"), page);
    assertTrue(page.contains("| GET (cold) | 2/s | valkey: 3/s | 1.00 [0.25-2.00] |"), page);
  }

  @Test
  void aRowOfAnEarlierCommitNamesIt() throws IOException {
    publish("extra['commit'] = 'def'").orFail();
    String page = Files.readString(directory.resolve("bench/RESULTS.md"));
    assertTrue(page.contains("vs Valkey** (commit def, same server) |"), page);
  }

  private void assertRefused(String change, String reason) {
    Command.Result result = publish(change);
    assertTrue(result.exitCode() == 1 && result.err().contains(reason), result::toString);
    assertFalse(Files.exists(directory.resolve("bench/RESULTS.md")));
  }

  /** Publishes a sound run after a change to it, which is Python code. */
  private Command.Result publish(String change) {
    String script =
        """
        mkdir bench; cp -r "$0"/{run,suite} bench; cd bench
        python3 -c "$1" "$2"; ./run --publish --json run.json
        """;
    String suite = Settings.root().resolve("integration-tests/bench").toString();
    List<String> command = List.of("bash", "-ec", script, suite, WRITE_RUN, change);
    return Command.run(Duration.ofMinutes(1), directory, Map.of(), command);
  }
}
