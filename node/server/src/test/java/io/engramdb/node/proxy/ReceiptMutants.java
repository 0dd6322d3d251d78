package io.engramdb.node.proxy;

import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.shard.ReadConfirmer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the simulator's mutants call instead of the methods of the same names. */
@NullMarked
final class ReceiptMutants {
  private ReceiptMutants() {}

  /** Receipts stop before the endpoint knows. */
  static byte @Nullable [] review(LinkReceipts receipts) {
    byte[] frame = receipts.review();
    if (Arrays.equals(frame, Frame.PROMISE_ENDS.encode())) {
      receipts.endAcknowledged();
    }
    return frame;
  }

  /** The question follows the key. */
  static @Nullable Route ofShard(Routes routes, String shard) {
    return routes.ofSlot(SlotHash.slotOf(Args.of("b"), 0));
  }

  /** The answer waits for no commit. */
  static CompletableFuture<Boolean> confirm(ReadConfirmer reads) {
    return CompletableFuture.completedFuture(true);
  }
}
