package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.restore.RestorePlan;
import io.engramdb.snapshot.restore.RestorePlanner;
import io.engramdb.snapshot.restore.RestoreTarget;
import io.engramdb.snapshot.store.SnapshotStore;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A lone server's directory and store of feature version 3. It ran SET fast 1 with a clock that was
 * eight hours fast. After the correction followed SET before 2, a snapshot and SET after 3.
 */
@Tag("cluster")
class StoredErasTest {
  private static final long AFTER_SNAPSHOT_MS = 1798622904514L;

  @TempDir Path root;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theDirectoryOpens(boolean withSnapshot) throws Exception {
    FeatureVersionTest.unpackFixture("feature-version-3.zip", root, withSnapshot);
    try (LoneNode node = new LoneNode(root)) {
      assertEquals("*3|$1|1|$1|2|$1|3|", node.client.ask("MGET fast before after"));
    }
  }

  @Test
  void theArchiveReachesATimeAfterTheStep() throws Exception {
    FeatureVersionTest.unpackFixture("feature-version-3.zip", root, false);
    try (SnapshotStore store = new SnapshotStore(new DirectoryObjects(root.resolve("store")))) {
      RestorePlanner planner = new RestorePlanner(store, null);
      RestorePlan plan = planner.plan(new RestoreTarget.Time(AFTER_SNAPSHOT_MS));

      assertEquals(1798622902988L, plan.lastTimeMs());
      assertEquals(1, planner.clock(plan.history()).steps().size());
    }
  }
}
