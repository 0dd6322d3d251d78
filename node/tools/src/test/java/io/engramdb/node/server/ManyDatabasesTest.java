package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.restore.PointInTime;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import io.engramdb.snapshot.rdb.ReadWatcher;
import io.engramdb.snapshot.restore.RestorePlan;
import io.engramdb.snapshot.restore.RestorePlanner;
import io.engramdb.snapshot.restore.RestoreTarget;
import io.engramdb.snapshot.store.SnapshotStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a server with more databases than are usual. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("cluster")
class ManyDatabasesTest {
  @TempDir Path directory;

  private static final class Places extends KeyVisitor {
    final Map<String, Long> databases = new TreeMap<>();

    @Override
    protected void begin(RdbKey key, Kind kind, long count) {
      databases.put(new String(key.name(), StandardCharsets.US_ASCII), key.database());
    }
  }

  @Test
  @Tag("long")
  void aMomentOfAServerWithManyDatabasesCanBeRestored() throws Exception {
    String url = "file:" + directory.resolve("store");
    try (LoneNode node =
        new LoneNode(
            directory.resolve("node"),
            "--cluster-enabled",
            "no",
            "--databases",
            "200",
            "--snapshot-store",
            url,
            "--archive-interval-ms",
            "200",
            "--snapshot-window",
            "")) {
      assertEquals("+OK|", node.client.ask("SELECT 60"));
      assertEquals("+OK|", node.client.ask("SET saved v"));
      node.finalSnapshot().make();
      assertEquals("+OK|", node.client.ask("SELECT 99"));
      assertEquals("+OK|", node.client.ask("SET logged v"));
      assertEquals(":1|", node.client.ask("COPY logged copied DB 150"));
      assertEquals("+OK|", node.client.ask("SWAPDB 99 199"));
      long sinceMs = System.currentTimeMillis() + 1000;
      node.await(
          "persistence",
          facts -> Long.parseLong(facts.get("archive_covered_time")) * 1000 >= sinceMs);
    }
    Path file = directory.resolve("state.rdb");
    try (SnapshotStore store = SnapshotStore.open(StoreUrl.parse(url))) {
      assertTrue(store.list().getFirst().path().startsWith("manual/"));
      RestorePlan plan = new RestorePlanner(store, null).plan(new RestoreTarget.Newest());
      PointInTime.write(store, plan, null, file, ReadWatcher.NONE);
    }
    Places places = new Places();
    try (RdbReader reader = RdbReader.open(file, RdbLimits.DEFAULT, ModulePolicy.FAIL)) {
      reader.read(places);
    }
    assertEquals(Map.of("saved", 60L, "copied", 150L, "logged", 199L), places.databases);
  }
}
