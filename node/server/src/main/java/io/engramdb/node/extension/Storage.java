package io.engramdb.node.extension;

import io.engramdb.node.backup.StoreOpener;
import io.engramdb.node.checkpoint.DiskSpace;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Where a feature keeps files, and finds those of its shard.
 *
 * @param directory the member's {@code dir}, in which a feature may have a subdirectory
 * @param dataKeys for the files in that subdirectory; empty without encryption at rest
 * @param stores opens a store with the node's keys
 * @param logId the name of the shard in logs and stores
 */
public record Storage(
    Path directory, DiskSpace disk, Supplier<KeyRing> dataKeys, StoreOpener stores, UUID logId) {
  /** Whether a feature must give up its temporary files, well before writes would be refused. */
  public boolean isShort() {
    return disk.freeBytes() / 2 < disk.reserveBytes();
  }
}
