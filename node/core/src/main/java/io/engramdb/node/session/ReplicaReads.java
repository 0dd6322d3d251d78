package io.engramdb.node.session;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.shard.ReadBarrier;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Decides which requests to a replica are linearizable reads. Shard thread only. */
@NullMarked
public final class ReplicaReads {

  private final Supplier<ReadBarrier> barriers;
  private final BooleanSupplier replacesRedirects;
  private volatile Set<String> users = Set.of();

  /**
   * Creates the policy of one shard.
   *
   * @param replacesRedirects whether all clients that did not send READONLY get such reads
   */
  public ReplicaReads(Supplier<ReadBarrier> barriers, BooleanSupplier replacesRedirects) {
    this.barriers = barriers;
    this.replacesRedirects = replacesRedirects;
  }

  /** Sets the users whose reads are always linearizable. Any thread. */
  public void requireFor(Set<String> names) {
    users = names;
  }

  ReadBarrier newBarrier() {
    return barriers.get();
  }

  boolean appliesTo(CommandSpec spec, ClientState client) {
    return client.linearizable
        || (client.user != null && users.contains(client.user))
        || (!client.readOnlyAllowed && replacesRedirects.getAsBoolean())
        || (spec.isExec() && !users.isEmpty() && mayChangeUser(client.transaction));
  }

  private static boolean mayChangeUser(TransactionState transaction) {
    return transaction.queue().stream().anyMatch(queued -> queued.spec().has(CommandFlag.NO_AUTH));
  }

  /** Whether the request reads replicated state when it runs on a replica. */
  static boolean readsData(CommandSpec spec, ClientState client) {
    if (client.transaction.open) {
      return spec.isExec();
    }
    if (spec.isWrite() || spec.has(CommandFlag.PUBSUB)) {
      return false;
    }
    return spec.usesData()
        || !spec.keys().isEmpty()
        || spec.group() == CommandGroup.SCRIPTING
        || spec.has(CommandFlag.LISTS_KEYS);
  }
}
