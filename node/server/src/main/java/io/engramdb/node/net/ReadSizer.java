package io.engramdb.node.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Netty's adaptive read size, reduced while request memory is scarce: a connection that has to wait
 * keeps whatever its last read returned.
 */
final class ReadSizer extends AdaptiveRecvByteBufAllocator {

  private static final int LEAST_READ_BYTES = 512;
  private static final int FIRST_READ_BYTES = 4096;

  private final BooleanSupplier memoryIsScarce;
  private final IntSupplier shareBytes;

  /** See {@link SessionFactory#readShareBytes}. */
  ReadSizer(BooleanSupplier memoryIsScarce, IntSupplier shareBytes) {
    super(LEAST_READ_BYTES, FIRST_READ_BYTES, RequestInput.MAX_READ_BYTES);
    this.memoryIsScarce = memoryIsScarce;
    this.shareBytes = shareBytes;
  }

  @Override
  public ExtendedHandle newHandle() {
    return new CappedHandle((ExtendedHandle) super.newHandle());
  }

  private final class CappedHandle extends DelegatingHandle implements ExtendedHandle {
    private final ExtendedHandle adaptive;

    CappedHandle(ExtendedHandle adaptive) {
      super(adaptive);
      this.adaptive = adaptive;
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator allocator) {
      int share = Math.max(InputBudget.SCARCE_BYTES, shareBytes.getAsInt());
      return allocator.ioBuffer(
          memoryIsScarce.getAsBoolean() ? InputBudget.SCARCE_BYTES : Math.min(guess(), share));
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
      return adaptive.continueReading(maybeMoreData);
    }
  }
}
