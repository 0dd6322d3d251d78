package io.engramdb.node.server;

import io.engramdb.node.backup.BackupRotation;
import io.engramdb.node.backup.FinalSnapshot;
import io.engramdb.node.backup.StoreArchive;
import io.engramdb.node.backup.StoreDay;
import io.engramdb.node.backup.StoreOpener;
import io.engramdb.node.backup.cut.DailyCut;
import io.engramdb.node.checkpoint.ArchiveHold;
import io.engramdb.node.checkpoint.SnapshotSettings;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.extension.Peers;
import io.engramdb.node.shard.ShardScheduler;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A shard's daily backup, its log archive and the snapshot for SHUTDOWN SAVE. */
record BackupAssembly(StoreDay daily, StoreArchive archive, FinalSnapshot finalSnapshot) {

  static BackupAssembly create(ShardContext context, StorageAssembly storage)
      throws ConfigException {
    Configuration configuration = context.configuration();
    Supplier<BackupRotation> rotation = () -> rotation(storage.members().now());
    UnaryOperator<Runnable> guard = task -> ProcessEnd.guarded("a backup thread failed", task);
    ShardScheduler scheduler = context.scheduler();
    SnapshotSettings snapshots = storage.snapshots();
    DurableShard durable = storage.durable();
    StoreOpener stores = context.dataKeys()::openStore;
    StoreDay daily =
        new StoreDay(configuration, stores, rotation, snapshots, durable, scheduler, guard);
    StoreArchive archive =
        new StoreArchive(
            configuration,
            stores,
            rotation,
            snapshots,
            durable,
            storage.records(),
            scheduler,
            guard);
    ArchiveHold hold = archive.hold();
    if (hold != null) {
      // Unarchived records are exempt from compaction while the disk has room.
      hold.disk(storage.diskWatch()::freeBytes);
      durable.archive(hold);
    }
    return new BackupAssembly(
        daily, archive, new FinalSnapshot(configuration, stores, snapshots, durable, scheduler));
  }

  private static BackupRotation rotation(LogSettings now) {
    return new BackupRotation(
        now.self().name(), now.keepers(), !now.others(MemberSetting.Role.DATA).isEmpty());
  }

  /** Lets shards that can call each other take their daily snapshots together. */
  void connect(ShardContext context, StorageAssembly storage, Peers peers) throws ConfigException {
    Configuration configuration = context.configuration();
    if (!context.clusterEnabled()
        || (!ClusterTrust.isLaneTrusted(configuration)
            && ClusterTrust.secret(configuration).isEmpty())) {
      return;
    }
    CutCalls calls = new CutCalls(peers, storage.members()::now);
    DailyCut cut = daily.joinRounds(calls, () -> configuration.number("endpoint-timeout-ms"));
    if (cut != null) {
      calls.serve(cut);
    }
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
