package io.engramdb.node.server;

import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ShardControl;
import io.engramdb.node.commands.ShardServices;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.replication.RestoreSockets;
import io.engramdb.node.security.AuthCheck;
import io.engramdb.node.security.ManagementCheck;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.sentinel.EventPublisher;
import io.engramdb.node.sentinel.SentinelPort;
import io.engramdb.node.shard.CommandSet;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.transaction.Transactions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds a shard's command table and admission checks from the components that they act on. */
record CommandAssembly(
    ShardServices services, CommandSet commands, @Nullable Transactions transactions) {

  static CommandAssembly create(
      ShardContext context,
      StorageAssembly storage,
      PeerAssembly peers,
      ClientAssembly clients,
      RestoreSockets restoreSockets,
      ShardPicture status,
      List<CommandFamily> assembledCommands,
      ShardControl control)
      throws ConfigException {
    Configuration configuration = context.configuration();
    boolean cluster = context.clusterEnabled();
    Shard shard = storage.shard();
    UserRegistry users = clients.users();
    ShardServices services =
        new ShardServices(
            configuration,
            status,
            control,
            new LocalProcess(configuration, context.budget()),
            context.metrics(),
            clients.scripts(),
            shard::commandTable,
            cluster ? status::view : null);

    SentinelViews sentinel = new SentinelViews(configuration, shard, status, peers.endpoints());
    List<CommandFamily> added = new ArrayList<>(assembledCommands);
    added.addAll(
        FeatureAssembly.install(context, storage, peers, clients, status, services.process()));
    CommandTable original =
        ShardCommands.table(
            services,
            storage.valueLimits(),
            context.features(),
            added,
            restoreSockets,
            users,
            clients.sessions(),
            clients.hub(),
            sentinel);
    CommandTable table = renamed(original, configuration);
    clients.sessions().serveSentinelPort(SentinelPort.commands(table, sentinel));
    publishEvents(context, storage, new EventPublisher(sentinel, clients.hub()));

    // ACL rules name commands, so they cannot be parsed earlier.
    users.speakOf(table);
    ConfiguredUsers.read(context.scope(), users);
    CommandAudit audit =
        new CommandAudit(users.audit(), shard.executor()::outcome, clients.scripts()::isRunning);
    MeasuredExecution listener =
        new MeasuredExecution(
            context.metrics(), shard::nowMs, clients.hub(), clients.scripts(), audit);
    Transactions transactions =
        cluster ? TransactionAssembly.install(context, storage, peers, clients, status) : null;
    List<AdmissionCheck> checks = checks(context, storage, clients, status, transactions);
    return new CommandAssembly(services, new CommandSet(table, checks, listener), transactions);
  }

  private static void publishEvents(
      ShardContext context, StorageAssembly storage, EventPublisher events) {
    context.tasks().add(events::poll);
    storage
        .durable()
        .onNewTerm(
            planned -> {
              events.termBegan(planned);
              context.scheduler().execute(events::poll);
            });
  }

  static CommandTable renamed(CommandTable original, Configuration configuration)
      throws ConfigException {
    Map<String, String> newNames = new HashMap<>();
    for (String line : configuration.text("rename-command").lines().toList()) {
      int blank = line.indexOf(' ');
      newNames.put(
          blank < 0 ? line : line.substring(0, blank), blank < 0 ? "" : line.substring(blank + 1));
    }
    try {
      return original.renamed(newNames);
    } catch (IllegalArgumentException wrong) {
      throw new ConfigException("rename-command: " + wrong.getMessage());
    }
  }

  private static List<AdmissionCheck> checks(
      ShardContext context,
      StorageAssembly storage,
      ClientAssembly clients,
      ShardPicture status,
      @Nullable Transactions transactions) {
    Shard shard = storage.shard();
    UserRegistry users = clients.users();
    List<AdmissionCheck> checks = new ArrayList<>();
    checks.add(new AuthCheck(users));
    checks.add(new ManagementCheck(users));
    checks.add(replayGuard(context, shard, clients));
    if (transactions != null) {
      checks.add(transactions.check());
    } else {
      checks.add(new RedirectCheck(status, () -> shard.keyspaces().source()));
    }
    if (context.isSnapshotter()) {
      checks.add(new SnapshotterRefusal());
    }
    return checks;
  }

  private static ReplayGuard replayGuard(
      ShardContext context, Shard shard, ClientAssembly clients) {
    UserRegistry users = clients.users();
    ReplayGuard guard = new ReplayGuard(shard, users, Path.of(context.configuration().text("dir")));
    context.tasks().add(guard::saveIfChanged);
    users.jwt().refuseWhile(guard::isReplaying);
    users.listen(
        (account, before, after) -> {
          if (guard.invalidatesLogins(before, after)) {
            CatalogAssembly.disconnect(account, clients.sessions(), context.scheduler());
          }
        });
    return guard;
  }
}
