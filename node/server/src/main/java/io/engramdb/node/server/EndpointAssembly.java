package io.engramdb.node.server;

import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.LinkDialer;
import io.engramdb.node.net.RespServer;
import io.engramdb.node.proxy.EndpointService;
import io.engramdb.node.proxy.JwtHold;
import io.engramdb.node.proxy.ReceiptLog;
import io.engramdb.node.proxy.RelayHost;
import io.engramdb.node.proxy.UntrustedLinks;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.Workers;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lets the shard serve the endpoints of its cluster, and builds its own if it has a port for it.
 *
 * @param sessions serves connections to {@code endpoint-port}; null if there is none
 */
@NullMarked
record EndpointAssembly(RelayHost host, @Nullable EndpointService sessions) {

  static EndpointAssembly install(
      ShardContext context,
      StorageAssembly storage,
      PeerAssembly peers,
      ClientAssembly clients,
      ShardPicture status,
      RespServer server,
      ClientTls tls) {
    Configuration configuration = context.configuration();
    Shard shard = storage.shard();
    RelayHost host =
        new RelayHost(
            new RelayHost.Parts(
                shard,
                context.scheduler(),
                clients.sessions(),
                clients.users(),
                clients.hub(),
                text -> clients.scripts().scripts().preload(text, shard.keyspaces().scripts()),
                status::view,
                clients.trust(),
                server::isLocalOnly,
                ReceiptLog.Parts.of(
                    storage.durable(),
                    scan -> Workers.SYSTEM.start("receipts", scan),
                    () -> configuration.flag("endpoint-receipts"),
                    configuration.number("endpoint-port") != 0 && !context.isSnapshotter())));
    acceptLinks(host, clients, configuration, message -> broadcast(storage, peers, message));
    MemberNames names = new MemberNames(() -> storage.members().now().members(), peers.news());
    context.tasks().add(names::refresh);
    if (configuration.number("endpoint-port") == 0 || context.isSnapshotter()) {
      return new EndpointAssembly(host, null);
    }
    EventLoop loop = context.threads().loop().next();
    // Links go to the client= port of a node, which may be the plain one of two.
    boolean secure =
        configuration.number("tls-port") != 0
            && status.self().port() != configuration.number("port");
    LinkDialer dialer =
        new LinkDialer(
            server,
            loop,
            clients.sessions().pages(),
            secure ? new LinkTls(configuration, tls) : () -> null,
            MemberNames::resolve);
    // The event loop already owns the memory budget.
    return CompletableFuture.supplyAsync(
            () ->
                new EndpointService(
                    host,
                    dialer,
                    message -> broadcast(storage, peers, message),
                    new SharedParameters(configuration)::includes,
                    context.clusterEnabled(),
                    () -> configuration.number("endpoint-timeout-ms"),
                    configuration::flag),
            loop)
        .thenApply(service -> new EndpointAssembly(host, service))
        .join();
  }

  private static void acceptLinks(
      RelayHost host,
      ClientAssembly clients,
      Configuration configuration,
      Consumer<byte[]> broadcast) {
    UntrustedLinks untrusted =
        new UntrustedLinks(
            host,
            new UntrustedLinks.Parts(
                broadcast, configuration::text, new SharedParameters(configuration)::byName));
    clients.sessions().holdLoginsBy(new JwtHold(clients.users().jwt(), untrusted));
    clients
        .sessions()
        .onHandshake(
            (connection, peer, request) ->
                host.accepts(connection, peer, request)
                    || untrusted.accepts(connection, peer, request));
  }

  private static void broadcast(StorageAssembly storage, PeerAssembly peers, byte[] message) {
    storage
        .members()
        .otherDataMembers()
        .forEach(name -> storage.log().messages().send(name, message));
    peers.news().addresses().forEach(address -> storage.log().cluster().send(address, message));
  }
}
