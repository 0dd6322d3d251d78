package io.engramdb.node.server;

import io.engramdb.node.admin.AccessPolicy;
import io.engramdb.node.admin.DiagnosticsReader;
import io.engramdb.node.admin.FlashReport;
import io.engramdb.node.admin.HealthReader;
import io.engramdb.node.admin.MemberOperations;
import io.engramdb.node.admin.PeerCalls;
import io.engramdb.node.admin.ShardAdmin;
import io.engramdb.node.admin.ShardInvoker;
import io.engramdb.node.admin.SlotOperations;
import io.engramdb.node.admin.SnapshotOperations;
import io.engramdb.node.admin.StatusReader;
import io.engramdb.node.admin.TransactionOperations;
import io.engramdb.node.command.ShardControl;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.transaction.Transactions;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** A shard's side of the admin API. The port belongs to the process. */
record AdminAssembly(ShardAdmin backend, ShardInvoker invoker) {

  static StatusReader statusReader(
      ShardContext context, StorageAssembly storage, PeerAssembly peers, ShardPicture status) {
    Keyspaces keyspaces = storage.shard().keyspaces();
    if (keyspaces.tier() != null) {
      FlashReport flash =
          new FlashReport(
              () -> Objects.requireNonNull(keyspaces.tier()).stats(),
              () -> context.metrics().node().flashReadLatency.snapshot());
      context.metrics().sources().addFirst(flash);
    }
    return new StatusReader(
        storage.shard(),
        status,
        storage.log(),
        status::view,
        () -> storage.members().now().members(),
        storage.members()::newcomers,
        () -> peers.silent().names(peers.sampler().newest().leading(), storage.durable().leader()),
        context.metrics().sources());
  }

  static AdminAssembly create(
      ShardContext context,
      StorageAssembly storage,
      PeerAssembly peers,
      StatusReader reader,
      ClientAssembly clients,
      SlotAssembly slots,
      ShardPicture status,
      ShardControl control,
      CommandAssembly commands,
      ClientTls tls) {
    Configuration configuration = context.configuration();
    DurableShard durable = storage.durable();
    ShardInvoker invoker = new ShardInvoker(context.scheduler()::execute);
    Transactions transactions = commands.transactions();
    ShardAdmin backend =
        new ShardAdmin(
            configuration,
            new AccessPolicy(
                configuration, clients.users(), clients.allowList(), context.scheduler()::execute),
            new PeerCalls(storage.log().messages()::send),
            new HealthReader(invoker, durable, reader),
            new DiagnosticsReader(
                configuration,
                invoker,
                status,
                clients.users(),
                storage.log(),
                tls::certificateExpiry,
                () -> context.metrics().node().scrapedMs,
                durable.shard().time()::currentMs),
            new MemberOperations(
                invoker, status, control, durable, peers.progress(), storage.log()),
            new SlotOperations(
                invoker,
                storage.shard(),
                status,
                slots.mover(),
                context.clusterEnabled() ? status::view : null),
            new SnapshotOperations(
                invoker,
                status,
                durable,
                storage.snapshots().directory(),
                Path.of(configuration.text("dir"))),
            new TransactionOperations(
                invoker, status, transactions == null ? null : transactions.operations()));
    peers.memberMessages().onMessagingThread(List.of(PeerCalls.TYPE), backend::received);
    return new AdminAssembly(backend, invoker);
  }
}
