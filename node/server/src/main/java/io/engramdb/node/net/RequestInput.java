package io.engramdb.node.net;

import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.resp.RespRequestDecoder;
import io.engramdb.node.session.RequestHandler;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Where the bytes of one connection's requests lie.
 *
 * <p>A read is copied once into an array that all connections of the loop share, and its requests
 * are executed from there. Only what is left over, a part of a request or requests that could not
 * be taken yet, moves into an array of the connection's own. Once a request has outgrown a read,
 * that array needs a grant from the {@link InputBudget} and is sized for the whole announced
 * argument. A request that gets none is skipped. A long string value needs a grant too, but goes
 * straight into chunks. Event loop only.
 */
final class RequestInput {

  /** Array of a loop: one read, and a left-over in front of it. One per server. */
  static final class Scratch {
    private byte[] array = new byte[SCRATCH_BYTES];
    private boolean inUse;
  }

  /** Largest read from a socket, bytes. */
  static final int MAX_READ_BYTES = 64 * 1024;

  /** A left-over up to this size is put in front of the next read; larger ones stay, bytes. */
  private static final int MOVED_BYTES = 8 * 1024;

  private static final int SCRATCH_BYTES = MAX_READ_BYTES + MOVED_BYTES;

  private static final int LEAST_OWN_BYTES = 256;

  /** Largest array, bytes; the query buffer's limit lies far below it. */
  private static final int MAX_ARRAY_BYTES = Integer.MAX_VALUE - 16;

  /** With more arguments to come, a buffer doubles instead of growing for each of them. */
  private static final int FEW_ARGUMENTS = 8;

  /**
   * While others wait for memory, a sender keeps its buffer only if it sends this much per
   * STALL_MS.
   */
  private static final int PROGRESS_BYTES = 64 * 1024;

  private static final long STALL_MS = 2000;

  /** Replaces STALL_MS for a sender that may be waiting to retransmit; below MAX_WAIT_MS. */
  private static final long RETRANSMISSION_STALL_MS = 15_000;

  /** A request that has waited this long for memory, in a queue that stands still, is skipped. */
  private static final long MAX_WAIT_MS = 20_000;

  private static final byte[] NONE = new byte[0];

  private final RespRequestDecoder decoder;
  private final Scratch scratch;
  private final InputBudget budget;

  /** The left-over is {@code own[keepFrom, ownEnd)}; {@code NONE} if there is none. */
  private byte[] own = NONE;

  private int ownEnd;
  private boolean inScratch;

  private final InputBudget.Ticket ticket;

  /** Memory in use beyond what the ticket covers. */
  private long smallBytes;

  private long wantedBytes;
  private long waitedMs;

  /** How long the waiting request has held memory that the oldest one needs. */
  private long obstructedMs;

  /** How long the sender has held memory without making progress. */
  private long stalledMs;

  private long recentBytes;

  /**
   * @param retry called when {@link #fill} may succeed after it has returned false
   */
  RequestInput(RespRequestDecoder decoder, Scratch scratch, InputBudget budget, Runnable retry) {
    this.decoder = decoder;
    this.scratch = scratch;
    this.budget = budget;
    this.ticket = new InputBudget.Ticket(retry);
  }

  /** Bytes that belong to no executed request. */
  long pendingBytes() {
    return decoder.pendingBytes() + decoder.chunkedBytes() - missingChunkBytes();
  }

  private int missingChunkBytes() {
    return decoder.openChunks() instanceof ChunkedBytes.Builder word ? word.missingBytes() : 0;
  }

  /** As {@link #pendingBytes}, as CLIENT LIST shows it. */
  int unparsedBytes() {
    return decoder.unparsedBytes();
  }

  /** Room behind the pending bytes. */
  int freeBytes() {
    return own.length - ownEnd + missingChunkBytes();
  }

  /** Whether the request in progress waits for memory. */
  boolean isWaiting() {
    return ticket.isWaiting();
  }

