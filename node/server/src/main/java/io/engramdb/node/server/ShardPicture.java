package io.engramdb.node.server;

import io.engramdb.node.backup.StoreArchive;
import io.engramdb.node.backup.StoreDay;
import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.command.ArchiveStatus;
import io.engramdb.node.command.AttachedReplica;
import io.engramdb.node.command.BlockingStatus;
import io.engramdb.node.command.ClientTotals;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.LoadStatus;
import io.engramdb.node.command.PeerPosition;
import io.engramdb.node.command.ReplicaState;
import io.engramdb.node.command.ShardMember;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.command.SnapshotStatus;
import io.engramdb.node.command.SnapshotStoreStatus;
import io.engramdb.node.command.SnapshotTraffic;
import io.engramdb.node.command.SourceStatus;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.peer.ClusterNews;
import io.engramdb.node.peer.EndpointExchange;
import io.engramdb.node.peer.NodeEndpoints;
import io.engramdb.node.peer.SilentMembers;
import io.engramdb.node.replication.Follower;
import io.engramdb.node.resharding.HandoverRoutes;
import io.engramdb.node.session.SessionRegistry;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.api.LogStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where the shard stands, drawn from shard and log for those who show it to clients: INFO, ROLE,
 * CLUSTER and the redirects. Shard thread only.
 */
public final class ShardPicture implements ShardStatus {
  private static final long NANOS_PER_MS = 1_000_000;

  private final DurableShard durable;
  private final SessionRegistry sessions;
  private final ClientCensus census;
  private final LogSampler sampler;
  private final SilentMembers silent;
  private final EndpointExchange exchange;
  private final StoreDay store;
  private final StoreArchive archive;
  private final Follower follower;
  private final Configuration configuration;
  private final ShardMembers present;
  private final ClusterNews news;
  private final SlotSet slotsAtBirth;
  private final HandoverRoutes routes = new HandoverRoutes();
  private final ShardMember self;
  private @Nullable LogSettings drawn;

  /** Of {@code drawn}, in the same order. */
  private List<ShardMember> members = List.of();

  private long leaderSeenMs;
  private @Nullable SlotSet lastOwned;
  private @Nullable String lastPrimary;
  private @Nullable ViewKey viewKey;
  private @Nullable ClusterView view;

  /** What a cluster view is made from; as long as it is the same, so is the view. */
  private record ViewKey(
      boolean serves,
      LogSettings members,
      @Nullable ShardMember primary,
      long epoch,
      Set<String> silent,
      String endpoint,
      Map<String, NodeEndpoints> declared,
      SlotSet slots,
      List<ShardDescriptor> others) {}

  ShardPicture(
      DurableShard durable,
      SessionRegistry sessions,
      LogSampler sampler,
      SilentMembers silent,
      EndpointExchange exchange,
      StoreDay store,
      StoreArchive archive,
      Follower follower,
      Configuration configuration,
      ShardMembers present,
      ClusterNews news) {
    this.durable = durable;
    this.sessions = sessions;
    census = new ClientCensus(sessions, durable::shard);
    this.sampler = sampler;
    this.silent = silent;
    this.exchange = exchange;
    this.store = store;
    this.archive = archive;
    this.follower = follower;
    this.configuration = configuration;
    this.present = present;
    this.news = news;
    slotsAtBirth = SlotSet.parseOrNone(configuration.text("cluster-slots"));
    self = member(present.now().self());
  }

  private static ShardMember member(MemberSetting setting) {
    MemberSetting.HostPort client = setting.client();
    return new ShardMember(
        setting.name(),
        setting.nodeId(),
        setting.zone(),
        role(setting.role()),
        client == null ? setting.log().host() : client.host(),
        client == null ? 0 : client.port());
  }

  private static ShardMember.Role role(MemberSetting.Role role) {
    return switch (role) {
      case DATA -> ShardMember.Role.DATA;
      case LOG_VOTER -> ShardMember.Role.LOG_VOTER;
      case SNAPSHOTTER -> ShardMember.Role.SNAPSHOTTER;
    };
  }

  private Shard shard() {
    return durable.shard();
  }

  // --- ShardStatus

  @Override
  public SnapshotStoreStatus snapshotStore() {
    return store.status();
  }

  @Override
  public ArchiveStatus archive() {
    return archive.status();
  }

  @Override
  public SnapshotStatus snapshots() {
    return durable.snapshotStatus();
  }

  @Override
  public SnapshotTraffic snapshotTraffic() {
    return durable.snapshotTraffic();
  }

  @Override
  public ShardMember self() {
    return self;
  }

  /** The same objects for the same members, whatever becomes of the others. */
  @Override
  public List<ShardMember> members() {
    LogSettings now = present.now();
    if (now != drawn) {
      List<ShardMember> before = members;
      members =
          now.members().stream()
              .map(ShardPicture::member)
              .map(each -> each.equals(self) ? self : same(before, each))
              .toList();
      drawn = now;
    }
    return members;
  }

