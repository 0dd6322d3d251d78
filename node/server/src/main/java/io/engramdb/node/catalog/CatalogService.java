package io.engramdb.node.catalog;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.catalog.CatalogMessage.Announcement;
import io.engramdb.node.catalog.CatalogMessage.MemberStatus;
import io.engramdb.node.catalog.CatalogMessage.Proposal;
import io.engramdb.node.catalog.CatalogMessage.Report;
import io.engramdb.node.catalog.CatalogMessage.Update;
import io.engramdb.node.command.CatalogChange;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.CatalogState;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.security.User;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The catalog on one node. Messages, commits, requests and the timer all lead to {@link #step},
 * which compares the current state with what was last sent and does what this node's role requires.
 */
public final class CatalogService implements CatalogPort {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogService.class);

  /** Times in ticks of 100 ms, so that a paused process does not use them up. */
  private static final int REPEAT_TICKS = 10;

  private static final int QUICK_REPEAT_TICKS = 2;
  private static final int DISCOVERY_TICKS = 20;
  private static final int STARTUP_TICKS = 30;
  private static final int URGENT_TICKS = 50;

  private final Shard shard;
  private final ShardScheduler scheduler;
  private final UserRegistry users;
  private final CatalogTopology topology;
  private final CatalogTransport transport;
  private final CatalogStore store;
  private final CatalogRequests requests;
  private final MemberVersions members;
  private final HomeOperations operations;
  private final FeatureLog featureLog;
  private final FeatureNegotiator features;
  private final CatalogStatus status = new CatalogStatus();

  /** Present on the home primary, and before the activation on the primary that owns slot 0. */
  private @Nullable CatalogHome home;

  private @Nullable Announcement announcement;
  private @Nullable Announcement sentAnnouncement;
  private @Nullable Report sentReport;
  private @Nullable MemberStatus sentStatus;
  private boolean stepScheduled;
  private boolean rejectedMessage;
  private boolean delayedClients;
  private long ticks;
  private long changedAtTick;
  private boolean changed;
  private int knownPeers;

  /** Ticks in which this node served and discovered no further member or shard. */
  private long quietTicks;

  /** Creates the service and subscribes it to the shard's committed users and rows. */
  public CatalogService(
      Shard shard,
      ShardScheduler scheduler,
      UserRegistry users,
      Configuration configuration,
      CatalogTopology topology,
      CatalogTransport transport) {
    this.shard = shard;
    this.scheduler = scheduler;
    this.users = users;
    this.topology = topology;
    this.transport = transport;
    store = new CatalogStore(shard, users, configuration, transport.cipher());
    requests = new CatalogRequests(store, users, scheduler, this::propose);
    members = new MemberVersions(topology::otherDataMembers);
    featureLog = new FeatureLog(shard, topology::otherReplayers);
    features =
        new FeatureNegotiator(
            FeatureVersion.LATEST.number(),
            featureLog,
            transport::sendToMembers,
            scheduler::nanoTime);
    shard.keyspaces().features().listen(this::scheduleStep);
    operations = new HomeOperations(store, topology, scheduler::nanoTime);
    store.follow(
        () -> {
          changed = true;
          scheduleStep();
        });
  }

  @Override
  public boolean handlesChanges() {
    return topology.isDataNode()
        && (store.isActive()
            || store.isWriting()
            || isAnnounced()
            || awaitsFirstCopy()
            || shard.state() == ShardState.LOADING);
  }

  @Override
  public boolean delays(CommandSpec spec, ClientState client) {
    if (spec.isExec()) {
      // The commit of the version resumes the client.
      return store.isWriting() && changesCatalog(client.transaction) && mayEditInTransactions();
    }
    if (!isStarting()
        || shard.state() == ShardState.LOADING
        || !spec.has(CommandFlag.CHANGES_CATALOG)) {
      return false;
    }
    delayedClients = true;
    return true;
  }

  private static boolean changesCatalog(TransactionState transaction) {
    return transaction.queue().stream()
        .anyMatch(queued -> queued.spec().has(CommandFlag.CHANGES_CATALOG));
  }

  @Override
  public boolean editsInTransactions() {
    return mayEditInTransactions() && !store.isWriting();
  }

  private boolean mayEditInTransactions() {
    return shard.state() == ShardState.LEADING
        && shard.keyspaces().features().current().supportsRedis8Forms()
        && isOnlyShard();
  }

  @Override
  public boolean awaitsFirstCopy() {
    // If all shards are up and none announces a catalog, the cluster is still being upgraded.
    return isNewShard()
        && (isStarting() || isAnnounced() || rejectedMessage || !topology.isComplete());
  }

  @Override
  public boolean awaitsFeatureVersion() {
    return announcement != null
        && announcement.features().version() > featureLog.version()
        && (featureLog.isStarting() || features.heldBy(announcement).isEmpty());
  }

  @Override
  public void submit(ClientState client, List<CatalogChange> changes, Consumer<List<Reply>> done) {
    requests.submit(client, changes, done);
    scheduleStep();
  }

  @Override
  public Map<String, Object> info() {
    List<String> heldBy =
        topology.isDataNode() && shard.state().showsData()
            ? features.heldBy(announcement)
            : List.of();
    return CatalogStatus.info(state(), heldBy, announcement != null);
  }

  @Override
  public CatalogState state() {
    return CatalogStatus.state(store, shard.keyspaces().features().current(), announcement);
  }

  @Override
  public boolean isOnlyShard() {
    return topology.slots().equals(SlotSet.ALL)
        && (store.isActive()
            ? store.summary().shards().stream().allMatch(topology.shardId()::equals)
            : topology.otherShards().isEmpty());
  }

  @Override
  public List<String> otherShards() {
    List<String> names = new ArrayList<>();
    topology.otherShards().forEach(other -> names.add(other.id()));
    if (!topology.otherAddresses().isEmpty() && !topology.coversAllSlotsWithout("")) {
      names.add("those that have not answered");
    }
    return names;
  }

  @Override
  public CompletableFuture<Boolean> removeShard(String id) {
    scheduleStep();
    return operations.submit(CatalogKey.shard(id), RegisteredShard.REMOVED);
  }

  @Override
  public CompletableFuture<Boolean> recordOperation(String description) {
    scheduleStep();
    return operations.submit(CatalogKey.OPERATION, description);
  }

  /** Whether a change shows that this node has accepted logins with outdated credentials. */
  public boolean invalidatesLogins(User before, @Nullable User after) {
    return (shard.state() == ShardState.LOADING || awaitsFirstCopy())
        && !Caller.credentialsOf(before).equals(Caller.credentialsOf(after));
  }

  private boolean isStarting() {
    return quietTicks < STARTUP_TICKS && !store.isActive() && topology.isDataNode();
  }

  private boolean isAnnounced() {
    return announcement != null && announcement.version() > 0;
  }

  private boolean isNewShard() {
    return !store.isActive() && topology.slots().isEmpty();
  }

  /** Handles a message from a member of this shard. */
  public void receivedFromMember(String member, byte[] frame) {
    CatalogMessage message = transport.readFromMember(frame);
    if (message instanceof MemberStatus memberStatus) {
      members.received(member, memberStatus, scheduler.nanoTime());
      scheduleStep();
    } else if (message != null && features.receivedFromMember(member, message)) {
      scheduleStep();
    } else if (message != null && topology.otherDataMembers().contains(member)) {
      received(message);
    }
  }

  /** Handles a message from another shard. */
  public void receivedFromCluster(byte[] frame) {
    CatalogMessage message = transport.readFromCluster(frame);
    if (message != null) {
      received(message);
    } else if (!rejectedMessage) {
      rejectedMessage = true;
      LOG.error("Rejecting catalog messages: all nodes need the same cluster-secret-file");
    }
  }

  private void received(CatalogMessage message) {
    if (message instanceof Announcement announced) {
      follow(announced);
    } else if (message instanceof Update update) {
      copy(update);
    } else if (home != null && message instanceof Report report) {
      record(home, report);
    } else if (home != null && message instanceof Proposal proposal) {
      home.enqueue(proposal);
    }
    scheduleStep();
  }

  private void record(CatalogHome role, Report report) {
    role.record(report);
    features.receivedFromShard(
        report.sender().shard(), report.sender().member(), report.features());
  }

  private void follow(Announcement next) {
    boolean foreign =
        store.isActive()
            ? next.catalogId() != store.head().id()
            : isAnnounced() && next.version() == 0;
    boolean deposed =
        announcement != null
            && next.sender().shard().equals(announcement.sender().shard())
            && next.sender().epoch() < announcement.sender().epoch();
    if (!foreign && !deposed) {
      announcement = next;
      sentReport = null;
    }
  }

  private void copy(Update update) {
    CatalogHead head = update.head();
    if (store.canWrite()
        && update.entries().stream().map(CatalogEntry::key).allMatch(store::canStore)
        && update.base() == store.version()
        && head.version() > store.version()
        && (!store.isActive() || head.id() == store.head().id())) {
      store.write(head, update.entries(), isNewShard());
    }
  }

  private void propose(Proposal proposal) {
    if (home != null) {
      home.enqueue(proposal);
      scheduleStep();
    } else {
      sendToHome(proposal);
    }
  }

  private void sendToHome(CatalogMessage message) {
    if (announcement == null) {
      return;
    }
    CatalogMessage.Sender target = announcement.sender();
    if (target.shard().equals(topology.shardId())) {
      transport.sendToMembers(List.of(target.member()), message);
    } else {
      transport.sendToCluster(List.of(target.address()), message);
    }
  }

  /** Call ten times a second. */
  public void tick() {
    int peers = members.knownCount() + topology.otherShards().size();
    if (peers > knownPeers) {
      knownPeers = peers;
      quietTicks = 0;
    } else if (shard.state() != ShardState.LOADING) {
      quietTicks++;
    }
    if (quietTicks == STARTUP_TICKS
        && !transport.crossesShards()
        && !topology.otherShards().isEmpty()) {
      LOG.warn(
          "Users and parameters do not reach other shards: with tls-cluster, set"
              + " cluster-secret-file or tls-cluster-ca-cert-file");
    }
    boolean urgent =
        (isStarting() && quietTicks > 0)
            || (announcement != null
                && isAnnounced()
                && ticks - changedAtTick < URGENT_TICKS
                && announcement.commonVersion() < announcement.version());
    if (++ticks % (urgent ? QUICK_REPEAT_TICKS : REPEAT_TICKS) == 0) {
      sentStatus = null;
      sentAnnouncement = null;
      if (announcement != null) {
        status.logConflicts(announcement);
      }
    }
    featureLog.tick();
    if (ticks % (featureLog.isStarting() ? QUICK_REPEAT_TICKS : REPEAT_TICKS) == 0) {
      features.repeat(topology.otherDataMembers());
    }
    step();
  }

  private void scheduleStep() {
    if (!stepScheduled) {
      stepScheduled = true;
      scheduler.execute(
          () -> {
            stepScheduled = false;
            step();
          });
    }
  }

  private void step() {
    if (store.isActive()) {
      shard.keyspaces().features().set(FeatureVersion.CATALOG);
    }
    if (!topology.isDataNode()) {
      return;
    }
    if (changed && store.isActive()) {
      changed = false;
      changedAtTick = ticks;
      publishShards();
    }
    boolean serving = shard.state().showsData();
    MemberStatus own =
        new MemberStatus(MemberVersions.SUPPORTED_FEATURE, serving ? store.version() : -1);
    if (!own.equals(sentStatus)) {
      sentStatus = own;
      transport.sendToMembers(topology.otherDataMembers(), own);
    }
    if (shard.state() == ShardState.LEADING) {
      stepAsPrimary();
    } else {
      home = null;
    }
    operations.step(home);
    requests.step(announcement, serving);
    if (delayedClients && !isStarting()) {
      delayedClients = false;
      scheduler.execute(shard::resumeStalled);
    }
  }

  private void publishShards() {
    Set<String> addresses =
        store.summary().shards().stream()
            .filter(id -> !id.equals(topology.shardId()))
            .flatMap(id -> store.addressesOf(id).stream())
            .collect(Collectors.toUnmodifiableSet());
    topology.registered(addresses, Set.copyOf(store.summary().removedShards()));
  }

  private void stepAsPrimary() {
    store.migrate();
    CatalogMessage.Sender self =
        new CatalogMessage.Sender(
            topology.shardId(),
            shard.pipeline().epoch(),
            topology.memberName(),
            topology.address());
    Report report =
        new Report(
            self,
            store.head().id(),
            members.featureVersion(),
            store.version(),
            members.confirm(store.version(), scheduler.nanoTime()),
            store.summary().conflicts(),
            store.summary().configuredUsers(),
            topology.dataAddresses(),
            features.stepAsPrimary(
                announcement == null ? FeatureStatus.NONE : announcement.features()));
    boolean isHome =
        store.isActive()
            ? store.head().home().equals(self.shard())
            : !isAnnounced() && topology.slots().contains(0);
    if (isHome) {
      if (home == null || home.epoch() != self.epoch()) {
        home = new CatalogHome(self, store, users, topology, transport);
        sentAnnouncement = null;
      }
      record(home, report);
      stepAsHome(home);
    } else {
      home = null;
      if (!report.equals(sentReport)) {
        sentReport = report;
        sendToHome(report);
      }
    }
  }

  private void stepAsHome(CatalogHome role) {
    // A configured peer that has not answered yet may be an empty shard of an earlier release.
    boolean discovering =
        topology.otherShards().isEmpty()
            && !topology.otherAddresses().isEmpty()
            && quietTicks < DISCOVERY_TICKS;
    if (store.isActive()) {
      role.pushUpdates();
      role.writeNext();
    } else if (!discovering) {
      role.activateIfSupported();
    }
    role.negotiate(features, discovering);
    Announcement next = role.announcement();
    announcement = next;
    boolean negotiated =
        sentAnnouncement == null || next.features().isNews(sentAnnouncement.features());
    if (negotiated && next.features().round() != 0) {
      // This shard has to confirm the round too.
      scheduleStep();
    }
    // This lists each lagging shard to every node, so partial progress waits for the timer.
    if (sentAnnouncement == null
        || negotiated
        || next.catalogId() != sentAnnouncement.catalogId()
        || next.commonVersion() != sentAnnouncement.commonVersion()
        || next.deniedRequest() != sentAnnouncement.deniedRequest()) {
      sentAnnouncement = next;
      transport.sendToMembers(topology.otherDataMembers(), next);
      transport.sendToCluster(topology.otherAddresses(), next);
    }
  }
}
