package io.engramdb.node.encryption;

import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.peer.v1.KeyReport;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import io.engramdb.snapshot.objects.sealed.MissingKeyException;
import io.engramdb.snapshot.objects.sealed.SealKey;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Agrees on the active key with the other members, and then has the shard compact its log and
 * replace its snapshots until nothing under another key remains. Shard thread only.
 */
public final class KeyRotation {
  private static final Logger LOG = LoggerFactory.getLogger(KeyRotation.class);
  private static final long REPORT_NS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The other members of the shard. */
  public interface Peers {
    /** Data nodes and snapshotters, including those that ask to join. */
    List<String> replayers();

    /** The same with the log voters. */
    List<String> all();
  }

  private final DataKeys keys;
  private final KeyInventory inventory;
  private final EncryptedLog log;
  private final DurableShard durable;
  private final Shard shard;
  private final ShardScheduler scheduler;
  private final MessageRouter router;
  private final Peers peers;
  private final Consumer<IOException> onRefused;
  private final KeyReports reports;
  private long nextReportNs;

  /** The epoch and key for which this primary has begun to pad its log. */
  private List<Long> paddedFor = List.of();

  /** The index up to which this primary wants all members to compact; 0 if it does not. */
  private long compactIndex;

  /** The first index after this member's stale snapshots; 0 if it has none. */
  private long snapshotIndex;

  private long snapshotKey;

  /** Registers for messages, so it must be created before the log starts. */
  public KeyRotation(
      DataKeys keys,
      KeyInventory inventory,
      EncryptedLog log,
      DurableShard durable,
      ShardScheduler scheduler,
      MessageRouter router,
      Peers peers,
      Consumer<IOException> onRefused) {
    this.keys = keys;
    this.inventory = inventory;
    this.log = log;
    this.durable = durable;
    this.scheduler = scheduler;
    this.router = router;
    this.peers = peers;
    this.onRefused = onRefused;
    shard = durable.shard();
    reports = new KeyReports(scheduler::nanoTime);
    nextReportNs = scheduler.nanoTime();
    router.onShardThread(KeyReports.TYPE, this::received);
  }

  /** Whether a member would encrypt a snapshot that it fetches, and can read the log after it. */
  public boolean mayReceiveSnapshots(String member) {
    KeyReport report = reports.fresh(member);
    return keys.active() == DataKeys.PLAINTEXT
        || (report != null && report.getKeysList().contains(keys.active()));
  }

  private void received(String from, KeyReport report) {
    boolean wasSilent = reports.fresh(from) == null;
    reports.add(from, report);
    if (report.getKeysCount() == 0) {
      return; // A log voter.
    }
    long theirs = report.getActiveKey();
    if (theirs != DataKeys.PLAINTEXT) {
      follow(theirs, report.getSwitchedIndex() > 0);
    }
    if (wasSilent && keys.isEnabled()) {
      router.send(from, KeyReports.TYPE, report());
    }
  }

  /**
   * A member that lacks the primary's key must end even if no record reaches it. It could be
   * elected and log plaintext, or wait forever for a snapshot.
   */
  private void follow(long id, boolean fromPrimary) {
    try {
      (fromPrimary ? keys.ringWith(id) : keys.ring()).require(id, "this shard's log");
      if (keys.active() == DataKeys.PLAINTEXT || id == keys.first()) {
        keys.use(id);
      }
    } catch (MissingKeyException e) {
      if (fromPrimary) {
        onRefused.accept(keys.refuse(id, e));
      }
    }
  }

  private KeyReport report() {
    KeyInventory.Local local = inventory.latest();
    KeyReport.Builder report =
        KeyReport.newBuilder()
            .addAllKeys(keys.ring().ids())
            .setActiveKey(keys.active())
            .setPlaintext(local == null || local.needed().contains(DataKeys.PLAINTEXT));
    if (local != null && local.active() == keys.active()) {
      report.setStaleLog(local.staleLog()).setClean(local.clean());
    }
    if (shard.state() == ShardState.LEADING) {
      long newestRecord = keys.log().noted().values().stream().reduce(0L, Math::max);
      report
          .setSwitchedIndex(Math.max(1, Math.max(newestRecord, durable.appliedIndex())))
          .setCompactIndex(compactIndex)
          .setFloorIndex(durable.snapshotTraffic().floorIndex());
    }
    return report.build();
  }

