package io.engramdb.node.orchestration.hosts;

import static io.engramdb.node.orchestration.setup.SettingRules.require;

import io.engramdb.node.base.Sha256;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.orchestration.local.ClusterFile;
import io.engramdb.node.orchestration.setup.SettingRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * The plan from which bundles are written. Each shard has one member in every zone.
 *
 * @param initialShards how many shards divided the slots at the start; later ones begin empty
 */
public record HostCluster(
    int format, String id, int initialShards, BundleSettings settings, List<Host> hosts) {
  private static final int FORMAT = 1;
  private static final int MIN_ZONES = 3;
  private static final int MAX_ZONES = 9;

  public HostCluster {
    require(format == FORMAT, "this program reads format " + FORMAT + ", not " + format);
    SettingRules.directive("cluster-id", id);
    require(!id.isEmpty(), "the cluster id is empty");
    Objects.requireNonNull(settings);
    hosts = List.copyOf(hosts);
  }

  /** Returns a plan without hosts, for {@link #update}. */
  static HostCluster create(String id, BundleSettings settings) {
    return new HostCluster(FORMAT, id, settings.shards(), settings, List.of());
  }

  /** Gives the members of a host to another one. Repeating it changes nothing. */
  HostCluster replace(String lost, String successor) {
    Optional<Host> old = find(lost);
    Optional<Host> present = find(successor);
    require(old.isPresent() || present.isPresent(), "--replace: there is no host " + lost);
    if (old.isEmpty() || old.equals(present)) {
      return this;
    }
    require(present.isEmpty(), "--replace: " + successor + " is in the cluster already");
    List<Host> next = new ArrayList<>(hosts);
    next.set(hosts.indexOf(old.get()), new Host(successor, old.get().zone(), old.get().shards()));
    return new HostCluster(format, id, initialShards, settings, next);
  }

  /** Adds those of the hosts that are new, and places new shards. Existing members stay. */
  HostCluster update(BundleSettings changed, List<Host> listed) {
    settings.checkChangeTo(changed);
    require(
        listed.stream().map(Host::address).distinct().count() == listed.size(),
        "a host is listed twice");
    List<Host> next = new ArrayList<>(hosts);
    for (Host host : listed) {
      find(host.address())
          .ifPresentOrElse(
              known ->
                  require(
                      known.zone().equals(host.zone()),
                      known.address() + " is in zone " + known.zone()),
              () -> next.add(host));
    }
    List<String> zones = zonesOf(next);
    require(
        zones.size() >= MIN_ZONES && zones.size() <= MAX_ZONES,
        String.format(
            Locale.ROOT,
            "list hosts in %d to %d zones, for example: db1=a db2=b db3=c",
            MIN_ZONES,
            MAX_ZONES));
    require(hosts.isEmpty() || zones.equals(zones()), "the zones must stay " + zones());
    for (int shard = hosts.isEmpty() ? 0 : settings.shards(); shard < changed.shards(); shard++) {
      for (String zone : zones) {
        Host emptiest =
            next.stream()
                .filter(host -> host.zone().equals(zone))
                .min(Comparator.comparingInt(host -> host.shards().size()))
                .orElseThrow();
        next.set(next.indexOf(emptiest), emptiest.plus(shard));
      }
    }
    next.forEach(HostCluster::checkLoad);
    return new HostCluster(format, id, initialShards, changed, next);
  }

  private static void checkLoad(Host host) {
    int count = host.shards().size();
    require(
        count > 0,
        host.address() + " would run no shard; raise --shards, or use --replace OLD=NEW");
  }

  Optional<Host> find(String address) {
    return hosts.stream()
        .filter(host -> host.address().equals(Host.normalize(address)))
        .findFirst();
  }

  List<String> zones() {
    return zonesOf(hosts);
  }

  private static List<String> zonesOf(List<Host> hosts) {
    return hosts.stream().map(Host::zone).distinct().toList();
  }

  /** Returns the client addresses of the first shard. */
  public List<String> seeds() {
    return seats(0).stream().map(seat -> String.valueOf(seat.client())).toList();
  }

  List<MemberSetting> seats(int shard) {
    return hosts.stream()
        .filter(host -> host.shards().contains(shard))
        .map(host -> seat(host, shard))
        .toList();
  }

  MemberSetting seat(Host host, int shard) {
    String prefix = isUnnumbered(shard) ? "" : ClusterFile.shardName(shard) + "-";
    String name = prefix + "node-" + (char) ('a' + zones().indexOf(host.zone()));
    return new MemberSetting(
        name,
        host.zone(),
        MemberSetting.Role.DATA,
        new HostPort(host.address(), settings.logPort() + shard),
        new HostPort(host.address(), settings.port() + shard),
        Sha256.id(id, name));
  }

  /** A shard that began alone has no number in member names and in the snapshot store. */
  boolean isUnnumbered(int shard) {
    return shard == 0 && initialShards == 1;
  }
}
