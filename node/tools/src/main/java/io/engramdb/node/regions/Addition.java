package io.engramdb.node.regions;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.orchestration.Advice;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionAccess;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.group.RegionState;
import io.engramdb.node.region.link.LinkTerms;
import io.engramdb.node.region.membership.v1.ShardReport;
import io.engramdb.node.replication.CertificateFile;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Checks everything that it can before the first change, and then joins one cluster at a time. */
final class Addition {
  private static final String ACROSS_SHARDS =
      "In a region with several shards, commands, transactions and scripts with keys in several"
          + " slots fail, and MGET, MSET, DEL and similar commands are split by slot and are not"
          + " atomic, whatever atomic-multi-key says.";

  private final Clusters clusters;
  private final boolean allowsPlainLinks;
  private final List<ClusterClient> members = new ArrayList<>();
  private final List<ClusterClient> newcomers = new ArrayList<>();
  private final Map<ClusterClient, RegionAccess> access = new HashMap<>();

  Addition(Clusters clusters, boolean allowsPlainLinks) {
    this.clusters = clusters;
    this.allowsPlainLinks = allowsPlainLinks;
  }

  GroupStatus run() throws IOException {
    clusters.requireAllReached();
    List<ClusterClient> grouped = clusters.members();
    grouped.stream().filter(each -> each.group().hasJoined()).forEach(members::add);
    clusters.reached().stream().filter(each -> !members.contains(each)).forEach(newcomers::add);
    checkGroup(grouped);
    checkClusters();
    // Also with one shard, because a region can scale out.
    if (LinkTerms.isClusterMode(clusters.reached().getFirst().state().terms())) {
      clusters.report("warning: " + ACROSS_SHARDS);
    }
    if (grouped.isEmpty()) {
      found(newcomers.removeFirst());
    }
    storeLinkAddresses();
    // A region that an earlier call has registered comes first.
    List<String> known = Clusters.regionsOf(members).stream().map(Region::name).toList();
    newcomers.sort(Comparator.comparing(each -> !known.contains(nameOf(each))));
    for (ClusterClient newcomer : newcomers) {
      new Join(clusters, members, newcomer).run(nameOf(newcomer), accessOf(newcomer));
      members.add(newcomer);
    }
    clusters.report("Waiting until all regions exchange their writes");
    Set<Integer> all =
        members.stream().map(each -> each.group().ownId()).collect(Collectors.toSet());
    clusters.awaitWrites(members, all, Clusters.latestClockMs(members));
    return StatusSummary.of(members, List.of());
  }

  private void checkGroup(List<ClusterClient> grouped) throws IOException {
    for (Region region : Clusters.regionsOf(grouped)) {
      boolean isNewcomer =
          newcomers.stream().anyMatch(each -> region.name().equals(each.cluster().name()));
      if (region.state().compareTo(RegionState.ACTIVE) > 0
          || members.stream()
              .anyMatch(each -> StatusSummary.hasDropped(each.group(), region.id()))) {
        throw new IOException("finish the removal of the region " + region.name() + " first");
      }
      if (region.state() == RegionState.ACTIVE || !isNewcomer) {
        clusters.requireListed(
            region,
            grouped,
            isNewcomer
                ? "A cluster of that name is no member; remove the region before it joins again"
                : "Every region takes part in an addition" + Advice.LIST_REGION.text() + " first");
      }
    }
    if (clusters.reached().size() < 2 || clusters.reached().size() > RegionGroup.MAX_REGIONS) {
      throw new IOException("a group has 2 to " + RegionGroup.MAX_REGIONS + " regions");
    }
  }

