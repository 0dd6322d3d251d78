package io.engramdb.node.proxy;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Routing.Policy;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Applies the routing column of the command table to requests, which may be malformed. */
@NullMarked
final class Policies {
  private Policies() {}

  /** Any primary can reject an unknown command or a wrong number of arguments. */
  static Policy of(@Nullable CommandSpec spec, Args args) {
    if (spec == null) {
      return Control.matches(args) ? Policy.HIDDEN : Policy.ANYWHERE;
    }
    // Even a malformed EXEC ends the transaction.
    return spec.acceptsWords(args.count()) || spec.isExec()
        ? spec.routing().policy()
        : Policy.ANYWHERE;
  }

  /** Whether a command that would cover all slots in database 0 has only one in this database. */
  static boolean staysInOneSlot(CommandSpec spec, int database) {
    return database != 0 && spec.has(CommandFlag.WHOLE_DATABASE);
  }

  /** Whether a command may be sent again although it may have run. */
  static boolean isRepeatable(@Nullable CommandSpec spec) {
    if (spec == null) {
      return true;
    }
    if (spec.has(CommandFlag.READONLY)) {
      return !spec.has(CommandFlag.NOT_REPEATABLE);
    }
    return !(spec.isWrite()
        || spec.isLogged()
        || spec.has(CommandFlag.MAY_REPLICATE)
        || spec.has(CommandFlag.ADMIN)
        || spec.has(CommandFlag.NOT_REPEATABLE));
  }

  /**
   * Whether a request would give a partial result inside a transaction or script, which runs on one
   * of several shards.
   *
   * @param policy the request's policy, which may differ from its command's
   */
  static boolean spansShards(Policy policy, CommandSpec spec, Args args, int database) {
    if (staysInOneSlot(spec, database)) {
      return false;
    }
    return switch (policy) {
      case ALL_SHARDS -> true;
      case INFO -> InfoPlan.namesKeyspace(args);
      default -> spec.routing().clusterWide() && spec.acceptsWords(args.count());
    };
  }
}
