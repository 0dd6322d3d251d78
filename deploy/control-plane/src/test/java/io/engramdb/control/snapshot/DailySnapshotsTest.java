package io.engramdb.control.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.control.snapshot.SnapshotParts.Located;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class DailySnapshotsTest {
  private static Located snapshot(int shard, long createdMs) {
    UUID id = new UUID(0, shard);
    SnapshotManifest manifest =
        new SnapshotManifest(id, id, 1, 1, 0, 0, 0, 250, 0, "0", 0, 0, 11, createdMs);
    return new Located("shard-" + shard, new StoredSnapshot("automatic/" + createdMs, manifest));
  }

  @Test
  void theRemainsOfAFailedRoundDoNotSplitTheNextSet() {
    Located remains = snapshot(2, 10);
    Located first = snapshot(1, 20);
    Located second = snapshot(2, 20);
    assertEquals(
        List.of(List.of(first, second), List.of(remains)),
        DailySnapshots.sets(List.of(remains, first, second), 2));
  }

  @Test
  void snapshotsThatShardsTookAloneFormASetToo() {
    List<Located> alone = List.of(snapshot(2, 10), snapshot(1, 20));
    assertEquals(List.of(alone), DailySnapshots.sets(alone, 2));
  }
}
