package io.engramdb.node.net;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which sockets may have a receive buffer of megabytes. A socket carries at most one buffer
 * per round trip, so a distant bulk writer needs one, but thousands must not have one each. They go
 * to the sockets that fill their small buffer. Event loop only.
 */
@NullMarked
final class ReceiveWindows {
  private static final int MIN_LARGE = 8;
  private static final int MAX_LARGE = 64;

  /** About what Linux lets a buffer grow to by default. */
  private static final long LARGE_BYTES = 8 << 20;

  /** The largest buffer that recent versions of Linux allow by default. */
  private static final long MAX_WINDOW_BYTES = 32 << 20;

  private static final int SAMPLE_BYTES = 256 << 10;

  /** A socket that needs more round trips for a sample is not limited by a small buffer. */
  private static final int SAMPLE_ROUND_TRIPS = 8;

  /** How long after its last full sample a socket keeps a large buffer that another one wants. */
  private static final long TENURE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The kernel's side of a connection. */
  interface Socket {
    void boundBuffer();

    void releaseBuffer();

    long roundTripNanos();
  }

  private final LongSupplier budgetBytes;
  private final LongSupplier nanoTime;

  /** In the order of their grants. */
  private final Set<Window> large = new LinkedHashSet<>();

  ReceiveWindows(LongSupplier budgetBytes, LongSupplier nanoTime) {
    this.budgetBytes = budgetBytes;
    this.nanoTime = nanoTime;
  }

  /**
   * A new client starts without a bound if it can, because old kernels cannot lift one, and a bulk
   * load usually starts at once.
   */
  Window ofClient(Socket socket) {
    Window window = new Window(socket);
    if (makeRoom(MIN_LARGE)) {
      large.add(window);
    } else {
      socket.boundBuffer();
    }
    return window;
  }

  /** For a socket that is bounded already. */
  Window ofBounded(Socket socket) {
    return new Window(socket);
  }

  private boolean makeRoom(long limit) {
    if (large.size() < limit) {
      return true;
    }
    long now = nanoTime.getAsLong();
    for (Iterator<Window> holders = large.iterator(); holders.hasNext(); ) {
      Window holder = holders.next();
      if (now - holder.keptUntilNanos >= 0) {
        holders.remove();
        holder.shrink();
        return true;
      }
    }
    return false;
  }

  /** One socket's share. */
  final class Window {
    private final Socket socket;
    private long sampleStartNanos = nanoTime.getAsLong();
    private long keptUntilNanos = sampleStartNanos;
    private int sampledBytes;
    private boolean closed;

    /** Linux enlarges a buffer only while data arrive. */
    private boolean mayHaveGrown;

    /** The most that may remain of the window that the peer had before the buffer shrank. */
    private long offeredBytes;

    private Window(Socket socket) {
      this.socket = socket;
    }

    /**
     * Whether the kernel may drop data of this socket. TCP cannot take back a window, so the peer
     * may send more than a shrunk buffer holds. It retransmits at doubling intervals, and so stays
     * silent for up to as long as the socket was not read.
     */
    boolean mayDropData() {
      return offeredBytes > 0;
    }

    private void shrink() {
      socket.boundBuffer();
      if (mayHaveGrown) {
        offeredBytes = MAX_WINDOW_BYTES;
      }
    }

    void received(int bytes) {
      offeredBytes -= bytes;
      sampledBytes += bytes;
      if (sampledBytes >= SAMPLE_BYTES && !closed) {
        endSample();
      }
    }

    private void endSample() {
      long now = nanoTime.getAsLong();
      boolean full = now - sampleStartNanos <= SAMPLE_ROUND_TRIPS * socket.roundTripNanos();
      sampledBytes = 0;
      sampleStartNanos = now;
      if (full) {
        keptUntilNanos = now + TENURE_NANOS;
        requestLargeBuffer();
      }
      mayHaveGrown |= large.contains(this);
    }

    private void requestLargeBuffer() {
      long limit = Math.clamp(budgetBytes.getAsLong() / LARGE_BYTES, MIN_LARGE, MAX_LARGE);
      if (!large.contains(this) && makeRoom(limit)) {
        large.add(this);
        socket.releaseBuffer();
      }
    }

    void close() {
      closed = true;
      large.remove(this);
    }
  }
}
