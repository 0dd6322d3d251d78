package io.engramdb.node.server;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.SpoolSpace;
import io.engramdb.node.checkpoint.ShardRestorer;
import io.engramdb.node.checkpoint.SnapshotPeers;
import io.engramdb.node.checkpoint.SnapshotSettings;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.MembershipPort;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.StorageNames;
import io.engramdb.node.durability.DurabilitySettings;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.encryption.EncryptedLog;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.OverflowStore;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.membership.ShardMembership;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.monitoring.DiskWatch;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.tier.RocksOverflowStore;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.ratis.RatisTxLog;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * A shard's data with its replicated log and its local snapshots.
 *
 * @param log for membership and messages; its records may be encrypted
 * @param records the same log, for reading and writing records
 */
record StorageAssembly(
    RatisTxLog log,
    EncryptedLog records,
    ShardMembers members,
    ValueLimits valueLimits,
    SnapshotSettings snapshots,
    DurableShard durable,
    DiskWatch diskWatch,
    RocksOverflowStore overflow) {

  private static final String OVERFLOW_DIRECTORY = "overflow";

  static StorageAssembly create(ShardContext context, FlashTier flash, Runnable requestRestart)
      throws IOException {
    Configuration configuration = context.configuration();
    LogSettings settings = context.settings();
    NodeMetrics metrics = context.metrics().node();
    RatisTxLog log =
        new RatisTxLog(settings.log(), ns -> metrics.flushed(ns, System.currentTimeMillis()));
    MemberTlsSettings.follow(context.scope(), log);
    ShardMembers members = new ShardMembers(settings);
    ValueLimits limits = new ValueLimits();
    SnapshotPeers peers =
        new SnapshotPeers(
            log.messages(),
            members::otherHolders,
            members::isAlone,
            !context.isSnapshotter(),
            settings.members().size() > 1,
            context.threads().snapshotReader(),
            () -> configuration.number("snapshot-fetch-rate"),
            requestRestart);
    DiskWatch diskWatch =
        new DiskWatch(
            settings.log().directory(),
            snapshotDirectory(settings.log()),
            () -> configuration.number("log-disk-reserve"));
    RocksOverflowStore overflow =
        new RocksOverflowStore(
            settings.log().directory().resolveSibling(OVERFLOW_DIRECTORY),
            context.budget(),
            !configuration.text("data-key-file").isEmpty(),
            // Clients' writes stop at the reserve, and what they have caused must still fit.
            () -> diskWatch.freeBytes() > diskWatch.reserveBytes() / 2,
            requestRestart);
    Supplier<Keyspaces> keyspaces = () -> flash.attach(emptyKeyspaces(context, overflow));
    SnapshotSettings snapshots = snapshotSettings(context, keyspaces, limits, peers, diskWatch);
    EncryptedLog records = new EncryptedLog(log, context.dataKeys());
    DurableShard durable =
        new DurableShard(
            new DurableShard.Parts(
                keyspaces,
                records,
                context.scheduler(),
                context.threads().rebuilder(),
                new SplittableRandom(new SecureRandom().nextLong()),
                UUID::randomUUID,
                metrics,
                durabilitySettings(context, members),
                snapshots,
                failure -> fail(context, failure, requestRestart),
                context.budget()));
    return new StorageAssembly(
        log, records, members, limits, snapshots, durable, diskWatch, overflow);
  }

  /** The flash tier is disposable, so a restart of the shard repairs it. */
  private static void fail(ShardContext context, Throwable failure, Runnable requestRestart) {
    if (failure instanceof ColdReadException) {
      requestRestart.run();
    } else {
      context.exit().logFailed(ProcessEnd.INVARIANT, failure);
    }
  }

  MembershipPort membership(ShardContext context, ShardStatus status) {
    return new ShardMembership(
        context.configuration(),
        context.settings().log(),
        log.membership(),
        durable,
        status,
        () -> members.now().members());
  }

  SpoolSpace spoolSpace(ShardContext context) {
    return new SpoolSpace(
        Path.of(context.configuration().text("dir")),
        () -> diskWatch.freeBytes() - diskWatch.reserveBytes() / 2);
  }

  Shard shard() {
    return durable.shard();
  }

  private static Keyspaces emptyKeyspaces(ShardContext context, OverflowStore overflow) {
    Keyspaces empty =
        context.clusterEnabled()
            ? new Keyspaces(DatabaseSlots.COUNT, SlotHash::slotOf)
            : new Keyspaces((int) context.configuration().number("databases"), null);
    empty.fitInto(context.budget());
    // A load then grows its index no further than the running shard would.
    empty.limitMemory(context.configuration().number("maxmemory"));
    empty.enableOverflow(overflow);
    return context.features().attach(empty);
  }

  private static SnapshotSettings snapshotSettings(
      ShardContext context,
      Supplier<Keyspaces> keyspaces,
      ValueLimits limits,
      SnapshotPeers peers,
      DiskWatch disk)
      throws IOException {
    TxLogConfig log = context.settings().log();
    SnapshotDirectory directory =
        SnapshotDirectory.open(snapshotDirectory(log), context.dataKeys()::ring);
    return new SnapshotSettings(
        directory,
        context.threads().snapshotWriter(),
        new ShardRestorer(directory, log.shardId(), keyspaces, limits),
        log.shardId(),
        () -> context.configuration().number("snapshot-log-size"),
        peers,
        disk,
        Shard::writeNanos);
  }

  private static Path snapshotDirectory(TxLogConfig log) {
    return log.directory().resolveSibling(StorageNames.SNAPSHOT_DIRECTORY);
  }

  private static DurabilitySettings durabilitySettings(ShardContext context, ShardMembers members) {
    return new DurabilitySettings(
        context.configuration().number("lease-duration-ms"),
        context.configuration().number("watchdog-timeout-ms"),
        DurabilitySettings.DEFAULT_READY_WITHIN_MS,
        DurabilitySettings.DEFAULT_STEP_DOWN_WITHIN_MS,
        () -> members.now().isSoleVoter(),
        members::otherDataMembers);
  }
}
