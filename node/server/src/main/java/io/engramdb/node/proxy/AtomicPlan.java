package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.SpanningPort;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Sends a command such as MSET whole, to run as a transaction across shards. If the coordinator
 * refuses it for its size, or cannot run transactions, the command is split by slot after all.
 */
@NullMarked
final class AtomicPlan implements Plan {
  private static final byte[] CROSS_SLOT = EncodedReply.error(CommandError.CROSS_SLOT);

  private final int firstSlot;
  private final MultiKeyPlan bySlot;
  private boolean isSplit;

  AtomicPlan(int firstSlot, MultiKeyPlan bySlot) {
    this.firstSlot = firstSlot;
    this.bySlot = bySlot;
  }

  @Override
  public List<Request> split(Operation operation, Routes routes) {
    return isSplit ? operation.parts : List.of(new Request(operation, firstSlot));
  }

  @Override
  public List<Request> followUp(Operation operation, Routes routes) {
    Request whole = operation.parts.getFirst();
    if (isSplit || !whole.failed) {
      return List.of();
    }
    byte[] reply = requireNonNull(whole.reply).bytes();
    isSplit = SpanningPort.isTooLarge(reply) || Arrays.equals(CROSS_SLOT, reply);
    if (!isSplit) {
      return List.of();
    }
    return routes.unsharded
        ? List.of(new Request(operation, firstSlot))
        : bySlot.split(operation, routes);
  }

  @Override
  public Iterable<byte[]> merge(List<Request> parts) {
    return bySlot.passesThrough()
        ? requireNonNull(parts.getLast().reply).piecesFrom(0)
        : bySlot.merge(parts.subList(1, parts.size()));
  }
}
