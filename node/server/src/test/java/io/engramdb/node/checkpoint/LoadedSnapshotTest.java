package io.engramdb.node.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.MemoryColdStore;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.store.SnapshotManifest;
import java.io.IOException;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class LoadedSnapshotTest {

  @Test
  void aDamagedSnapshotLeavesNoRecordsOnFlash() {
    MemoryColdStore store = new MemoryColdStore(Runnable::run);
    Keyspaces into = new Keyspaces(1, null);
    into.enableTier(store, new MemoryBudget(64 << 20), true);
    UUID id = new UUID(0, 1);
    SnapshotManifest manifest =
        new SnapshotManifest(id, id, 1, 1, 0, 0, 0, 1000, 2, "0".repeat(32), 1, 0, 11, 0);
    LoadedSnapshot.File damaged =
        to -> {
          to.string(new RdbKey(0, Bytes.utf8("key").array(), RdbKey.NO_EXPIRY), new byte[100]);
          assertTrue(store.storedBytes() > 0);
          throw new IOException("damaged");
        };

    assertThrows(
        IOException.class,
        () -> LoadedSnapshot.load(manifest, damaged, into, new ValueLimits(), Long.MAX_VALUE));
    assertEquals(0, store.storedBytes());
  }
}
