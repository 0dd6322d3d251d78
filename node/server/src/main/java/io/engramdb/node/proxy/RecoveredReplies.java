package io.engramdb.node.proxy;

import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.Routing.Policy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Derives the replies to a lost link's requests from all its receipts. The others run again. */
@NullMarked
final class RecoveredReplies {
  private static final byte[] OK = Words.of("+OK\r\n");
  private static final byte[] QUEUED = Words.of("+QUEUED\r\n");
  private static final byte[] REPLY_LOST =
      Words.of("-REPLYLOST The request ran once, but its reply was lost\r\n");
  private static final byte[] TRY_AGAIN =
      Words.of("-TRYAGAIN The request changed nothing, and its reply was lost\r\n");

  private final Map<Request, byte[]> replies = new HashMap<>();

  /** The slots of the later requests that have a receipt. */
  private final Set<Integer> laterSlots = new HashSet<>();

  /** The transactions whose EXEC proves that all their commands were queued. */
  private final Set<Transaction> executed = new HashSet<>();

  private boolean known = true;

  /** Also breaks the watches that would miss a write if they were repeated. */
  RecoveredReplies(List<Request> requests, Map<Integer, Receipt> receipts) {
    for (int i = requests.size() - 1; i >= 0; i--) {
      Request request = requests.get(i);
      Receipt receipt = receipts.get(i);
      if (receipt != null) {
        withReceipt(request, receipt);
      } else {
        withoutReceipt(request);
      }
    }
  }

  /** False if some request can be neither answered nor repeated. */
  boolean areKnown() {
    return known;
  }

  /** Null if the request is to be sent again. */
  byte @Nullable [] of(Request request) {
    return replies.get(request);
  }

  private void withReceipt(Request request, Receipt receipt) {
    int slot = slotOf(request);
    if (request.operation.isComplete() || request.operation.journaled) {
      throw new IllegalStateException("a receipt for a request that cannot have one");
    }
    known &= receipt.kind() != Receipt.Kind.INCOMPLETE;
    replies.put(request, receipt.kind() == Receipt.Kind.REPLY ? receipt.reply() : REPLY_LOST);
    laterSlots.add(slot);
    Transaction transaction = request.operation.transaction;
    if (transaction != null && !EncodedReply.isError(receipt.reply())) {
      executed.add(transaction);
    }
  }

  private void withoutReceipt(Request request) {
    Operation operation = request.operation;
    Transaction transaction = operation.transaction;
    if (operation.journaled && executed.contains(transaction)) {
      replies.put(request, operation.position == 0 ? OK : QUEUED);
    } else if (transaction != null && operation.policy == Policy.WATCH) {
      transaction.watchFailed |= !laterSlots.isEmpty();
    } else if (isOvertaken(slotOf(request))) {
      // The error would be wrong for a split write, whose other parts may have run.
      known &= request.isRepeatable() || operation.parts.size() == 1;
      replies.put(request, TRY_AGAIN);
    }
  }

  private boolean isOvertaken(int slot) {
    return slot != Request.NO_SLOT
        && !laterSlots.isEmpty()
        && (slot == Request.SEVERAL_SLOTS
            || laterSlots.contains(slot)
            || laterSlots.contains(Request.SEVERAL_SLOTS));
  }

  private static int slotOf(Request request) {
    Operation operation = request.operation;
    Transaction transaction = operation.transaction;
    if (transaction == null) {
      return ReceiptRules.slotOf(operation.spec, request.args(), operation.database);
    }
    int slot = Request.NO_SLOT;
    if (operation.policy == Policy.EXEC) {
      for (Transaction.Entry entry : transaction.journal) {
        slot = ReceiptRules.slotWith(slot, entry.spec(), entry.args(), operation.database);
      }
    }
    return slot;
  }
}
