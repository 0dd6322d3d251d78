package io.engramdb.node.command;

import static io.engramdb.node.command.ReplyPages.PAGE_BYTES;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.ReplyPages.Page;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reply bytes, written at the end and taken from the start. New bytes go into a small array, the
 * tail; earlier ones are in shared {@link ReplyPages}. A position counts from the first byte that
 * has not been taken, and is valid until bytes are taken. Shard thread only.
 */
public final class ReplyBuffer {

  /** Receives the bytes that are taken. */
  public interface Sink {
    /** Copies or sends the bytes before it returns, so the array may be used again. */
    void write(byte[] bytes, int offset, int length);

    /** Takes over one reference to the page, and releases it when the bytes have left. */
    default void writePage(Page page) {
      write(page.bytes(), 0, page.length());
      page.release();
    }

    /** Whether earlier bytes still wait, so that further ones should arrive as pages. */
    default boolean isBacklogged() {
      return false;
    }
  }

  /** First size of the array, bytes. */
  private static final int INITIAL_BYTES = 1024;

  /** The most that may wait here, with room to spare for an error. */
  private static final int MAX_BYTES = Integer.MAX_VALUE - (16 << 20);

  /** The copy of a shorter string usually dies young, and leaves the string free to change. */
  private static final int MIN_PINNED_BYTES = 8 << 20;

  private static final CommandError OVER_LIMIT =
      CommandError.err("the reply would exceed client-output-buffer-limit");

  private static final byte[] NONE = new byte[0];

  /** Null for a short-lived buffer that keeps everything in its tail. */
  private final @Nullable ReplyPages store;

  private final ArrayDeque<Page> pages = new ArrayDeque<>(0);
  private int pagedBytes;
  private byte[] array = NONE;
  private int start;
  private int end;
  private long limitBytes = Long.MAX_VALUE;
  private boolean inCommand;
  private boolean overflowed;

  /** A buffer in one array, outside the memory budget. */
  public ReplyBuffer() {
    store = null;
  }

  public ReplyBuffer(ReplyPages store) {
    this.store = store;
  }

  /**
   * A command begins: sets what may wait here at most, bytes; an array that is there already may
   * hold more. Until {@link #unlimited}, the memory budget may refuse new pages.
   */
  public void limit(long bytes) {
    limitBytes = bytes;
    inCommand = true;
    overflowed = false;
  }

  /** The command has run; nothing else is limited. */
  public void unlimited() {
    limitBytes = Long.MAX_VALUE;
    inCommand = false;
  }

  /** Whether the last command did not write something because of {@link #limit}. */
  public boolean overflowed() {
    return overflowed;
  }

  /** The tail. */
  public byte[] array() {
    return array;
  }

  /** First byte of the tail that has not been taken. */
  public int start() {
    return start;
  }

  /** Where in the tail the next byte is written. */
  public int end() {
    return end;
  }

  /** All bytes, which is also the position of the next one. */
  public int sizeBytes() {
    return pagedBytes + end - start;
  }

  /** Makes room for a few bytes and returns the tail to write them into, at {@link #end}. */
  public byte[] reserve(int bytes) {
    if (array.length - end < bytes) {
      grow(bytes);
    }
    return array;
  }

  private void grow(int bytes) {
    checkLimit(bytes);
    if (store != null && end + bytes > PAGE_BYTES) {
      sealTail();
    }
    if (array.length - end < bytes) {
      long doubled =
          Math.clamp(array.length * 2L, INITIAL_BYTES, store == null ? MAX_BYTES : PAGE_BYTES);
      setTail(Arrays.copyOf(array, (int) Math.max(end + bytes, doubled)));
    }
  }

  private void checkLimit(int bytes) {
    long needed = (long) sizeBytes() + bytes;
    if (inCommand && needed > limitBytes) {
      overflowed = true;
      // An answer, not a fault of the server: the command is taken back and the client is told.
      throw OVER_LIMIT;
    }
    if (inCommand && needed > MAX_BYTES) {
      throw MemoryBudget.Exceeded.permanently();
    }
  }

  private void setTail(byte[] tail) {
    if (store != null) {
      store.charge(tail.length - array.length);
    }
    array = tail;
  }

  private void sealTail() {
    if (end > start) {
      addPage(array, start, end - start);
    }
    start = 0;
    end = 0;
  }

  private void addPage(byte[] bytes, int offset, int length) {
    pages.addLast(Objects.requireNonNull(store).of(bytes, offset, length, inCommand));
    pagedBytes += length;
  }

  /** A page for bytes that the buffer holds already. */
  private Page repage(byte[] bytes, int offset, int length) {
    return Objects.requireNonNull(store).of(bytes, offset, length, false);
  }

  /** The tail is written up to this index. */
  public void advanceTo(int newEnd) {
    end = newEnd;
  }

  public void append(byte[] bytes, int offset, int length) {
    if (length >= PAGE_BYTES && store != null) {
      appendPages(bytes, offset, length);
    } else {
      System.arraycopy(bytes, offset, reserve(length), end, length);
      end += length;
    }
  }

