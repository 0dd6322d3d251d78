package io.engramdb.node.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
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
 *
 * <p>With {@link SpanSupport#forbidsSplitting}, a command above the size limit fails instead. One
 * that lacks memory or transactions is repeated until the endpoint's timeout. None of these
 * refusals has written anything.
 */
@NullMarked
final class AtomicPlan implements Plan {
  private static final byte[] CROSS_SLOT = EncodedReply.error(CommandError.CROSS_SLOT);
  private static final byte[] DOES_NOT_FIT = EncodedReply.error(CommandError.DOES_NOT_FIT);
  private static final String ALLOW_SPLITTING =
      "allow splitting by slot with CONFIG SET atomic-multi-key-strict no\r\n";
  private static final String UNAVAILABLE =
      "-CROSSSLOT transactions across shards need feature version 3 and shards that authenticate"
          + " each other; use keys of one slot, or "
          + ALLOW_SPLITTING;
  private static final long MAX_BACKOFF_MS = 250;

  private final EndpointService endpoint;
  private final int firstSlot;
  private final MultiKeyPlan bySlot;

  /** The parts that carried the whole command before it was split; 0 until then. */
  private int wholeParts;

  /** Endpoint time of the first refusal; 0 before it. */
  private long refusedAtMs;

  AtomicPlan(EndpointService endpoint, int firstSlot, MultiKeyPlan bySlot) {
    this.endpoint = endpoint;
    this.firstSlot = firstSlot;
    this.bySlot = bySlot;
  }

  @Override
  public List<Request> split(Operation operation, Routes routes) {
    return wholeParts > 0 ? operation.parts : List.of(new Request(operation, firstSlot));
  }

  @Override
  public List<Request> followUp(Operation operation, Routes routes) {
    Request whole = operation.parts.getLast();
    if (wholeParts > 0 || !whole.failed || operation.isOverflowed()) {
      return List.of();
    }
    byte[] reply = requireNonNull(whole.reply).bytes();
    if (endpoint.spans.forbidsSplitting()) {
      return repeatOrExplain(whole, reply);
    }
    if (!SpanningPort.isTooLarge(reply) && !Arrays.equals(CROSS_SLOT, reply)) {
      return List.of();
    }
    wholeParts = operation.parts.size();
    return routes.unsharded
        ? List.of(new Request(operation, firstSlot))
        : bySlot.split(operation, routes);
  }

  private List<Request> repeatOrExplain(Request whole, byte[] reply) {
    long nowMs = endpoint.nowMs();
    refusedAtMs = refusedAtMs == 0 ? nowMs : refusedAtMs;
    long waitedMs = nowMs - refusedAtMs;
    boolean unavailable = Arrays.equals(CROSS_SLOT, reply);
    if ((unavailable || Arrays.equals(DOES_NOT_FIT, reply)) && waitedMs < endpoint.timeoutMs()) {
      Request again = new Request(whole.operation, firstSlot);
      again.notBeforeMs = nowMs + Math.clamp(waitedMs, 1, MAX_BACKOFF_MS);
      return List.of(again);
    }
    if (unavailable) {
      whole.reply = CollectedReply.of(Words.of(UNAVAILABLE));
    } else if (SpanningPort.isTooLarge(reply)) {
      String limit = new String(reply, ISO_8859_1).stripTrailing();
      whole.reply = CollectedReply.of(Words.of(limit + "; send fewer keys, or " + ALLOW_SPLITTING));
    }
    return List.of();
  }

  @Override
  public Iterable<byte[]> merge(List<Request> parts) {
    return bySlot.passesThrough()
        ? requireNonNull(parts.getLast().reply).piecesFrom(0)
        : bySlot.merge(parts.subList(wholeParts, parts.size()));
  }
}
