package io.engramdb.node.region.link;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.Futures;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.metrics.MetricSource;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.journal.RegionJournal;
import io.engramdb.node.shard.FeatureShard;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The links of one node. It serves the region's log, retains its own, and as a primary runs one
 * {@link Link} per peer. Without a group it has no thread and no timer. Shard thread only.
 */
public final class Links {
  private static final long TICK_MS = 50;
  private static final int TICKS_PER_REPORT = 20;

  /** What the plans of links depend on, besides the group. */
  private record Tenure(boolean leads, long epoch, long slotsVersion, FeatureVersion version) {}

  private final ServerFeature.Host host;
  private final FeatureShard shard;
  private final LinkCounters counters = new LinkCounters();
  private final OperationLog log;
  private final OutgoingStreams streams;
  private final RegionRetention retention;
  private final RegionMetrics metrics;
  private final Map<Integer, PeerStatus> statuses = new HashMap<>();

  /** The links and relays that have not ended. Another thread closes them when the shard stops. */
  private final Set<Link> running = ConcurrentHashMap.newKeySet();

  private @Nullable RegionGroup group;
  private @Nullable Tenure tenure;
  private boolean ticking;
  private long ticks;
  private volatile boolean stopped;

  /** Registers its peer messages and metrics. */
  public Links(ServerFeature.Host host) {
    this.host = host;
    shard = host.shard();
    log = new OperationLog(host, () -> group == null ? 0 : group.ownId());
    streams = new OutgoingStreams(log, host.scheduler());
    retention = new RegionRetention(host);
    metrics = new RegionMetrics(shard, this, counters, retention);
    host.metrics().sources().add(metrics);
    host.onStop(
        () -> {
          stopped = true;
          running.forEach(link -> link.close("the node stops"));
        });
  }

  public CommandFamily commands() {
    return new LinkCommands(host, this::group, streams, retention, counters);
  }

  /** The operations in this region's logs. */
  public OperationLog log() {
    return log;
  }

  /** Keeps the logs of all regions back to a time that may precede this shard's stable time. */
  public void holdLogs(LongSupplier neededMs) {
    retention.hold(neededMs);
  }

  /** Adds fields to {@code INFO regions} and the metrics. */
  public void addMetrics(Consumer<MetricSource.Sink> reporter) {
    metrics.add(reporter);
  }

  /** Takes a new description. From now on, nothing is applied from a peer that it excludes. */
  public void follow(@Nullable RegionGroup newGroup) {
    group = newGroup;
    retention.follow(newGroup);
    closeOutdatedLinks();
    statuses.keySet().removeIf(peer -> newGroup == null || newGroup.find(peer) == null);
    if (newGroup != null && !ticking) {
      ticking = true;
      host.scheduler().execute(this::tick);
    }
  }

  /** The state of this primary's link from a peer. */
  public PeerStatus status(int peer) {
    return statuses.computeIfAbsent(peer, _ -> new PeerStatus());
  }

  /**
   * Applies a third region's operations on this shard's slots from the log of a peer.
   *
   * @return completes when everything that the peer had committed at this call is executed here. It
   *     fails if the connection breaks, or the primary or its slots change
   */
  public CompletableFuture<Void> relay(int origin, int via) {
    LinkPlan plan = origin == via ? null : plan(origin, via);
    if (plan == null) {
      return CompletableFuture.failedFuture(new IOException("this node cannot pull from the peer"));
    }
    return start(plan, new PeerStatus()).end();
  }

  @Nullable RegionGroup group() {
    return group;
  }

  boolean hasSlots() {
    return !shard.keyspaces().ownedSlots().isEmpty();
  }

  /** The peers from which this node should pull now. */
  List<Region> pulledPeers() {
    RegionGroup current = group;
    return current == null || !shard.state().leads() || !hasSlots()
        ? List.of()
        : current.peers().stream().filter(peer -> current.pullsFrom(peer.id())).toList();
  }

  private void tick() {
    RegionGroup current = group;
    if (current == null || stopped) {
      ticking = false;
      streams.closeAll();
      return;
    }
    host.scheduler().schedule(this::tick, TICK_MS);
    Tenure now =
        new Tenure(
            shard.state().leads(),
            shard.epoch(),
            shard.keyspaces().slots().version(),
            shard.keyspaces().features().current());
    if (!now.equals(tenure)) {
      tenure = now;
      closeOutdatedLinks();
    }
    for (Region peer : pulledPeers()) {
      boolean isRunning =
          running.stream().map(Link::plan).anyMatch(p -> p.origin() == peer.id() && !p.isRelay());
      LinkPlan plan = isRunning ? null : plan(peer.id(), peer.id());
      if (plan != null) {
        start(plan, status(peer.id()));
      }
    }
    if (!shard.state().leads()) {
      statuses.values().forEach(status -> status.enter(LinkState.CONNECTING, ""));
    }
    if (ticks++ % TICKS_PER_REPORT == 0) {
      streams.tick();
      retention.tick(
          current, shard.state().leads() ? shard.keyspaces().ownedSlots() : SlotSet.NONE, statuses);
      metrics.sample();
    }
  }

  private void closeOutdatedLinks() {
    for (Link link : running) {
      LinkPlan plan = link.plan();
      if (!plan.equals(plan(plan.origin(), plan.peer().id()))) {
        link.close("the primary, its slots or the group have changed");
      }
    }
  }

  /** Returns null unless this node should pull from the peer now. */
  private @Nullable LinkPlan plan(int origin, int peerId) {
    RegionGroup current = group;
    Region peer = pulledPeers().stream().filter(p -> p.id() == peerId).findAny().orElse(null);
    if (current == null || peer == null || current.find(origin) == null) {
      return null;
    }
    long epoch = shard.epoch();
    return new LinkPlan(
        current.id(),
        current.own(),
        peer,
        origin,
        shard.keyspaces().ownedSlots(),
        LinkTerms.of(host),
        epoch);
  }

  private Link start(LinkPlan plan, PeerStatus status) {
    Link link = new Link(host, plan, resumeMs(plan.origin()), status, counters);
    running.add(link);
    Futures.whenDone(link.end(), (_, _) -> running.remove(link));
    link.start();
    if (stopped) {
      link.close("the node stops");
    }
    return link;
  }

  /** No position is stored: the marks say where to resume, and what to skip. */
  private long resumeMs(int origin) {
    Stamp mark = RegionJournal.of(shard).lowestMark(origin);
    Region region = group == null ? null : group.find(origin);
    return mark.equals(Stamp.ZERO) && region != null ? region.sinceMs() : mark.logTime();
  }
}