  /** As {@link #append(byte[], int, int)}, for a part of a long string. */
  public void append(ChunkedBytes bytes, int from, int length) {
    if (length < PAGE_BYTES || store == null) {
      byte[] tail = reserve(length);
      bytes.copyTo(from, tail, end, length);
      end += length;
      return;
    }
    checkLimit(length);
    sealTail();
    for (int done = 0; done < length; done += PAGE_BYTES) {
      int count = Math.min(PAGE_BYTES, length - done);
      pages.addLast(store.of(bytes, from + done, count, length >= MIN_PINNED_BYTES, inCommand));
      pagedBytes += count;
    }
  }

  /** As {@link #append}, but keeps an array of about one page instead of copying it. */
  public void adopt(byte[] bytes) {
    if (store == null || bytes.length < PAGE_BYTES / 8 || bytes.length > PAGE_BYTES) {
      append(bytes, 0, bytes.length);
      return;
    }
    checkLimit(bytes.length);
    sealTail();
    pages.addLast(store.adopt(bytes, inCommand));
    pagedBytes += bytes.length;
  }

  /** Cuts pages from the start of the value, so that they are equal in every reply. */
  private void appendPages(byte[] bytes, int offset, int length) {
    checkLimit(length);
    sealTail();
    for (int done = 0; done < length; done += PAGE_BYTES) {
      addPage(bytes, offset + done, Math.min(PAGE_BYTES, length - done));
    }
  }

  /** As {@link #append} whatever the limits, for the error that reports them. */
  public void appendAlways(byte[] bytes) {
    boolean limited = inCommand;
    inCommand = false;
    append(bytes, 0, bytes.length);
    inCommand = limited;
  }

  /** Replaces a few bytes that one call wrote at that position with at least as many others. */
  public void replace(int position, int oldLength, byte[] bytes, int length) {
    int extra = length - oldLength;
    reserve(extra);
    if (position >= pagedBytes) {
      splice(array, start + position - pagedBytes, end, oldLength, bytes, length);
      end += extra;
      return;
    }
    ArrayDeque<Page> later = new ArrayDeque<>();
    int pageStart = pagedBytes;
    while (pageStart > position) {
      later.addFirst(pages.removeLast());
      pageStart -= later.getFirst().length();
    }
    Page old = later.removeFirst();
    byte[] changed = Arrays.copyOf(old.bytes(), old.length() + extra);
    splice(changed, position - pageStart, old.length(), oldLength, bytes, length);
    old.release();
    pages.addLast(repage(changed, 0, changed.length));
    pages.addAll(later);
    pagedBytes += extra;
  }

  private static void splice(
      byte[] into, int at, int used, int oldLength, byte[] bytes, int length) {
    if (length != oldLength) {
      System.arraycopy(into, at + oldLength, into, at + length, used - at - oldLength);
    }
    System.arraycopy(bytes, 0, into, at, length);
  }

  /** Returns a copy of the bytes at a position. */
  public byte[] copy(int position, int length) {
    Objects.checkFromIndexSize(position, length, sizeBytes());
    byte[] copy = new byte[length];
    int inPages = Math.clamp((long) pagedBytes - position, 0, length);
    System.arraycopy(
        array, start + Math.max(0, position - pagedBytes), copy, inPages, length - inPages);
    int pageEnd = pagedBytes;
    for (Iterator<Page> newest = pages.descendingIterator(); pageEnd > position; ) {
      Page page = newest.next();
      int pageStart = pageEnd - page.length();
      int from = Math.max(position, pageStart);
      int to = Math.min(position + length, pageEnd);
      if (from < to) {
        System.arraycopy(page.bytes(), from - pageStart, copy, from - position, to - from);
      }
      pageEnd = pageStart;
    }
    return copy;
  }

  /** Takes back what was written after this position. */
  public void truncate(int position) {
    end = start + Math.max(0, position - pagedBytes);
    while (pagedBytes > position) {
      Page last = pages.removeLast();
      pagedBytes -= last.length();
      if (pagedBytes < position) {
        pages.addLast(repage(last.bytes(), 0, position - pagedBytes));
        pagedBytes = position;
      }
      last.release();
    }
  }

  /** Drops bytes from the start. */
  public void take(int bytes) {
    take(bytes, (dropped, offset, length) -> {});
  }

  /** Passes bytes from the start to a sink. */
  public void take(int bytes, Sink sink) {
    int left = bytes;
    while (left > 0 && pagedBytes > 0) {
      Page first = firstPage(left);
      left -= first.length();
      pagedBytes -= first.length();
      sink.writePage(first);
    }
    if (left > 0 && store != null && sink.isBacklogged()) {
      sink.writePage(repage(array, start, left));
    } else if (left > 0) {
      sink.write(array, start, left);
    }
    start += left;
    if (start == end) {
      start = 0;
      end = 0;
      if (array.length > INITIAL_BYTES && store != null && store.isScarce()) {
        setTail(NONE);
      }
    }
  }

  /** Removes the first page, or as much of it as is wanted. */
  private Page firstPage(int maxBytes) {
    Page first = pages.removeFirst();
    if (first.length() <= maxBytes) {
      return first;
    }
    byte[] bytes = first.bytes();
    first.release();
    pages.addFirst(repage(bytes, maxBytes, bytes.length - maxBytes));
    return repage(bytes, 0, maxBytes);
  }

  /** Drops all bytes and the tail. */
  public void release() {
    take(sizeBytes());
    setTail(NONE);
  }
}
