package io.engramdb.node.proxy;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.Routing.Policy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The messages of recovered transactions. They leave at the commit and are not logged, so they may
 * have died with their primary. Like a PUBLISH in flight, they are then sent again.
 */
@NullMarked
final class LostMessages {
  private LostMessages() {}

  /** Whether the messages of an answered recovery must wait for the subscribers' head start. */
  static boolean mustWait(LinkRecovery recovery, long nowMs) {
    return nowMs < recovery.asked().headStartEndMs && !of(recovery).isEmpty();
  }

  /** Publishes them on the link that has brought the receipts, ahead of any later request. */
  static void publish(LinkRecovery recovery) {
    Backend asked = recovery.asked();
    if (asked.isReady()) {
      of(recovery).forEach(asked::sendIgnoringReply);
    }
  }

  private static List<Args> of(LinkRecovery recovery) {
    List<Args> messages = new ArrayList<>();
    if (hasSamePrimary(recovery)) {
      return messages;
    }
    for (int i = 0; i < recovery.requests.size(); i++) {
      Operation operation = recovery.requests.get(i).operation;
      Receipt receipt = recovery.receipts.get(i);
      Transaction transaction = operation.transaction;
      if (operation.policy == Policy.EXEC
          && transaction != null
          && receipt != null
          && hasRun(receipt)) {
        transaction.journal.stream()
            .filter(entry -> entry.spec() != null && entry.spec().has(CommandFlag.PUBLISHES))
            .forEach(entry -> messages.add(entry.args()));
      }
    }
    return messages;
  }

  /** A primary that is still in the lost link's epoch has published them itself. */
  private static boolean hasSamePrimary(LinkRecovery recovery) {
    Backend asked = recovery.asked();
    long epoch = asked.promise != null ? asked.promise.epoch : asked.route.epoch();
    return epoch == recovery.route().epoch();
  }

  /** False if EXEC has answered null or an error. */
  private static boolean hasRun(Receipt receipt) {
    byte[] reply = receipt.reply();
    return receipt.kind() != Receipt.Kind.REPLY || (reply[0] == '*' && reply[1] != '-');
  }
}
