package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.CatalogInfo;
import io.engramdb.node.admin.v1.FlashStatus;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.RegionStatus;
import io.engramdb.node.base.FeatureGate;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.ArchiveStatus;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.CatalogState;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.encryption.DataKeys;
import io.engramdb.node.encryption.EncryptionStatus;
import io.engramdb.node.engine.ColdStore;
import io.engramdb.node.engine.ColdTier;
import io.engramdb.node.engine.TierStats;
import io.engramdb.node.shard.RegionHealth;
import io.engramdb.node.shard.Shard;
import io.engramdb.txlog.api.LogMembership;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Adds the state of memory, archive and catalog to a status, and the readiness for promotion. */
public record HealthReader(
    ShardInvoker invoker,
    DurableShard durable,
    ShardStatus status,
    LogMembership membership,
    DataKeys dataKeys) {
  private static final Duration PRIMARY_TIMEOUT = Duration.ofMillis(250);

  /** Immutable values taken on the shard thread. */
  private record Sample(
      long usedBytes,
      long maxBytes,
      long heapBytes,
      ArchiveStatus archive,
      @Nullable CatalogState catalog,
      @Nullable TierStats tier,
      @Nullable RegionHealth region) {}

  MemberStatus.Builder addTo(MemberStatus.Builder result) {
    Sample sample = invoker.call(this::sample);
    if (sample.catalog() != null) {
      result.setCatalog(describe(sample.catalog()));
    } else {
      FeatureGate features = durable.shard().keyspaces().features();
      result.getCatalogBuilder().setFeatureVersion(features.current().number());
    }
    if (sample.tier() != null) {
      result.setFlash(describe(sample.tier()));
    }
    if (sample.region() != null) {
      result.setRegion(describe(sample.region()));
    }
    if (dataKeys.isEnabled()) {
      EncryptionStatus encryption = dataKeys.status();
      result
          .getEncryptionBuilder()
          .setState(encryption.state().name().toLowerCase(Locale.ROOT))
          .setActiveKey(encryption.activeKey())
          .addAllWaitingFor(encryption.waitingFor())
          .addAllMissingKeys(encryption.missingKeys())
          .setKeyFileError(encryption.keyFileError());
    }
    return result
        .setUsedMemoryBytes(sample.usedBytes())
        .setMaxMemoryBytes(sample.maxBytes())
        .setHeapBytes(sample.heapBytes())
        .setArchiveState(sample.archive().word())
        .setArchiveLagMs(sample.archive().lagMs())
        .setPromotable(result.getServing() && !result.getPrimary().isEmpty() && isPromotable());
  }

  private Sample sample() {
    Shard shard = durable.shard();
    MemoryBudget budget = shard.memory().budget();
    CatalogPort catalog = shard.limits().catalog;
    ColdTier tier = shard.keyspaces().tier();
    return new Sample(
        shard.keyspaces().usedBytes(),
        shard.dataLimitBytes(),
        budget.heapBytes(),
        status.archive(),
        catalog == null ? null : catalog.state(),
        tier == null ? null : tier.stats(),
        shard.limits().regionHealth.get());
  }

  private boolean isPromotable() {
    if (membership.members().stream()
        .noneMatch(each -> each.name().equals(status.self().name()) && each.votes())) {
      return false;
    }
    long deadlineNs = System.nanoTime() + PRIMARY_TIMEOUT.toNanos();
    long question = invoker.call(durable::askPrimary);
    Supplier<Boolean> current = () -> status.isPrimary() || durable.hasWhatPrimaryHad(question);
    invoker.until(() -> current.get() || System.nanoTime() - deadlineNs > 0);
    return invoker.call(current);
  }

  private static FlashStatus.Builder describe(TierStats tier) {
    return FlashStatus.newBuilder()
        .setSizeBytes(tier.capacityBytes())
        .setColdMemoryBytes(tier.coldHeapBytes())
        .setMinimumMemoryBytes(tier.minimumMemoryBytes())
        .setFillRatio(tier.fillRatio())
        .setDiskFull(tier.space() == ColdStore.Space.FULL);
  }

  private static RegionStatus.Builder describe(RegionHealth region) {
    RegionStatus.Builder status =
        RegionStatus.newBuilder().setLostKeys(region.lostKeys()).setKeepsLog(region.keepsLog());
    for (RegionHealth.Link link : region.links()) {
      status
          .addLinksBuilder()
          .setPeer(link.peer())
          .setState(link.state())
          .setReason(link.reason())
          .setLagMs(link.lagMs())
          .setClockSkewMs(link.skewMs());
    }
    return status;
  }

  private static CatalogInfo.Builder describe(CatalogState catalog) {
    return CatalogInfo.newBuilder()
        .setActive(catalog.version() > 0)
        .setVersion(catalog.version())
        .setFeatureVersion(catalog.featureVersion())
        .setHomeShard(catalog.homeShard())
        .addAllShards(catalog.shards())
        .addAllRemovedShards(catalog.removedShards())
        .addAllPendingShards(catalog.pendingShards())
        .addAllConflictShards(catalog.conflictShards())
        .addAllConflictUsers(catalog.conflictUsers())
        .setOperation(catalog.operation());
  }
}
