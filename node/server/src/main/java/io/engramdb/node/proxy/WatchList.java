package io.engramdb.node.proxy;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.SpanningPort;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.command.TransactionState.WatchedKey;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The {@link Control#SPANS} that precedes EXEC and names the keys that other sessions watch. */
@NullMarked
final class WatchList {
  /** A list up to this size is accepted even if the memory budget is exhausted. */
  private static final int SMALL_BYTES = 16 << 10;

  private WatchList() {}

  /** Returns the list, or a control that makes the transaction fail if the list is too large. */
  static Args encode(List<WatchedKey> keys, MemoryBudget budget) {
    long bytes = keys.stream().mapToLong(key -> SpanningPort.watchBytes(key.key().length())).sum();
    if (bytes > budget.queueLimitBytes(SpanningPort.MAX_BYTES)) {
      return Control.FAIL_TRANSACTION.with();
    }
    return Control.SPANS.with(
        keys.stream()
            .flatMap(key -> Stream.of(Words.of(key.database()), key.key().array()))
            .toArray(byte[][]::new));
  }

  /** Copies the keys into the transaction, or makes it fail if the budget has no room for them. */
  static void apply(Args control, TransactionState transaction, MemoryBudget budget) {
    transaction.spansSlots = true;
    long bytes = 0;
    for (int i = Control.FIRST; i < control.count(); i += 2) {
      bytes += SpanningPort.watchBytes(control.length(i + 1));
    }
    if (bytes > SMALL_BYTES && bytes > budget.availableBytes()) {
      transaction.failed = true;
      return;
    }
    List<WatchedKey> keys = new ArrayList<>();
    for (int i = Control.FIRST; i < control.count(); i += 2) {
      keys.add(new WatchedKey((int) control.longAt(i), control.bytes(i + 1)));
    }
    transaction.watchElsewhere(keys, bytes);
  }
}