  /**
   * Shows the decoder as many bytes of the source as fit, or makes it skip a request that cannot
   * fit. Only when the decoder needs more bytes; {@link #settle} must follow.
   *
   * @param limitBytes the largest request
   * @return false if the request waits for memory
   */
  boolean fill(ByteBuf source, long limitBytes, RequestHandler session) {
    if (decoder.openChunks() instanceof ChunkedBytes.Builder word) {
      int bytes = Math.min(source.readableBytes(), word.missingBytes());
      word.add(bytes, source::readBytes);
      recentBytes += bytes;
      return true;
    }
    if (decoder.longWordBytes() > 0
        && session.chunksForNextWord(decoder.requestInProgress()) instanceof ChunkPool pool) {
      beginChunks(pool, limitBytes);
      return !isWaiting();
    }
    int pending = decoder.pendingBytes();
    if (pending <= Math.min(MOVED_BYTES, smallLimit())
        && ticket.grantedBytes() == 0
        && !scratch.inUse) {
      budget.dequeue(ticket);
      scratch.inUse = true;
      inScratch = true;
      int bytes = Math.min(source.readableBytes(), SCRATCH_BYTES - pending);
      System.arraycopy(own, decoder.keepFrom(), scratch.array, 0, pending);
      source.readBytes(scratch.array, pending, bytes);
      decoder.window(scratch.array, 0, pending + bytes);
      own = NONE;
      ownEnd = 0;
      return true;
    }
    if (freeBytes() == 0 && !grow(limitBytes)) {
      return !isWaiting();
    }
    int bytes = Math.min(source.readableBytes(), freeBytes());
    source.readBytes(own, ownEnd, bytes);
    ownEnd += bytes;
    recentBytes += bytes;
    decoder.window(own, decoder.keepFrom(), ownEnd);
    return true;
  }

  /** Continues the word in progress in chunks, unless the request waits or is skipped. */
  private void beginChunks(ChunkPool pool, long limitBytes) {
    int pending = decoder.pendingBytes();
    // A granted buffer begins with its request, and has room for the options after the value.
    boolean moves = decoder.keepFrom() > 0 || freeBytes() < LEAST_OWN_BYTES;
    int size = moves ? pending + LEAST_OWN_BYTES : own.length;
    long wordCost = ChunkedBytes.heapBytesOf(decoder.longWordBytes());
    wantedBytes = cost(size) + wordCost;
    if (pending + decoder.missingBytes() > largestBytes(limitBytes)
        || !(budget.couldFit(wantedBytes) || budget.makeRoom(wantedBytes))) {
      skip();
    } else if (budget.acquire(ticket, wantedBytes)) {
      budget.assignToChunks(ticket, wordCost);
      if (moves) {
        moveTo(new byte[size]);
      }
      ownEnd = decoder.beginChunks(pool, bytes -> budget.dischargeChunks(ticket, bytes));
    }
  }

  /** What the limit of a request leaves for its buffer. */
  private long largestBytes(long limitBytes) {
    return Math.min(limitBytes, MAX_ARRAY_BYTES - LEAST_OWN_BYTES) - decoder.chunkedBytes();
  }

  /** The largest buffer that needs no grant. */
  private int smallLimit() {
    return budget.isScarce() ? InputBudget.SCARCE_BYTES : SCRATCH_BYTES;
  }

  /** Replaces the full buffer with a larger one; false if the request waits or is skipped. */
  private boolean grow(long limitBytes) {
    int pending = decoder.pendingBytes();
    long needed = pending + Math.max(1, decoder.missingBytes());
    long largest = largestBytes(limitBytes);
    long least = needed + LEAST_OWN_BYTES;
    long arguments = decoder.missingArguments();
    boolean doubles = arguments == 0 || arguments > FEW_ARGUMENTS;
    long size = doubles ? Math.max(least, Math.min(2L * pending, largest)) : least;
    if (least <= smallLimit() && ticket.grantedBytes() == 0) {
      size = Math.min(size, smallLimit());
      budget.dequeue(ticket);
    } else if (needed > largest || !hasRoom(least, size)) {
      skip();
      return false;
    } else {
      while (size > least && budget.mustShrink(ticket, cost(size))) {
        size = (size + least) / 2;
      }
      wantedBytes = cost(size);
      if (!budget.acquire(ticket, wantedBytes)) {
        return false;
      }
      decoder.reserveArguments(decoder.argumentsWithin(size));
    }
    moveTo(new byte[(int) size]);
    return true;
  }

  private void moveTo(byte[] buffer) {
    ownEnd = decoder.pendingBytes();
    System.arraycopy(own, decoder.keepFrom(), buffer, 0, ownEnd);
    own = buffer;
    decoder.window(own, 0, ownEnd);
  }

  /** Makes room for the preferred size, so that a request of many arguments is copied rarely. */
  private boolean hasRoom(long least, long preferred) {
    return budget.couldFit(cost(least))
        || budget.makeRoom(cost(preferred))
        || budget.makeRoom(cost(least));
  }

