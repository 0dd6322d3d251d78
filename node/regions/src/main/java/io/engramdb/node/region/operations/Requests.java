package io.engramdb.node.region.operations;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.region.OperationCommand;
import java.util.IdentityHashMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the requests that are their own operation. They may keep relative times and
 * conditions, because an operation runs at its stamp's time, in the order of the stamps.
 */
final class Requests {
  private static final int PATH_WORD = 2;

  private final IdentityHashMap<CommandSpec, Optional<OperationCommand>> commands =
      new IdentityHashMap<>();

  /** The command of a write that other regions can run as it is, otherwise null. */
  @Nullable OperationCommand selfContained(CommandSpec spec, Args request, long nowMs) {
    OperationCommand command = commands.computeIfAbsent(spec, Requests::find).orElse(null);
    if (command == null || command.hasPastDeadline(request, nowMs)) {
      return null;
    }
    return isSelfContained(command, request) ? command : null;
  }

  static Optional<OperationCommand> find(CommandSpec spec) {
    byte[] name = spec.nameBytes();
    return Optional.ofNullable(
        spec.container() == null ? OperationCommand.find(name, 0, name.length) : null);
  }

  private static boolean isSelfContained(OperationCommand command, Args request) {
    return switch (command) {
      // Operations use these in other forms than clients do.
      case LPOP, RPOP, SPOP, XADD, XTRIM, XGROUP, PFMERGE -> false;
      // Their handlers report them, and tell how much they remove.
      case LTRIM, ZREMRANGEBYRANK, ZREMRANGEBYSCORE, ZREMRANGEBYLEX -> false;
      // See Replacements.
      case SET, GETDEL, DELEX, DELIFEQ, RESTORE, PFDEBUG -> false;
      // Without an option, these only read.
      case GETEX -> request.count() > 2;
      case HGETEX -> !request.is(2, "FIELDS");
      case BITFIELD -> writesBits(request);
      case JSON_SET, JSON_DEL, JSON_FORGET -> !namesRoot(request);
      default -> true;
    };
  }

  private static boolean writesBits(Args request) {
    for (int word = 2; word < request.count(); word++) {
      if (request.is(word, "SET") || request.is(word, "INCRBY")) {
        return true;
      }
    }
    return false;
  }

  static boolean namesRoot(Args request) {
    return request.count() <= PATH_WORD || request.is(PATH_WORD, "$") || request.is(PATH_WORD, ".");
  }
}
