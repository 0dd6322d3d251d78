package io.engramdb.node.server;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.catalog.CatalogService;
import io.engramdb.node.catalog.CatalogTopology;
import io.engramdb.node.catalog.CatalogTransport;
import io.engramdb.node.catalog.FeatureLog;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.peer.ClusterNews;
import io.engramdb.node.security.UserAccount;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.session.SessionRegistry;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Connects the catalog to a shard. A node that belongs to no cluster has none. */
@NullMarked
final class CatalogAssembly {

  private CatalogAssembly() {}

  static @Nullable CatalogService install(
      ShardContext context,
      StorageAssembly storage,
      PeerAssembly peers,
      ClientAssembly clients,
      String shardId)
      throws ConfigException {
    Configuration configuration = context.configuration();
    Supplier<List<String>> replayers =
        () -> LogFeatures.otherReplayers(storage.log(), context.settings().self().name());
    LogFeatures.follow(storage.shard().keyspaces().features(), storage.log(), context.scheduler());
    if (configuration.text("cluster-id").isEmpty()) {
      FeatureLog.raiseAlone(storage.shard(), context.scheduler(), replayers);
      return null;
    }

    CatalogTransport transport =
        new CatalogTransport(
            storage.log().messages(),
            storage.log().cluster(),
            ClusterTrust.secret(configuration),
            ClusterTrust.isLaneTrusted(configuration),
            storage.shard().keyspaces().features()::current);
    Shard shard = storage.shard();
    SlotSet initialSlots =
        context.clusterEnabled()
            ? SlotSet.parseOrNone(configuration.text("cluster-slots"))
            : SlotSet.ALL;
    CatalogTopology topology =
        new Topology(shardId, shard, initialSlots, storage.members(), replayers, peers.news());
    UserRegistry users = clients.users();
    CatalogService catalog =
        new CatalogService(shard, context.scheduler(), users, configuration, topology, transport);
    users.settings().catalogSetsPassword = catalog::handlesChanges;
    users.listen(
        (account, before, after) -> {
          if (catalog.invalidatesLogins(before, after)) {
            disconnect(account, clients.sessions(), context.scheduler());
          }
        });
    peers
        .memberMessages()
        .onShardThread(List.of(CatalogTransport.TYPE), catalog::receivedFromMember);
    peers
        .clusterMessages()
        .onShardThread(
            List.of(CatalogTransport.TYPE), (_, frame) -> catalog.receivedFromCluster(frame));
    context.tasks().add(catalog::tick);
    return catalog;
  }

  static void disconnect(UserAccount account, SessionRegistry sessions, ShardScheduler scheduler) {
    Set<ConnectedClient> affected = new HashSet<>();
    for (ConnectedClient client : sessions.clients()) {
      if (client.state().authenticated && account.equals(client.state().account)) {
        client.state().authenticated = false;
        affected.add(client);
      }
    }
    scheduler.execute(() -> sessions.kill(affected::contains));
  }

  private record Topology(
      String shardId,
      Shard shard,
      SlotSet initialSlots,
      ShardMembers members,
      Supplier<List<String>> replayers,
      ClusterNews news)
      implements CatalogTopology {
    @Override
    public String memberName() {
      return members.now().self().name();
    }

    @Override
    public String address() {
      return members.now().self().log().toString();
    }

    @Override
    public boolean isDataNode() {
      return members.now().self().holdsData();
    }

    @Override
    public List<String> otherDataMembers() {
      return members.otherDataMembers();
    }

    @Override
    public List<String> otherReplayers() {
      return replayers.get();
    }

    @Override
    public SlotSet slots() {
      return Objects.requireNonNullElse(shard.keyspaces().slots().owned(), initialSlots);
    }

    @Override
    public List<ShardDescriptor> otherShards() {
      return news.others();
    }

    @Override
    public Set<String> otherAddresses() {
      return news.addresses();
    }

    @Override
    public List<String> dataAddresses() {
      return members.now().members().stream()
          .filter(MemberSetting::holdsData)
          .map(member -> member.log().toString())
          .sorted()
          .toList();
    }

    @Override
    public boolean isInUse(String other) {
      return news.isInUse(other);
    }

    @Override
    public void registered(Set<String> addresses, Set<String> removedShards) {
      news.registered(addresses, removedShards);
    }
  }
}
