package io.engramdb.node.shard;

import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.command.CommandTable;
import java.util.ArrayList;
import java.util.List;

/**
 * The commands that a shard executes.
 *
 * @param checks admission checks for client requests, in order
 * @param listener notified of each execution, except in replay
 */
public record CommandSet(
    CommandTable table, List<AdmissionCheck> checks, ExecutionListener listener) {
  static final CommandSet EMPTY = of(new CommandTable.Builder().build());

  public CommandSet {
    checks = List.copyOf(checks);
  }

  /** Returns a set without admission checks or a listener. */
  public static CommandSet of(CommandTable table) {
    return new CommandSet(table, List.of(), ExecutionListener.NONE);
  }

  CommandSet withCheck(AdmissionCheck last) {
    List<AdmissionCheck> all = new ArrayList<>(checks);
    all.add(last);
    return new CommandSet(table, all, listener);
  }
}
