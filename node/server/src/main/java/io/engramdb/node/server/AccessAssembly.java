package io.engramdb.node.server;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ServerIdentity;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.durability.ReadBarriers;
import io.engramdb.node.peer.NodeAddresses;
import io.engramdb.node.security.AllowList;
import io.engramdb.node.security.AuditTrail;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.session.ReplicaReads;
import io.engramdb.node.shard.Shard;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Connects the allow list, token login and linearizable replica reads to their directives. */
@NullMarked
final class AccessAssembly {

  private AccessAssembly() {}

  static AllowList allowList(ShardContext context, StorageAssembly storage, PeerAssembly peers) {
    NodeAddresses nodes = new NodeAddresses();
    Runnable update = () -> nodes.update(nodeHosts(storage, peers));
    update.run();
    context.tasks().add(update);
    AllowList list = new AllowList(nodes::contains);
    context
        .scope()
        .follow(
            () -> list.configure(context.configuration().words("client-allow-list")),
            "client-allow-list");
    return list;
  }

  private static Set<String> nodeHosts(StorageAssembly storage, PeerAssembly peers) {
    Set<String> hosts = new HashSet<>();
    for (MemberSetting member : storage.members().now().members()) {
      if (member.client() != null) {
        hosts.add(member.client().host());
      }
    }
    peers.news().others().forEach(shard -> shard.nodes().forEach(node -> hosts.add(node.ip())));
    return hosts;
  }

  static void configureLogins(ShardContext context, Shard shard, UserRegistry users) {
    InstantSource clock = () -> Instant.ofEpochMilli(shard.time().currentMs());
    users.tokens().useClock(clock);
    OidcAssembly.follow(context, users.jwt(), clock);
    Configuration configuration = context.configuration();
    Runnable configure =
        () ->
            users
                .tokens()
                .configure(
                    configuration.text("iam-cluster-name"),
                    userNames(configuration, "iam-users"),
                    Stream.of("iam-access-keys", "iam-login-keys")
                        .flatMap(name -> configuration.words(name).stream())
                        .toList());
    context
        .scope()
        .follow(configure, "iam-cluster-name", "iam-users", "iam-access-keys", "iam-login-keys");
    ConfiguredManagement.follow(context.scope(), users.settings());
    context.scope().followFlag("sentinel-auth", on -> users.settings().sentinelAuth = on);
  }

  static void configureAudit(ShardContext context, AuditTrail trail) {
    context.scope().followFlag("audit-log", trail::setEnabled);
    context.tasks().add(() -> trail.poll(System.nanoTime()));
    context.stopTasks().add(trail::stop);
  }

  static void configureDurability(ShardContext context, Shard shard, UserRegistry users) {
    String directive = "async-users";
    context
        .scope()
        .follow(
            () -> users.settings().asyncUsers = userNames(context.configuration(), directive),
            directive);
    context.scope().followNumber("async-max-lag-ms", shard.lossWindow()::setMaxLagMs);
  }

  /** Prepares the state of each new connection. */
  static Consumer<ClientState> greeting(ShardContext context, UserRegistry users) {
    String sentinelSuffix = ":" + context.configuration().number("sentinel-port");
    String sharedSuffix = ":" + context.configuration().number("shared-sentinel-port");
    boolean enabled = hasSentinelPort(context);
    AtomicReference<ServerIdentity> current = new AtomicReference<>();
    context
        .scope()
        .followText(ServerIdentity.DIRECTIVE, value -> current.set(ServerIdentity.of(value)));
    Supplier<ServerIdentity> identity = current::get;
    return client -> {
      client.identity = identity;
      client.onSentinelPort =
          enabled
              && (client.localAddress.endsWith(sentinelSuffix)
                  || (!sharedSuffix.equals(":0") && client.localAddress.endsWith(sharedSuffix)));
      users.greet(client);
    };
  }

  static ReplicaReads replicaReads(ShardContext context, Shard shard, ReadBarriers barriers) {
    // Sentinel clients neither send READONLY nor follow MOVED, and some keep reading from a
    // former primary.
    boolean servesSentinelClients = hasSentinelPort(context);
    ReplicaReads reads =
        new ReplicaReads(
            barriers::request,
            () ->
                servesSentinelClients
                    && shard.keyspaces().slots().visible().size() == SlotSet.COUNT);
    String directive = "linearizable-read-users";
    context
        .scope()
        .follow(() -> reads.requireFor(userNames(context.configuration(), directive)), directive);
    return reads;
  }

  static boolean sentinelNamesClientPort(ShardContext context, Shard shard) {
    Configuration configuration = context.configuration();
    boolean namesEndpoint =
        configuration.flag("sentinel-use-endpoint") && configuration.number("endpoint-port") != 0;
    return hasSentinelPort(context)
        && !namesEndpoint
        && shard.keyspaces().slots().visible().size() == SlotSet.COUNT;
  }

  private static boolean hasSentinelPort(ShardContext context) {
    return context.configuration().number("sentinel-port") != 0;
  }

  private static Set<String> userNames(Configuration configuration, String directive) {
    return configuration.words(directive).stream()
        .map(UserRegistry::bytesAsText)
        .collect(Collectors.toUnmodifiableSet());
  }
}