  private void checkClusters() throws IOException {
    ClusterClient first = members.isEmpty() ? newcomers.getFirst() : members.getFirst();
    Set<String> names = new HashSet<>();
    for (ClusterClient cluster : clusters.reached()) {
      String name = nameOf(cluster);
      if (!names.add(name)) {
        throw new IOException("two clusters have the name " + name);
      }
      if (cluster.cluster().name() != null && !name.equals(cluster.cluster().name())) {
        throw new IOException("the cluster at " + cluster.address() + " is the region " + name);
      }
      String mismatch =
          LinkTerms.mismatch(name, cluster.state().terms(), nameOf(first), first.state().terms());
      if (mismatch != null) {
        throw new IOException(mismatch);
      }
      if (cluster.state().shards().stream().anyMatch(ShardReport::getFollowsSource)) {
        throw new IOException(cluster + " replicates from another server; run REPLICAOF NO ONE");
      }
      if (cluster.state().sum(ShardReport::getUnsupportedKeys) > 0) {
        throw new IOException(
            cluster + " has keys outside database 0, the only one of a region in cluster mode");
      }
      if (!cluster.isMember() && !cluster.equals(first) && cluster.state().keys() > 0) {
        throw new IOException(
            String.format(
                    Locale.ROOT,
                    "%s holds %d keys. Only the first region may have data; join with an empty"
                        + " cluster",
                    cluster,
                    cluster.state().keys())
                + " and use 'engram import'");
      }
      if (!cluster.isMember() || !cluster.cluster().linkAddresses().isEmpty()) {
        access.put(cluster, describeAccess(cluster));
      }
    }
  }

  private static String nameOf(ClusterClient cluster) {
    if (cluster.isMember()) {
      return cluster.group().own().name();
    }
    String name = cluster.cluster().name();
    if (name == null) {
      throw new IllegalArgumentException("the cluster at " + cluster.address() + " needs a name");
    }
    Region.checkName(name);
    return name;
  }

  private RegionAccess accessOf(ClusterClient cluster) {
    RegionAccess given = access.get(cluster);
    return given == null ? cluster.group().own().access() : given;
  }

  private RegionAccess describeAccess(ClusterClient cluster) throws IOException {
    ServerAddress first = cluster.address();
    if (!first.tls() && !allowsPlainLinks) {
      throw new IOException(cluster + " is not reached with TLS, which links require");
    }
    List<Endpoint> addresses = cluster.cluster().linkAddresses();
    if (addresses.isEmpty()) {
      addresses =
          cluster.cluster().addresses().stream()
              .map(address -> new Endpoint(address.host(), address.port()))
              .toList();
    }
    Path authority = first.tls() ? first.authority() : null;
    return new RegionAccess(
        addresses, first.tls(), authority == null ? "" : certificates(authority));
  }

  /** Leaves out whatever else the file holds, such as a private key. */
  private static String certificates(Path file) throws IOException {
    StringBuilder pem = new StringBuilder();
    try {
      for (Certificate certificate : CertificateFile.read(file)) {
        pem.append("-----BEGIN CERTIFICATE-----\n")
            .append(Base64.getMimeEncoder().encodeToString(certificate.getEncoded()))
            .append("\n-----END CERTIFICATE-----\n");
      }
    } catch (CertificateException e) {
      throw new IOException("cannot read the certificates in " + file + ": " + e.getMessage(), e);
    }
    return pem.toString();
  }

  private void found(ClusterClient first) throws IOException {
    String name = nameOf(first);
    clusters.report("Making " + name + " the first region");
    long sinceMs = first.state().earliestClockMs();
    Region own = new Region(1, name, RegionState.ACTIVE, sinceMs, accessOf(first), "");
    first.store(new RegionGroup(UUID.randomUUID().toString(), 1, 1, List.of(own)));
    members.add(first);
  }

  private void storeLinkAddresses() throws IOException {
    for (ClusterClient moved : members) {
      RegionAccess given = access.get(moved);
      int id = moved.group().ownId();
      for (ClusterClient member : given == null ? List.<ClusterClient>of() : members) {
        member.update(group -> group.with(group.region(id).with(accessOf(moved))));
      }
    }
  }
}
