package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.restore.RestoredKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Daily snapshots that release 0.4 took during transfers across three shards, with no archive. */
@NullMarked
class DisagreeingSnapshotsTest {
  private static final String OPTION = "--allow-partial-transactions";

  @TempDir Path temp;

  @BeforeEach
  void unpack() throws IOException {
    try (ZipInputStream zip =
        new ZipInputStream(
            Objects.requireNonNull(getClass().getResourceAsStream("/daily-0.4/store.zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = temp.resolve("store").resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(file);
        } else {
          Files.copy(zip, file);
        }
      }
    }
  }

  private String store() {
    return "file:" + temp.resolve("store");
  }

  private static void assertPrints(int exitCode, String text, String... words) {
    CommandRun run = CommandRun.of(words);
    assertEquals(exitCode, run.code(), run::toString);
    assertTrue((run.out() + run.err()).contains(text), run::toString);
  }

  @Test
  void verifyFailsTheSetButNotASingleShard() {
    assertPrints(1, "FAILED: the newest set would not restore", "snapshot", "verify", store());
    assertPrints(1, OPTION, "snapshot", "verify", "--all", "-o", "json", store());
    assertPrints(0, ": ok, 3 keys", "snapshot", "verify", store() + "/shard-2");
  }

  @Test
  void theRefusalNamesTheOption() {
    assertPrints(1, OPTION, "up", "--restore", store(), "--dry-run");
    assertPrints(
        ExitCode.USAGE,
        "is for snapshots",
        "up",
        "--restore",
        store(),
        "--dry-run",
        OPTION,
        "--to-time",
        "newest");
  }

  @Test
  void theOptionRestoresAllKeysAndNamesTheHalfTransaction() throws IOException {
    UpCommand up = new UpCommand();
    new CommandLine(up).parseArgs("--restore", store(), OPTION);
    RestoredKeys restored = RestoredKeys.of(up.restoring.request(), temp);
    assertEquals(9, restored.counters().size());
    // The keys that end in one digit had a total of 0 after each transaction.
    assertNotEquals(
        0,
        Stream.of("{a}2", "{b}2", "{c}2")
            .mapToLong(key -> restored.counters().getOrDefault(key, 0L))
            .sum());
    for (String part :
        List.of(
            "transaction ee36f45ba3988c371bddb61b17c9d4d63f575412-1-375 has committed, but may be"
                + " missing in",
            "shard-3, which lacks its log records 1799 to 1802")) {
      assertTrue(restored.output().contains(part), restored.output());
    }
  }

  @Test
  void theOptionDoesNotExcuseAMissingShard() throws IOException {
    Files.move(temp.resolve("store/shard-3"), temp.resolve("lost"));
    assertPrints(1, "slots 10923-16383", "up", "--restore", store(), "--dry-run", OPTION);
    assertPrints(1, "slots 10923-16383", "snapshot", "verify", store());
  }
}