  @Override
  public List<ShardMember> newcomers() {
    return present.newcomers().stream().map(ShardPicture::member).toList();
  }

  @Override
  public Endpoint announced(ShardMember member) {
    NodeEndpoints declared = exchange.known().get(member.name());
    return declared == null ? member.endpoint() : declared.announced();
  }

  @Override
  public Endpoint announcedAsReplica(ShardMember member) {
    NodeEndpoints declared = exchange.known().get(member.name());
    return declared == null ? member.endpoint() : declared.asReplica();
  }

  private static ShardMember same(List<ShardMember> members, ShardMember member) {
    int at = members.indexOf(member);
    return at < 0 ? member : members.get(at);
  }

  private @Nullable ShardMember find(@Nullable String name) {
    for (ShardMember member : members()) {
      if (member.name().equals(name)) {
        return member;
      }
    }
    return null;
  }

  @Override
  public @Nullable ShardMember primary() {
    if (shard().state().elected()) {
      return self;
    }
    ShardMember leader = find(durable.leader());
    // A log-only voter that leads for a moment is no primary.
    return leader != null && leader.holdsData() ? leader : null;
  }

  @Override
  public boolean isPrimary() {
    return shard().state().leads();
  }

  @Override
  public String stateName() {
    return shard().state().name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  @Override
  public boolean loading() {
    ShardState state = shard().state();
    return state == ShardState.LOADING
        || state == ShardState.TAINTED
        || state == ShardState.RESOLVING
        || loadStatus() != null;
  }

  @Override
  public @Nullable LoadStatus loadStatus() {
    return durable.loadStatus(lastIndex());
  }

  @Override
  public long term() {
    return Math.max(sampler.newest().term(), durable.leaderTerm());
  }

  @Override
  public long epoch() {
    return Math.max(shard().pipeline().epoch(), durable.leaderTerm());
  }

  @Override
  public long commitIndex() {
    // A primary settles its records before the log delivers them.
    long known = Math.max(durable.appliedIndex(), durable.heardIndex());
    return Math.max(known, sampler.newest().commitIndex());
  }

  @Override
  public long appliedIndex() {
    return durable.appliedIndex();
  }

  @Override
  public long lastIndex() {
    return Math.max(commitIndex(), sampler.newest().flushedIndex());
  }

  @Override
  public long firstIndex() {
    return sampler.newest().firstIndex();
  }

  @Override
  public long recordSequence() {
    return shard().replay().appliedRecords();
  }

  @Override
  public int recordsInFlight() {
    return shard().pipeline().inFlightCount();
  }

  @Override
  public long bytesInFlight() {
    return shard().pipeline().inFlightBytes();
  }

  @Override
  public int waitingClients() {
    return shard().deferrals().size() + shard().blocked().size() + shard().stalledCount();
  }

  @Override
  public BlockingStatus blocking() {
    return census.blocking();
  }

  @Override
  public ClientTotals clientTotals() {
    return census.totals();
  }

  @Override
  public int parkedReplies() {
    return census.parked();
  }

  @Override
  public long leaseRemainingMs() {
    return shard().lease().remainingNanos(System.nanoTime()) / NANOS_PER_MS;
  }

  @Override
  public long primaryContactMs() {
    if (primary() != null) {
      leaderSeenMs = shard().nowMs();
    }
    return leaderSeenMs;
  }

  @Override
  public List<PeerPosition> peers() {
    LogStatus sample = sampler.newest();
    List<PeerPosition> positions = new ArrayList<>();
    if (!sample.leading()) {
      return positions;
    }
    for (LogStatus.Peer peer : sample.peers()) {
      ShardMember member = find(peer.name());
      if (member != null && member != self) {
        boolean heard = peer.lastHeardMs() >= 0;
        positions.add(
            new PeerPosition(
                member,
                Math.max(0, peer.matchIndex()),
                heard ? shard().nowMs() - peer.lastHeardMs() : 0,
                silent.answers(peer)));
      }
    }
    return positions;
  }

  @Override
  public List<AttachedReplica> attachedReplicas() {
    List<AttachedReplica> attached = new ArrayList<>();
    for (long id : census.replicaIds()) {
      ConnectedClient client = sessions.find(id);
      if (client == null) {
        continue;
      }
      ReplicaState replica = client.state().replica;
      // An importing shard is no replica that clients could use.
      if (replica != null && replica.attached && !replica.takesSlots) {
        String address = client.state().address;
        attached.add(
            new AttachedReplica(
                replica.announcedHost.isEmpty()
                    ? address.substring(0, address.lastIndexOf(':')).replaceAll("[\\[\\]]", "")
                    : replica.announcedHost,
                replica.listeningPort,
                replica.sentIndex,
                replica.acknowledgedMs));
      }
    }
    return attached;
  }

  /** The other data nodes that answer. */
  int replicasOnline() {
    int count = 0;
    for (PeerPosition peer : peers()) {
      count += peer.member().holdsData() && peer.online() ? 1 : 0;
    }
    return count;
  }

  @Override
  public long logSizeBytes() {
    return sampler.newest().sizeBytes();
  }

  @Override
  public boolean logDiskLow() {
    return shard().limits().logDiskLow;
  }

  @Override
  public boolean holdsIncompleteCopy() {
    return shard().admission().isIncomplete();
  }

  @Override
  public Failover failover() {
    if (!durable.isHandingOver()) {
      return Failover.NONE;
    }
    return durable.isTransferring() ? Failover.IN_PROGRESS : Failover.WAITING_FOR_SYNC;
  }

  @Override
  public @Nullable SourceStatus source() {
    return follower.status();
  }

  // --- the cluster as its clients see it

  /** The newest picture; the same object as long as nothing has changed. */
  public ClusterView view() {
    if (shard().state() != ShardState.TAINTED) {
      lastOwned = ownedInMemory();
    }
    ViewKey key =
        new ViewKey(
            shard().state() == ShardState.LEADING,
            present.now(),
            primary(),
            epoch(),
            silent.names(sampler.newest().leading(), durable.leader()),
            configuration.text("cluster-preferred-endpoint-type"),
            exchange.known(),
            slots(),
            routes.route(news.others(), shard().keyspaces().slots(), shard().time().steadyMs()));
    ClusterView present = view;
    if (present == null || !key.equals(viewKey)) {
      present = draw(key);
      viewKey = key;
      view = present;
    }
    return present;
  }

  /** Whether this node is the serving primary of the slot. Much cheaper than {@link #view}. */
  boolean serves(int slot) {
    return shard().state() == ShardState.LEADING && slots().contains(slot);
  }

  /** The slots of this shard; the last known ones while its memory is rebuilt. */
  private SlotSet slots() {
    SlotSet owned = shard().state() == ShardState.TAINTED ? lastOwned : ownedInMemory();
    return Objects.requireNonNullElse(owned, slotsAtBirth);
  }

  private @Nullable SlotSet ownedInMemory() {
    return shard().keyspaces().slots().owned();
  }

  /** What the other shards are to know of this one. */
  ClusterNews.Report report() {
    List<String> logs =
        present.now().members().stream()
            .filter(MemberSetting::holdsData)
            .map(each -> each.log().toString())
            .toList();
    return new ClusterNews.Report(
        view().ownShard().at(commitIndex()),
        logs,
        shard().keyspaces().slots().leaving(),
        shard().keyspaces().slots().arriving() != null);
  }

  private ClusterView draw(ViewKey key) {
    List<ClusterNode> nodes = new ArrayList<>();
    ClusterNode ownNode = null;
    ClusterNode primaryNode = null;
    ShardMember leader = key.primary();
    if (leader != null) {
      lastPrimary = leader.name();
    }
    List<ShardMember> all = members();
    for (int i = 0; i < all.size(); i++) {
      ShardMember member = all.get(i);
      if (!member.holdsData() && member != self) {
        continue;
      }
      ClusterNode node =
          node(member, Objects.requireNonNull(drawn).members().get(i).log().port(), key);
      ownNode = member == self ? node : ownNode;
      if (!member.holdsData()) {
        // Clients go to whatever is listed, also if they asked the snapshotter.
        continue;
      }
      nodes.add(node);
      primaryNode = member.name().equals(lastPrimary) ? node : primaryNode;
    }
    ShardDescriptor shard =
        new ShardDescriptor(
            shardId(), key.slots(), nodes, primaryNode, leader != null, key.epoch(), commitIndex());
    List<ShardDescriptor> shards = new ArrayList<>();
    shards.add(shard);
    shards.addAll(key.others());
    return new ClusterView(
        Objects.requireNonNull(ownNode),
        shards,
        configuration.number("tls-port") != 0,
        key.serves(),
        endpoints(key.endpoint()));
  }

  /** 40 hexadecimal digits. */
  public String shardId() {
    String configured = configuration.text("shard-id");
    return configured.isEmpty() ? self.nodeId() : configured;
  }

  private ClusterNode node(ShardMember member, int logPort, ViewKey key) {
    boolean online = member == self || !key.silent().contains(member.name());
    NodeEndpoints declared = key.declared().get(member.name());
    return new ClusterNode(
        member.nodeId(),
        member.host(),
        declared == null ? "" : declared.hostname(),
        member.port(),
        logPort,
        member.zone(),
        online,
        declared == null ? member.endpoint() : declared.announced());
  }

  private static ClusterView.Endpoints endpoints(String configured) {
    return switch (configured) {
      case "hostname" -> ClusterView.Endpoints.HOSTNAME;
      case "unknown-endpoint" -> ClusterView.Endpoints.UNKNOWN_ENDPOINT;
      default -> ClusterView.Endpoints.IP;
    };
  }
}
