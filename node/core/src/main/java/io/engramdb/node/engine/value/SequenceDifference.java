package io.engramdb.node.engine.value;

import io.engramdb.node.base.Xxh3;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the places in which two sequences differ, in linear time and with a page of each in memory.
 * After a difference it continues at the nearest <em>window</em> of elements that both have. The
 * result is always correct, but not always the shortest.
 */
@NullMarked
public final class SequenceDifference {
  /** A window ends after this many elements or bytes, which rarely agree by chance. */
  private static final int WINDOW_ELEMENTS = 16;

  private static final int WINDOW_BYTES = 128;
  private static final int PAGE_ELEMENTS = 256;

  /** A search remembers this many windows, and then ever fewer. */
  private static final int DENSE_STEPS = 1024;

  /** Copies elements of a sequence. */
  @FunctionalInterface
  public interface Source {
    List<byte[]> read(int from, int count);
  }

  /** Replaces old elements by wanted ones. Equal elements separate it from the next hunk. */
  public record Hunk(int oldFrom, int oldCount, int from, int count) {
    public int oldEnd() {
      return oldFrom + oldCount;
    }

    public int end() {
      return from + count;
    }
  }

  private final Reader old;
  private final Reader wanted;

  private SequenceDifference(Reader old, Reader wanted) {
    this.old = old;
    this.wanted = wanted;
  }

  /** Returns the hunks in order. */
  public static List<Hunk> of(Source old, int oldSize, Source wanted, int size) {
    return new SequenceDifference(new Reader(old, oldSize), new Reader(wanted, size)).hunks();
  }

  private List<Hunk> hunks() {
    List<Hunk> hunks = new ArrayList<>();
    int inOld = 0;
    int inWanted = 0;
    while (inOld < old.size || inWanted < wanted.size) {
      if (inOld < old.size && inWanted < wanted.size && agree(inOld, inWanted)) {
        inOld++;
        inWanted++;
      } else {
        Hunk hunk = search(inOld, inWanted);
        hunks.add(hunk);
        inOld = hunk.oldEnd();
        inWanted = hunk.end();
      }
    }
    return hunks;
  }

  private boolean agree(int inOld, int inWanted) {
    return Arrays.equals(old.get(inOld), wanted.get(inWanted));
  }

  /** The hunk that begins with a difference. */
  private Hunk search(int oldFrom, int from) {
    int oldLeft = old.size - oldFrom;
    int left = wanted.size - from;
    Map<Long, Integer> seenInOld = new HashMap<>();
    Map<Long, Integer> seenInWanted = new HashMap<>();
    int steps = oldLeft == 0 || left == 0 ? 0 : Math.max(oldLeft, left);
    for (int step = 0; step < steps; step++) {
      Long oldWindow = step < oldLeft ? old.window(oldFrom + step) : null;
      Long window = step < left ? wanted.window(from + step) : null;
      if (step > 0 && window != null && window.equals(oldWindow)) {
        return trimmed(oldFrom, step, from, step);
      }
      Integer inWanted = oldWindow == null ? null : seenInWanted.get(oldWindow);
      Integer inOld = window == null ? null : seenInOld.get(window);
      if (inWanted != null && (inOld == null || inWanted <= inOld)) {
        return trimmed(oldFrom, step, from, inWanted);
      } else if (inOld != null) {
        return trimmed(oldFrom, inOld, from, step);
      }
      if (step % (1 + step / DENSE_STEPS) == 0) {
        if (oldWindow != null) {
          seenInOld.putIfAbsent(oldWindow, step);
        }
        if (window != null) {
          seenInWanted.putIfAbsent(window, step);
        }
      }
    }
    return trimmed(oldFrom, oldLeft, from, left);
  }

  private Hunk trimmed(int oldFrom, int oldCount, int from, int count) {
    int equal = 0;
    while (equal < Math.min(oldCount, count)
        && agree(oldFrom + oldCount - 1 - equal, from + count - 1 - equal)) {
      equal++;
    }
    return new Hunk(oldFrom, oldCount - equal, from, count - equal);
  }

  private static final class Reader {
    private final Source source;
    private final int size;

    /** Also holds the rest of the windows that begin in the page. */
    private List<byte[]> page = List.of();

    private int pageStart = -1;
    private final long[] hashes = new long[PAGE_ELEMENTS + WINDOW_ELEMENTS];

    Reader(Source source, int size) {
      this.source = source;
      this.size = size;
    }

    byte[] get(int index) {
      int offset = load(index);
      return page.get(offset);
    }

    /** The hash of the window that begins here. */
    long window(int index) {
      int first = load(index);
      int end = Math.min(page.size(), first + WINDOW_ELEMENTS);
      long hash = 0;
      long bytes = 0;
      for (int at = first; at < end && bytes < WINDOW_BYTES; at++) {
        byte[] element = page.get(at);
        if (hashes[at] == 0) {
          hashes[at] = Xxh3.hash64(element, element.length);
        }
        hash = 31 * hash + hashes[at];
        bytes += element.length;
      }
      return hash;
    }

    /** Returns the element's offset in the page. */
    private int load(int index) {
      int offset = index % PAGE_ELEMENTS;
      if (index - offset != pageStart) {
        pageStart = index - offset;
        page = source.read(pageStart, Math.min(hashes.length, size - pageStart));
        Arrays.fill(hashes, 0);
      }
      return offset;
    }
  }
}