  /** Call it several times a second, if the member has a key. */
  public void tick() {
    KeyInventory.Local local = inventory.latest();
    if (local == null) {
      return;
    }
    // Only a member that has caught up knows the membership.
    boolean current = shard.state().showsData();
    List<String> objectors = current ? agree() : List.of();
    boolean settled = local.active() == keys.active() && local.active() == keys.first();
    if (current) {
      compact(local, settled);
    }
    publish(local, settled, objectors, current);
    if (scheduler.nanoTime() - nextReportNs >= 0) {
      nextReportNs = scheduler.nanoTime() + REPORT_NS;
      KeyReport report = report();
      peers.all().forEach(member -> router.send(member, KeyReports.TYPE, report));
    }
  }

  /** Switches to the first key if possible; returns the members that prevent it. */
  private List<String> agree() {
    long first = keys.first();
    long active = keys.active();
    if (first == active) {
      return List.of();
    }
    boolean encrypted = active != DataKeys.PLAINTEXT;
    List<String> objectors =
        reports.objectors(peers.replayers(), first, encrypted && !keys.isListed(active));
    if (objectors.isEmpty()
        && (encrypted || shard.keyspaces().features().current().supportsEncryptedLog())) {
      keys.use(first);
    }
    return objectors;
  }

  private void compact(KeyInventory.Local local, boolean settled) {
    boolean leads = shard.state() == ShardState.LEADING;
    compactIndex = 0;
    if (leads && settled && (local.staleLog() || anyOtherLogIsStale())) {
      pad();
    }
    if (!settled || !local.staleSnapshots()) {
      snapshotIndex = 0;
    } else if (!local.staleLog() && (snapshotIndex == 0 || snapshotKey != local.active())) {
      snapshotIndex = durable.appliedIndex() + 1;
      snapshotKey = local.active();
    }
    KeyReport primary = leads ? null : reports.fresh(durable.leader());
    durable.compactTo(
        Math.max(snapshotIndex, primary == null ? compactIndex : primary.getCompactIndex()),
        primary == null || primary.getCompactIndex() == 0 ? -1 : primary.getFloorIndex());
  }

  private boolean anyOtherLogIsStale() {
    return peers.all().stream()
        .map(reports::fresh)
        .anyMatch(
            each -> each != null && each.getActiveKey() == keys.active() && each.getStaleLog());
  }

  /** Segments are deleted whole, so each member must first close the one with stale records. */
  private void pad() {
    List<Long> now = List.of(shard.pipeline().epoch(), keys.active());
    if (!now.equals(paddedFor)) {
      paddedFor = now;
      log.startPadding();
    }
    if (!log.isPadding()) {
      compactIndex = log.paddedIndex();
    } else if (durable.appliedIndex() >= log.paddedIndex() && !shard.limits().logDiskLow) {
      log.padNextMark();
      shard.submitTime();
    }
  }

  private void publish(
      KeyInventory.Local local, boolean settled, List<String> objectors, boolean current) {
    KeyMarker state = keys.state();
    List<String> unfinished = reports.unfinished(peers.all(), state);
    boolean done =
        settled && local.clean() && unfinished.isEmpty() && (current || state.complete());
    if (done && !state.complete()) {
      LOG.info("All members hold only data under key {}", SealKey.name(local.active()));
      keys.setComplete(local.active(), true);
    } else if (settled && (local.staleLog() || !unfinished.isEmpty())) {
      keys.setComplete(local.active(), false);
    }
    boolean plaintext =
        local.active() == DataKeys.PLAINTEXT
            || local.needed().contains(DataKeys.PLAINTEXT)
            || unfinished.stream()
                .map(reports::last)
                .anyMatch(each -> each == null || each.getPlaintext());
    EncryptionStatus.State unsettled =
        plaintext ? EncryptionStatus.State.PENDING : EncryptionStatus.State.ROTATING;
    keys.publish(
        new EncryptionStatus(
            done ? EncryptionStatus.State.ON : unsettled,
            local.active() == DataKeys.PLAINTEXT ? "" : SealKey.name(local.active()),
            EncryptionStatus.names(local.needed().stream()),
            inventory.missing(local),
            settled ? unfinished : objectors,
            Objects.requireNonNullElse(Objects.requireNonNull(keys.file()).failure(), "")));
  }
}
