package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminClient;
import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Connections to the members of a cluster, discovered from a seed. For one operation at a time. */
public final class ClusterConnection implements ClusterAccess {

  /** The given addresses, then those of discovered members, in case a seed fails later. */
  private final List<HostPort> seeds;

  private final AdminCredentials credentials;
  private final Map<String, AdminClient> clientsByNodeId = new ConcurrentHashMap<>();

  /** Each seed is a client port or an admin port. Nothing connects before the first observation. */
  public ClusterConnection(List<HostPort> seeds, AdminCredentials credentials) {
    this.seeds = new ArrayList<>(seeds);
    this.credentials = credentials;
  }

  @Override
  public ObservedCluster observe() {
    return ObservedCluster.confirmed(() -> observe(true));
  }

  private ObservedCluster observe(boolean queryVoters) {
    ObservedCluster cluster = new ClusterSurvey(this, queryVoters).run(seedStatus());
    for (ObservedShard shard : cluster.shards()) {
      for (ObservedMember member : shard.members()) {
        HostPort address = clientAddress(member.info());
        // A single node calls itself 127.0.0.1, wherever it runs.
        if (shard.members().size() > 1
            && member.status() != null
            && address.port() != 0
            && !seeds.contains(address)) {
          seeds.add(address);
        }
      }
    }
    return cluster;
  }

  @Override
  public ObservedCluster observeDataNodes() {
    return observe(false);
  }

  private MemberStatus seedStatus() {
    AdminException failure = new AdminException(Reason.UNAVAILABLE, "no member is running");
    for (HostPort seed : seeds) {
      AdminClient client = null;
      try {
        client = connect(seed);
        MemberStatus status = client.status();
        closeClient(clientsByNodeId.put(nodeId(status), client));
        return status;
      } catch (AdminException e) {
        closeClient(client);
        failure = e;
      }
    }
    throw failure;
  }

  static String nodeId(MemberStatus status) {
    return status.getMembersList().stream()
        .filter(member -> member.getName().equals(status.getName()))
        .map(MemberInfo::getNodeId)
        .findFirst()
        .orElse("");
  }

  private static HostPort clientAddress(MemberInfo member) {
    return new HostPort(member.getHost(), member.getClientPort());
  }

  /**
   * Returns a member's status. May run for different members in parallel.
   *
   * @param locator for a log voter, the node id of a connected data node of its shard
   */
  MemberStatus query(MemberInfo member, String locator) {
    AdminClient cached = clientsByNodeId.get(member.getNodeId());
    if (cached != null) {
      try {
        return identify(member, cached);
      } catch (AdminException e) {
        // A restarted member may have another admin port, so locate it again.
        if (e.reason() != Reason.UNAVAILABLE) {
          throw e;
        }
      }
    }
    AdminClient client =
        member.getRole() == MemberRole.LOG_VOTER
            ? client(locator).connectVoter(member)
            : connect(clientAddress(member));
    clientsByNodeId.put(member.getNodeId(), client);
    return identify(member, client);
  }

  private AdminClient connect(HostPort address) {
    return AdminClient.connect(address.host(), address.port(), credentials);
  }

  private MemberStatus identify(MemberInfo member, AdminClient client) {
    try {
      MemberStatus status = client.status();
      if (!nodeId(status).equals(member.getNodeId())) {
        throw new AdminException(Reason.UNAVAILABLE, status.getName() + " answers at its address");
      }
      return status;
    } catch (AdminException e) {
      closeClient(clientsByNodeId.remove(member.getNodeId()));
      throw e;
    }
  }

  @Override
  public void call(ObservedMember member, Consumer<AdminClient> call) {
    call.accept(client(member));
  }

  @Override
  public Backup backUp(ObservedMember member, long minIndex, SnapshotStore store, Duration timeout)
      throws IOException {
    return SnapshotDownload.publish(client(member), minIndex, store, timeout);
  }

  /** Returns the connection to a member of the latest observation. */
  public AdminClient client(ObservedMember member) {
    if (member.status() == null) {
      throw new AdminException(
          member.up() ? Reason.NO_ADMIN_API : Reason.UNAVAILABLE,
          member.name() + ": " + member.detail());
    }
    return client(member.info().getNodeId());
  }

  AdminClient client(String nodeId) {
    AdminClient client = clientsByNodeId.get(nodeId);
    if (client == null) {
      throw new AdminException(Reason.UNAVAILABLE, "no connection to node " + nodeId);
    }
    return client;
  }

  private static void closeClient(@Nullable AdminClient client) {
    if (client != null) {
      client.close();
    }
  }

  @Override
  public void close() {
    clientsByNodeId.values().forEach(AdminClient::close);
  }
}
