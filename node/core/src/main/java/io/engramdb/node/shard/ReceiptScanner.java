package io.engramdb.node.shard;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the receipts in DATA records. It skips effects as they pass, so a split batch of any size
 * needs no memory. One thread.
 */
@NullMarked
public final class ReceiptScanner {
  /** Receives receipts before it is known whether their batch is complete. */
  public interface Listener {
    void receipt(byte[] bytes);

    /** The receipts since the last call count only if their batch is complete (R7). */
    void batchEnded(boolean complete);
  }

  /** The next varint, in the terms of {@link EffectCodec}. */
  private enum Field {
    FIRST,
    WORD_COUNT,
    LABEL_SPAN,
    LABEL_CAUSE,
    WORD_LENGTH,
    RECEIPT_LENGTH
  }

  private final Listener listener;
  private boolean inBatch;
  private Field field = Field.FIRST;
  private int varint;
  private int shift;
  private int first;
  private int wordsLeft;
  private int bytesLeft;
  private byte @Nullable [] receipt;

  public ReceiptScanner(Listener listener) {
    this.listener = listener;
  }

  /** Takes the next DATA record. It ignores parts whose beginning it has not seen. */
  public void read(byte[] record) {
    if (!EffectCodec.isReadable(record)) {
      throw new IllegalStateException("a record of unknown format");
    }
    if (RecordBatches.beginsBatch(record)) {
      dropOpenBatch();
      inBatch = true;
    }
    if (!inBatch) {
      return;
    }
    for (int at = EffectCodec.HEADER_BYTES; at < record.length; ) {
      if (bytesLeft > 0) {
        at += readBytes(record, at);
      } else {
        readVarint(record[at++]);
      }
    }
    if (RecordBatches.endsBatch(record)) {
      if (field != Field.FIRST || bytesLeft > 0 || shift > 0) {
        throw new IllegalStateException("a batch ends within an effect");
      }
      inBatch = false;
      listener.batchEnded(true);
    }
  }

  /** No further part of the current batch follows. */
  public void dropOpenBatch() {
    if (inBatch) {
      inBatch = false;
      field = Field.FIRST;
      varint = 0;
      shift = 0;
      bytesLeft = 0;
      receipt = null;
      listener.batchEnded(false);
    }
  }

  private int readBytes(byte[] record, int at) {
    int count = Math.min(bytesLeft, record.length - at);
    if (receipt != null) {
      System.arraycopy(record, at, receipt, receipt.length - bytesLeft, count);
      if (count == bytesLeft) {
        listener.receipt(receipt);
        receipt = null;
      }
    }
    bytesLeft -= count;
    return count;
  }

  private void readVarint(byte next) {
    varint |= (next & 0x7F) << shift;
    shift += 7;
    if (next >= 0) {
      field = fieldAfter(varint);
      varint = 0;
      shift = 0;
    }
  }

  private Field fieldAfter(int value) {
    return switch (field) {
      case FIRST -> {
        first = value;
        yield Field.WORD_COUNT;
      }
      case WORD_COUNT -> {
        // The origin of a label has the form of one word.
        wordsLeft = Math.max(1, value);
        yield value > 0 ? Field.WORD_LENGTH : first > 0 ? Field.FIRST : Field.LABEL_SPAN;
      }
      case LABEL_SPAN -> Field.LABEL_CAUSE;
      case LABEL_CAUSE -> value == EffectCodec.RECEIPT ? Field.RECEIPT_LENGTH : Field.WORD_LENGTH;
      case WORD_LENGTH -> {
        bytesLeft = value;
        yield --wordsLeft > 0 ? Field.WORD_LENGTH : Field.FIRST;
      }
      case RECEIPT_LENGTH -> {
        bytesLeft = value;
        receipt = new byte[value];
        yield Field.FIRST;
      }
    };
  }
}
