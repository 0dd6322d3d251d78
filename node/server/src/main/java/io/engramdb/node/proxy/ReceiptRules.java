package io.engramdb.node.proxy;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Routing.Policy;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Classifies commands for receipts, alike on both ends of a link. */
@NullMarked
final class ReceiptRules {

  private ReceiptRules() {}

  /** Whether a command without a receipt has done nothing that forbids sending it again. */
  static boolean covers(@Nullable CommandSpec spec) {
    if (spec == null || Policies.isRepeatable(spec)) {
      return true;
    }
    // These act outside their batch. NOT_QUEUED stands for a wait on another server, as in MIGRATE.
    return (spec.usesData() || spec.has(CommandFlag.PUBLISHES))
        && !spec.isLogged()
        && !spec.has(CommandFlag.ADMIN)
        && !spec.has(CommandFlag.CHANGES_CATALOG)
        && !spec.has(CommandFlag.NOT_QUEUED)
        && !spec.has(CommandFlag.NOT_REPEATABLE);
  }

  /** The same in a transaction, whose receipt carries settings but no subscriptions. */
  static boolean coversQueued(@Nullable CommandSpec spec) {
    return spec == null
        || spec.has(CommandFlag.INFORMS)
        || (covers(spec) && (isSetting(spec) || !spec.routing().policy().changesConnection()));
  }

  private static boolean isSetting(CommandSpec spec) {
    return spec.routing().policy() == Policy.SETTING;
  }

  /** The archive keeps receipts, so they must hold no reply such as that of ACL GENPASS. */
  static boolean mayLogReply(CommandSpec spec) {
    return covers(spec)
        && (spec.usesData()
            || spec.has(CommandFlag.PUBLISHES)
            || isSetting(spec)
            || spec.routing().policy() == Policy.UNWATCH
            || spec.has(CommandFlag.INFORMS)
            // SCRIPT LOAD answers with the hash of what it logs.
            || spec.has(CommandFlag.FROM_SOURCE));
  }

  /**
   * The slot whose data a command uses: {@link Request#NO_SLOT} if it uses none, and {@link
   * Request#SEVERAL_SLOTS} if it counts as in all.
   */
  static int slotOf(@Nullable CommandSpec spec, Args args, int database) {
    if (spec == null || !spec.usesData()) {
      return Request.NO_SLOT;
    }
    if (database != 0 || spec.runsScript() || spec.mayLeaveSlot()) {
      return Request.SEVERAL_SLOTS;
    }
    int slot = Request.slotOf(spec, args, 0);
    return slot < 0 ? Request.SEVERAL_SLOTS : slot;
  }

  /** Adds a queued command to the slot of its transaction. */
  static int slotWith(int slot, @Nullable CommandSpec spec, Args args, int database) {
    return spec != null && spec.isSelect()
        ? Request.SEVERAL_SLOTS
        : Request.combine(slot, slotOf(spec, args, database));
  }
}
