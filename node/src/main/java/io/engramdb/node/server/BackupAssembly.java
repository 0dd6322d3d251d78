package io.engramdb.node.server;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.durability.ArchiveHold;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.durability.SnapshotSettings;
import io.engramdb.node.shard.ShardScheduler;

/** A shard's daily backup, its log archive and the snapshot for SHUTDOWN SAVE. */
record BackupAssembly(StoreDay daily, StoreArchive archive, FinalSnapshot finalSnapshot) {

  static BackupAssembly create(ShardContext context, StorageAssembly storage)
      throws ConfigException {
    Configuration configuration = context.configuration();
    LogSettings settings = context.settings();
    ShardScheduler scheduler = context.scheduler();
    SnapshotSettings snapshots = storage.snapshots();
    DurableShard durable = storage.durable();
    StoreDay daily = new StoreDay(configuration, settings, snapshots, durable, scheduler);
    StoreArchive archive =
        new StoreArchive(configuration, settings, snapshots, durable, storage.log(), scheduler);
    ArchiveHold hold = archive.hold();
    if (hold != null) {
      // Unarchived records are exempt from compaction while the disk has room.
      hold.disk(storage.diskWatch()::freeBytes);
      durable.archive(hold);
    }
    return new BackupAssembly(
        daily, archive, new FinalSnapshot(configuration, snapshots, durable, scheduler));
  }

  void start() {
    daily.start();
    archive.start();
  }

  void close(boolean archiveTail) {
    daily.close();
    if (archiveTail) {
      archive.flushBeforeStop();
    }
    archive.close();
  }
}
