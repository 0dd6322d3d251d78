package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EncodedReply;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Splits a write by slot after a primary has checked the user's permission for all its keys.
 * Otherwise the permitted parts would run. A node's endpoint checks with its own copy of the users.
 */
@NullMarked
final class CheckedPlan implements Plan {
  private static final byte[] PERMITTED = EncodedReply.header(':', 1);

  private final MultiKeyPlan bySlot;
  private boolean checked;
  private boolean permitted;

  CheckedPlan(CommandSpec spec) {
    bySlot = new MultiKeyPlan(spec, _ -> permitted);
  }

  @Override
  public List<Request> split(Operation operation, Routes routes) {
    if (!checked) {
      Request check = new Request(operation, Request.NEAREST);
      check.rewritten = Control.PERMITS.with(Words.list(operation.args, 0).toArray(byte[][]::new));
      return List.of(check);
    }
    if (!bySlot.passesThrough()) {
      return operation.parts;
    }
    return Stream.concat(
            Stream.of(operation.parts.getFirst()), bySlot.split(operation, routes).stream())
        .toList();
  }

  @Override
  public List<Request> followUp(Operation operation, Routes routes) {
    Request check = operation.parts.getFirst();
    if (checked || check.failed) {
      return List.of();
    }
    checked = true;
    permitted = Arrays.equals(PERMITTED, requireNonNull(check.reply).bytes());
    return bySlot.split(operation, routes);
  }

  @Override
  public Iterable<byte[]> merge(List<Request> parts) {
    return bySlot.passesThrough()
        ? requireNonNull(parts.getLast().reply).piecesFrom(0)
        : bySlot.merge(parts.subList(1, parts.size()));
  }
}
