package io.engramdb.node.search.text;

import io.engramdb.node.search.model.Meter;
import java.util.ArrayList;
import java.util.List;

/** Measures how close to each other the parts of a query occur in a document. */
final class Proximity {
  private final List<Occurrences> parts;
  private final Meter meter;

  /** The parts that occur in the current document. */
  private final List<Occurrences> present = new ArrayList<>();

  Proximity(List<Occurrences> parts, Meter meter) {
    this.parts = parts;
    this.meter = meter;
  }

  int partCount() {
    return parts.size();
  }

  /**
   * Tests the parts that occur at all. The others are optional, or have matched through something
   * other than text.
   *
   * @param slop the most other words between the parts, in total; negative for any number
   */
  boolean matches(IntPages tokens, int slop, boolean inOrder) {
    load(tokens);
    if (present.size() < 2) {
      return true;
    }
    int limit = slop < 0 ? Integer.MAX_VALUE : slop;
    return inOrder ? matchesInOrder(limit) : matchesInAnyOrder(limit);
  }

  private void load(IntPages tokens) {
    present.clear();
    for (Occurrences part : parts) {
      part.load(tokens);
      if (part.size() > 0) {
        present.add(part);
      }
    }
  }

  private boolean matchesInOrder(int slop) {
    Occurrences first = present.getFirst();
    for (int i = 0; i < first.size(); i++) {
      if (follows(first.end(i), slop)) {
        return true;
      }
    }
    return false;
  }

  /** Whether the other parts follow the first one, when each takes its next occurrence. */
  private boolean follows(int firstEnd, int slop) {
    int end = firstEnd;
    int gaps = 0;
    for (int p = 1; p < present.size() && gaps <= slop; p++) {
      meter.step(4);
      Occurrences part = present.get(p);
      int next = part.firstFrom(end);
      if (next == part.size()) {
        return false;
      }
      gaps += part.start(next) - end;
      end = part.end(next);
    }
    return gaps <= slop;
  }

  private boolean matchesInAnyOrder(int slop) {
    long words = 0;
    for (Occurrences part : present) {
      words += part.shortest();
    }
    for (Occurrences part : present) {
      for (int i = 0; i < part.size(); i++) {
        int from = part.start(i);
        long to = from + words + slop;
        if (allOccurWithin(from, to) && coveredWords(from, to, words) >= words) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean allOccurWithin(int from, long to) {
    for (Occurrences part : present) {
      meter.step(4);
      int next = part.firstFrom(from);
      while (next < part.size() && part.start(next) < to && part.end(next) > to) {
        meter.step(1);
        next++;
      }
      if (next == part.size() || part.end(next) > to) {
        return false;
      }
    }
    return true;
  }

  /**
   * Counts the words of a window that belong to an occurrence within it, until there are enough.
   * This keeps one word of the document from standing for a word that the query repeats.
   */
  private long coveredWords(int from, long to, long enough) {
    long covered = 0;
    int coveredEnd = from;
    int position = from;
    while (covered < enough) {
      int start = Integer.MAX_VALUE;
      int end = 0;
      for (Occurrences part : present) {
        meter.step(4);
        for (int i = part.firstFrom(position); i < part.size() && part.start(i) <= start; i++) {
          end = part.start(i) < start ? 0 : end;
          start = part.start(i);
          end = part.end(i) <= to ? Math.max(end, part.end(i)) : end;
        }
      }
      if (start == Integer.MAX_VALUE || start >= to) {
        break;
      }
      covered += Math.max(0, end - Math.max(start, coveredEnd));
      coveredEnd = Math.max(coveredEnd, end);
      position = start + 1;
    }
    return covered;
  }

  /**
   * The divisor of TFIDF and BM25: the Euclidean length of the distances between neighbouring
   * parts, rounded down, and at least 1.
   */
  int penalty(IntPages tokens) {
    load(tokens);
    double squares = 0;
    for (int p = 1; p < present.size(); p++) {
      double distance = distance(present.get(p - 1), present.get(p));
      squares += distance * distance;
    }
    return Math.max(1, (int) Math.sqrt(squares));
  }

  private static int distance(Occurrences left, Occurrences right) {
    int least = Integer.MAX_VALUE;
    int l = 0;
    int r = 0;
    while (l < left.size() && r < right.size()) {
      int apart = Math.max(right.start(r) - left.end(l), left.start(l) - right.end(r)) + 1;
      least = Math.min(least, Math.max(0, apart));
      if (left.start(l) < right.start(r)) {
        l++;
      } else {
        r++;
      }
    }
    return least;
  }
}
