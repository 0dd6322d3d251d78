package io.engramdb.node.command;

import io.engramdb.node.base.ChunkedBytes;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A word of {@link Args} that lies in chunks, which its value and its effect can share. */
@NullMarked
public final class ChunkedWord {
  private final ChunkedBytes.Pin pin;
  private @Nullable LongConsumer discharge;

  /**
   * Takes over the pin.
   *
   * @param discharge takes bytes out of the account of the word's connection; null if there is none
   */
  public ChunkedWord(ChunkedBytes.Pin pin, @Nullable LongConsumer discharge) {
    this.pin = pin;
    this.discharge = discharge;
  }

  public ChunkedBytes.Pin pin() {
    return pin;
  }

  public ChunkedBytes bytes() {
    return pin.bytes();
  }

  public long heapBytes() {
    return ChunkedBytes.heapBytesOf(bytes().length());
  }

  /** The memory that its connection is charged for, and that an effect can take over. */
  public long transferableBytes() {
    return discharge == null ? 0 : heapBytes();
  }

  /** An effect shares the chunks, and is charged for them from now on. */
  public void transferToEffect() {
    if (discharge != null) {
      discharge.accept(heapBytes());
      discharge = null;
    }
  }

  /** The same word for a request that lives longer. Its chunks are then never reused. */
  ChunkedWord share() {
    return new ChunkedWord(pin.retain(), null);
  }
}
