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

  private final IdentityHashMap<CommandSpec, Optional<OperationCommand>> commands =
      new IdentityHashMap<>();

  /** The command of a write that other regions can run as it is, otherwise null. */
  @Nullable OperationCommand selfContained(CommandSpec spec, Args request, long nowMs) {
    OperationCommand command = commands.computeIfAbsent(spec, Requests::find).orElse(null);
    if (command == null || command.hasPastDeadline(request, nowMs)) {
      return null;
    }
    return command.rule().sendsRequest().test(request) ? command : null;
  }

  static Optional<OperationCommand> find(CommandSpec spec) {
    byte[] name = spec.nameBytes();
    return Optional.ofNullable(
        spec.container() == null ? OperationCommand.find(name, 0, name.length) : null);
  }
}