  private long cost(long size) {
    return HeapCost.ofArray(size)
        + RespRequestDecoder.indexBytes(decoder.argumentsWithin(size))
        + ticket.chunkBytes();
  }

  private void skip() {
    decoder.skipRequest();
    budget.dischargeChunks(ticket, ticket.chunkBytes());
    requestEnded();
  }

  /** The request in progress is complete or skipped. */
  void requestEnded() {
    budget.dequeue(ticket);
    waitedMs = 0;
    obstructedMs = 0;
    stalledMs = 0;
  }

  /**
   * Accounts for time in which some request waited for memory, and skips the incomplete request of
   * this connection if it has waited too long, or holds memory without making progress.
   *
   * @param mayDropData see {@link ReceiveWindows.Window#mayDropData}
   * @return why the request was skipped, or null if it was not
   */
  @Nullable Overdue skipIfOverdue(long elapsedMs, boolean mayDropData) {
    if (isWaiting()) {
      countWait(elapsedMs);
    } else {
      countStall(elapsedMs);
    }
    Overdue overdue = overdue(mayDropData);
    if (overdue != null) {
      skip();
    }
    return overdue;
  }

  private void countWait(long elapsedMs) {
    stalledMs = 0;
    if (budget.hasAdvanced(ticket)) {
      waitedMs = 0;
      obstructedMs = 0;
    }
    waitedMs += elapsedMs;
    obstructedMs = budget.obstructsOldest(ticket) ? obstructedMs + elapsedMs : 0;
    boolean shrunk = waitedMs > elapsedMs && budget.makeRoomFor(ticket, wantedBytes);
    if (waitedMs > STALL_MS && !shrunk) {
      budget.reclaimFor(ticket, wantedBytes);
    }
  }

  private void countStall(long elapsedMs) {
    obstructedMs = 0;
    if (recentBytes >= PROGRESS_BYTES) {
      recentBytes = 0;
      stalledMs = 0;
    } else if (own.length > smallLimit() || ticket.grantedBytes() > 0) {
      stalledMs += elapsedMs;
    }
  }

  private @Nullable Overdue overdue(boolean mayDropData) {
    if (!isWaiting()) {
      long limitMs = mayDropData ? RETRANSMISSION_STALL_MS : STALL_MS;
      return stalledMs > limitMs ? Overdue.STALLED : null;
    }
    if (waitedMs > MAX_WAIT_MS) {
      return Overdue.WAITED;
    }
    return obstructedMs > STALL_MS ? Overdue.OBSTRUCTED : null;
  }

  /** Brings what is left over into the connection's own array; the loop's one is free again. */
  void settle() {
    int pending = decoder.pendingBytes();
    boolean oversized = ticket.grantedBytes() > 0 || pending < own.length / 4;
    if (inScratch || (decoder.keepFrom() > 0 && oversized && pending <= SCRATCH_BYTES)) {
      own = pending == 0 ? NONE : copyOfPending(inScratch ? scratch.array : own, pending);
      ownEnd = pending;
      decoder.window(own, 0, ownEnd);
      leaveScratch();
      budget.release(ticket);
    }
    charge(decoder.trim() + (own.length == 0 ? 0 : HeapCost.ofArray(own.length)));
  }

  private void charge(long usedBytes) {
    long uncovered = Math.max(0, usedBytes - ticket.grantedBytes());
    budget.chargeSmall(uncovered - smallBytes);
    smallBytes = uncovered;
  }

  private byte[] copyOfPending(byte[] array, int pending) {
    // With room for the rest of its argument, the request need not be copied again.
    long whole = pending + decoder.missingBytes() + LEAST_OWN_BYTES;
    boolean completes = pending > MOVED_BYTES && whole <= smallLimit();
    byte[] copy = new byte[completes ? (int) whole : Math.max(LEAST_OWN_BYTES, pending)];
    System.arraycopy(array, decoder.keepFrom(), copy, 0, pending);
    return copy;
  }

  private void leaveScratch() {
    if (inScratch) {
      inScratch = false;
      scratch.inUse = false;
    }
  }

  /** Gives everything up. */
  void clear() {
    leaveScratch();
    decoder.close();
    own = NONE;
    ownEnd = 0;
    budget.dequeue(ticket);
    budget.release(ticket);
    charge(0);
  }
}
