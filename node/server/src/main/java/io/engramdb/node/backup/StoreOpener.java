package io.engramdb.node.backup;

import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Opens a store with the keys of this member. */
@NullMarked
@FunctionalInterface
public interface StoreOpener {
  SnapshotStore open(StoreUrl url) throws IOException;
}
