package io.engramdb.node.transaction.coordinator;

import io.engramdb.node.command.ReceiptWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/** The receipts that an attempt logs with its decision. */
@NullMarked
final class AttemptReceipts {
  private record Pending(ReceiptWriter writer, LongConsumer log) {}

  private final Map<Job<?>, Pending> entries = new LinkedHashMap<>();

  <T> void add(Job<T> job, JobReceipt<T> receipt, T result) {
    entries.put(job, new Pending(receipt.writer(), attempt -> receipt.log(attempt, result)));
  }

  void clear() {
    entries.clear();
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Ends the jobs whose endpoint may send them again. Returns whether there were any. */
  boolean cancelFenced() {
    boolean found = false;
    for (Map.Entry<Job<?>, Pending> each : entries.entrySet()) {
      if (!each.getValue().writer().mayCommit() || each.getKey().result.isDone()) {
        each.getKey().result.completeExceptionally(Interruption.NOT_RUN);
        found = true;
      }
    }
    return found;
  }

  void log(long attempt) {
    entries.values().forEach(entry -> entry.log().accept(attempt));
  }
}
