package io.engramdb.node.server;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ShardMember;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.engine.ReplicationSource;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Outside cluster mode, answers {@code -REDIRECT host:port} on a replica to clients that sent
 * {@code CLIENT CAPA redirect}, as Valkey does: for writes, and for reads unless they sent
 * READONLY.
 */
final class RedirectCheck implements AdmissionCheck {

  private final ShardStatus status;
  private final Supplier<ReplicationSource> source;

  RedirectCheck(ShardStatus status, Supplier<ReplicationSource> source) {
    this.status = status;
    this.source = source;
  }

  @Override
  public @Nullable CommandError refuse(CommandSpec spec, Args args, ClientState client) {
    if (!client.followsRedirects || !needsPrimary(spec, args, client)) {
      return null;
    }
    if (status.isPrimary()) {
      ReplicationSource upstream = source.get();
      return upstream.exists() ? redirect(upstream.host(), upstream.port()) : null;
    }
    ShardMember primary = status.primary();
    if (primary == null || primary.name().equals(status.self().name())) {
      // The client relies on never reading from a replica, so it must retry after the election.
      return new CommandError("MASTERDOWN", "The shard has no primary to redirect to");
    }
    Endpoint address = status.announced(primary);
    return redirect(address.host(), address.port());
  }

  private static boolean needsPrimary(CommandSpec spec, Args args, ClientState client) {
    if (spec.isExec()) {
      return client.transaction.queue().stream()
          .anyMatch(queued -> needsPrimary(queued.spec(), queued.args(), client));
    }
    return spec.isWrite(args) || (spec.has(CommandFlag.READONLY) && !client.readsOnReplica());
  }

  private static CommandError redirect(String host, int port) {
    return new CommandError("REDIRECT", host + ':' + port);
  }

  @Override
  public @Nullable CommandError refuseQueued(CommandSpec spec, Args args, ClientState client) {
    return null;
  }

  @Override
  public @Nullable CommandError refuseInScript(CommandSpec spec, Args args, ClientState client) {
    return null;
  }
}
