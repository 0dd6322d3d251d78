package io.engramdb.node.commands;

import static io.engramdb.node.commands.DraftEquivalenceTest.digest;
import static io.engramdb.node.commands.DraftEquivalenceTest.runAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.SpoolSpace;
import io.engramdb.node.commands.MemorySample.Scale;
import io.engramdb.node.engine.KeyspaceValidator;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.UndoLog;
import io.engramdb.node.engine.UndoSpool;
import io.engramdb.node.script.ScriptHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Undoes commands from disk. It is in this module because that has all features. */
@NullMarked
class UndoSpoolTest {
  /** The owner of a log that is never stopped. */
  static final UndoLog.Owner PASSIVE =
      new UndoLog.Owner() {
        @Override
        public void grown(long bytes) {}

        @Override
        public boolean isStopped() {
          return false;
        }

        @Override
        public void spoolFailed(IOException cause) {
          throw new AssertionError(cause);
        }
      };

  @AutoClose private final ScriptHost scripts = new ScriptHost();
  private final Path directory;
  private DraftingShard shard = new DraftingShard(scripts, false);

  UndoSpoolTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void everyWriteToSmallValuesIsUndone() throws IOException {
    checkAll(Scale.SMALL);
  }

  @ParameterizedTest(name = "large: {0}, on flash: {1}")
  @CsvSource({"true, false", "false, true", "true, true"})
  @Tag("long")
  void everyWriteToOtherValuesIsUndone(boolean large, boolean flash) throws IOException {
    shard = new DraftingShard(scripts, flash);
    checkAll(large ? Scale.HUNDREDS : Scale.SMALL);
  }

  private void checkAll(Scale scale) throws IOException {
    for (String template : ScriptUndoTest.templates(shard.node.table)) {
      shard.node.call("FLUSHALL");
      List<List<String>> requests =
          DraftEquivalenceTest.withFixtures(shard, scale.requests(template), scale);
      String reply = runAll(requests.subList(0, requests.size() - 1), shard::runInPlace);
      List<String> last = DraftEquivalenceTest.withPrevious(requests.getLast(), reply);
      undo(List.of(last, List.of("SET", "between", "1"), last), template);
    }
  }

  @ParameterizedTest
  @EnumSource
  void randomBatchesAreUndone(LargeValue kind) throws IOException {
    RandomGenerator random = new SplittableRandom(1);
    for (boolean flash : List.of(false, true)) {
      shard = new DraftingShard(scripts, flash);
      kind.create(shard.node, flash ? 800 : 10);
      for (int round = 0; round < 3; round++) {
        List<List<String>> requests = ScriptUndoTest.randomBatch(kind, random);
        undo(requests, "round " + round + ", flash " + flash);
        requests.forEach(shard::runInPlace);
        shard.node.call("SELECT", "0");
      }
    }
  }

  @Test
  void theFirstImageOfAKeyCounts() throws IOException {
    shard.node.call("SET", "old", "first", "EX", "100");
    undo(
        Scale.SMALL.requests(
            "SET new 1 ; SET old 2 ; DEL new ; DEL old ; RPUSH new x ; SADD old y ; RPUSH new z"),
        "old and new");
    assertEquals(
        ":100\r\n:0\r\n", shard.node.call("TTL", "old") + shard.node.call("EXISTS", "new"));
  }

  @Test
  void aLargeValueIsSavedOnce() throws IOException {
    shard.node.call("SETRANGE", "large", "1000000", "x");
    UndoLog log = begin(1_100_000);
    for (int i = 0; i < 100; i++) {
      shard.node.call("SETRANGE", "large", "" + i, "y");
      shard.node.call("INCR", "between");
    }
    log.undo();
    assertEquals(":4\r\n", shard.node.call("BITCOUNT", "large"));
  }

  private UndoLog begin(long spareBytes) throws IOException {
    Keyspaces keyspaces = shard.node.keyspaces;
    SpoolSpace space = new SpoolSpace(directory, () -> spareBytes);
    return new UndoLog(keyspaces, new UndoSpool(keyspaces, space), PASSIVE);
  }

  private void undo(List<List<String>> requests, String what) throws IOException {
    String before = digest(shard.node.keyspaces);
    UndoLog log = begin(Long.MAX_VALUE);
    requests.forEach(shard::runInPlace);
    log.undo();
    shard.node.call("SELECT", "0");
    assertEquals(before, digest(shard.node.keyspaces), what);
    KeyspaceValidator.validate(shard.node.keyspaces);
  }
}
