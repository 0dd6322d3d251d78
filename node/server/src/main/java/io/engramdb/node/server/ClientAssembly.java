package io.engramdb.node.server;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.net.RespServer;
import io.engramdb.node.net.RespWriters;
import io.engramdb.node.peer.PubSubRelay;
import io.engramdb.node.pubsub.MessageHub;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.security.AllowList;
import io.engramdb.node.security.NodeTrust;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.security.Verdict;
import io.engramdb.node.session.RightsWatch;
import io.engramdb.node.session.SessionRegistry;
import io.engramdb.node.shard.Shard;
import java.util.function.BiConsumer;

/** The state that a shard keeps for its clients: users, sessions, subscriptions and scripts. */
record ClientAssembly(
    UserRegistry users,
    SessionRegistry sessions,
    MessageHub hub,
    ScriptHost scripts,
    AllowList allowList,
    NodeTrust trust) {

  static ClientAssembly create(ShardContext context, StorageAssembly storage, PeerAssembly peers)
      throws ConfigException {
    Shard shard = storage.shard();
    NodeMetrics metrics = context.metrics().node();
    UserRegistry users = UserRegistry.open();
    SessionRegistry sessions =
        new SessionRegistry(
            shard, context.scheduler(), new RespWriters(), AccessAssembly.greeting(context, users));
    AccessAssembly.configureLogins(context, shard, users);
    AccessAssembly.configureAudit(context, users.audit());
    AccessAssembly.configureDurability(context, shard, users);
    context.metrics().sources().add(sessions.asyncMetrics());
    sessions.serveReplicaReads(AccessAssembly.replicaReads(context, shard, peers.barriers()));
    sessions.expectSentinelClients(() -> AccessAssembly.sentinelNamesClientPort(context, shard));
    context.tasks().add(sessions::closeExpiredLogins);
    context.tasks().add(sessions::closeOverdue);
    users.log().countBy(reason -> countRefusal(metrics, reason));
    users.listen(new RightsWatch(sessions, context.scheduler())::changed);
    shard.keyspaces().users().listen(users::logged);

    PubSubRelay relay =
        new PubSubRelay(
            storage.log().messages(),
            storage.members()::otherDataMembers,
            storage.log().cluster(),
            peers.news()::publishTargets);
    MessageHub hub = new MessageHub(shard, sessions::find, relay, metrics);
    sessions.onEnd(
        client -> {
          hub.forget(client);
          users.jwt().forget(client.state());
        });
    BiConsumer<String, byte[]> deliver = (_, message) -> PubSubRelay.deliver(message, hub);
    peers.memberMessages().onShardThread(PubSubRelay.TAGS, deliver);
    peers.clusterMessages().onShardThread(PubSubRelay.TAGS, deliver);

    ScriptHost scripts = new ScriptHost(System::nanoTime, context.budget().valueLimitBytes());
    scripts.start(context.budget());
    NodeTrust trust =
        ClusterTrust.ofNodes(
            context.configuration(),
            peers.memberMessages(),
            peers.clusterMessages(),
            context.settings().self().nodeId(),
            users);
    return new ClientAssembly(
        users, sessions, hub, scripts, AccessAssembly.allowList(context, storage, peers), trust);
  }

  /** Creates the server for these sessions. It starts using the event loop at once. */
  RespServer newServer(ShardContext context) {
    RespServer server =
        new RespServer(
            new RespServer.Parts(
                context.threads().transport(),
                context.threads().loop(),
                sessions::open,
                context.metrics().node(),
                () -> context.configuration().flag("protected-mode") && users.isOpen(),
                error -> ProcessEnd.fatal("the shard's thread failed", error),
                context.budget()),
            ClientPorts.limits(context.configuration(), context.budget()));
    server.reserveFor(new ReservedLogins(users));
    server.onRejected(users.audit()::connectionRefused);
    server.logInBy(new CertificateLogin(context.configuration(), users));
    return server;
  }

  private static void countRefusal(NodeMetrics counts, Verdict reason) {
    switch (reason) {
      case COMMAND -> counts.deniedCommands++;
      case DATABASE -> counts.deniedDatabases++;
      case KEY -> counts.deniedKeys++;
      case CHANNEL -> counts.deniedChannels++;
      case AUTH -> counts.deniedLogins++;
      case CERTIFICATE -> counts.deniedCertificates++;
      case ALLOWED -> {
        // Nothing was refused.
      }
    }
  }
}
