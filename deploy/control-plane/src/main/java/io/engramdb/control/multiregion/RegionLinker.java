package io.engramdb.control.multiregion;

import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.RegionalCluster;
import io.engramdb.control.model.RegionalCluster.State;
import io.engramdb.control.model.Resources;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.platform.RegionLinks;
import io.engramdb.control.worker.Failures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/**
 * Joins and removes regional clusters, as steps of their creation and deletion. Both steps may be
 * repeated after a failure or a crash. One runs at a time in each Multi-Region cluster.
 */
public final class RegionLinker {
  private interface Step {
    void run(RegionalCluster own, List<RegionalCluster> all) throws IOException;
  }

  private final Resources resources;
  private final ClusterHandles handles;
  private final Map<String, Lock> locks = new ConcurrentHashMap<>();

  public RegionLinker(Resources resources, ClusterHandles handles) {
    this.resources = resources;
    this.handles = handles;
  }

  public boolean isJoining(Cluster cluster) {
    return resources.membershipOf(cluster).filter(own -> own.state() == State.JOINING).isPresent();
  }

  /** Returns once the cluster has the others' data and they exchange their writes. */
  public void join(Cluster cluster) throws IOException, InterruptedException {
    exclusively(cluster, this::add);
  }

  /** Returns once the others have the cluster's writes, and it is an ordinary cluster. */
  public void leave(Cluster cluster) throws IOException, InterruptedException {
    Optional<RegionalCluster> own = resources.membershipOf(cluster).filter(RegionLinker::isLinked);
    if (own.isPresent()
        && resources.regionsOf(own.get().multiRegionCluster()).size() > 1
        && !handles.refresh(cluster).isServing()) {
      start(cluster);
    }
    exclusively(cluster, this::remove);
  }

  private void start(Cluster cluster) throws IOException, InterruptedException {
    try {
      handles.of(cluster).driver().start();
    } catch (RuntimeException e) {
      Failures.rethrowIfStopped();
      throw new IOException(
          "the cluster cannot hand over its last writes, because it does not start: "
              + Failures.describe(e)
              + ". AbandonRegionalCluster deletes it without them",
          e);
    }
  }

  private void add(RegionalCluster own, List<RegionalCluster> all) throws IOException {
    if (own.state() != State.PENDING && own.state() != State.JOINING) {
      return;
    }
    List<RegionalCluster> listed =
        new ArrayList<>(all.stream().filter(each -> each.state() == State.MEMBER).toList());
    if (listed.isEmpty()) {
      // A group needs two regions, so the first is an ordinary cluster until the second joins.
      requireNoOtherRestore(own, all);
    } else {
      setState(own, State.JOINING);
      listed.add(own);
      links(own).add(listed.stream().map(this::region).toList());
    }
    setState(own, State.MEMBER);
  }

  /** Only the first region may have data. */
  private void requireNoOtherRestore(RegionalCluster own, List<RegionalCluster> all)
      throws IOException {
    for (RegionalCluster other : all) {
      if (!other.name().equals(own.name()) && Memberships.isRestoring(clusterOf(other))) {
        throw new IOException("the cluster joins once " + other.name() + " has been restored");
      }
    }
  }

  private void remove(RegionalCluster own, List<RegionalCluster> all) throws IOException {
    List<RegionalCluster> leavers = all.stream().filter(other -> leavesWith(own, other)).toList();
    List<RegionLinks.Region> others =
        all.stream()
            .filter(each -> isLinked(each) && !each.name().equals(own.name()))
            .map(this::region)
            .toList();
    if (own.state() != State.PENDING && !others.isEmpty()) {
      List<RegionLinks.Region> reachable = new ArrayList<>(others);
      if (isLinked(own)) {
        reachable.add(region(own));
      }
      links(own)
          .remove(
              reachable,
              leavers.stream().map(RegionalCluster::region).collect(Collectors.toSet()),
              own.state() == State.ABANDONED);
    }
    resources.store().atomically(() -> leavers.forEach(leaver -> setState(leaver, State.LEFT)));
  }

  /**
   * An unfinished change of one region blocks the removal of any other, so deleted clusters leave
   * together. A member does not leave with an abandoned one, whose removal waits for no writes.
   */
  private boolean leavesWith(RegionalCluster own, RegionalCluster other) {
    if (other.name().equals(own.name())) {
      return true;
    }
    if (own.state() == State.PENDING || clusterOf(other).phase() != Cluster.Phase.DELETING) {
      return false;
    }
    return own.state() == State.ABANDONED
        ? other.state() == State.ABANDONED || other.state() == State.JOINING
        : isLinked(other);
  }

  private static boolean isLinked(RegionalCluster member) {
    return member.state() == State.JOINING || member.state() == State.MEMBER;
  }

  private void exclusively(Cluster cluster, Step step) throws IOException, InterruptedException {
    Optional<String> group =
        resources.membershipOf(cluster).map(RegionalCluster::multiRegionCluster);
    if (group.isEmpty()) {
      return;
    }
    Lock lock = locks.computeIfAbsent(group.get(), _ -> new ReentrantLock());
    lock.lockInterruptibly();
    try {
      List<RegionalCluster> all = resources.regionsOf(group.get());
      for (RegionalCluster own : all) {
        if (own.name().equals(cluster.name())) {
          step.run(own, all);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** A request may have abandoned the cluster meanwhile, which only its removal ends. */
  private void setState(RegionalCluster member, State state) {
    resources
        .store()
        .atomically(
            () ->
                resources
                    .regionalClusters()
                    .find(member.name())
                    .filter(current -> state == State.LEFT || current.state() != State.ABANDONED)
                    .ifPresent(current -> resources.regionalClusters().put(current.with(state))));
  }

  private RegionLinks links(RegionalCluster own) {
    return handles.platform().regionLinks(handles.of(clusterOf(own))::reportStep);
  }

  private RegionLinks.Region region(RegionalCluster member) {
    return new RegionLinks.Region(member.region(), clusterOf(member));
  }

  private Cluster clusterOf(RegionalCluster member) {
    return resources.clusters().get(member.name());
  }
}
