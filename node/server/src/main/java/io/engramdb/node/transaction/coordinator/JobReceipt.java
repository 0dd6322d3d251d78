package io.engramdb.node.transaction.coordinator;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.QueuedSettings;
import io.engramdb.node.command.ReceiptWriter;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Puts the reply to a job's request into the record of its decision.
 *
 * @param replyOf returns null for a result after which the request continues
 * @param <T> the job's result
 */
@NullMarked
public record JobReceipt<T>(ReceiptWriter writer, Function<T, @Nullable Reply> replyOf) {
  /** The arguments of {@link ReceiptWriter#decided}. */
  public record Reply(@Nullable List<byte[]> pieces, @Nullable QueuedSettings settings) {}

  /** Null for a client without receipts. */
  public static <T> @Nullable JobReceipt<T> of(
      ClientState client, Function<T, @Nullable Reply> replyOf) {
    return client.receipts == null ? null : new JobReceipt<T>(client.receipts, replyOf);
  }

  void log(long attempt, T result) {
    Reply reply = replyOf.apply(result);
    if (reply != null) {
      writer.decided(attempt, reply.pieces(), reply.settings());
    }
  }
}
