package io.engramdb.node.importer;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** Keys in the order of their arrival, within a bound on their heap. Any thread. */
final class KeySet {
  private final SequencedSet<Key> keys = new LinkedHashSet<>();
  private long freeBytes;

  KeySet(long maxBytes) {
    freeBytes = maxBytes;
  }

  /** Returns false if the key is absent and does not fit. */
  synchronized boolean add(Key key) {
    if (key.heapBytes() > freeBytes) {
      return keys.contains(key);
    }
    if (keys.add(key)) {
      freeBytes -= key.heapBytes();
    }
    return true;
  }

  synchronized boolean contains(Key key) {
    return !keys.isEmpty() && keys.contains(key);
  }

  synchronized void remove(Key key) {
    if (!keys.isEmpty() && keys.remove(key)) {
      freeBytes += key.heapBytes();
    }
  }

  /** Removes and returns the oldest keys. */
  synchronized List<Key> take(int max) {
    List<Key> taken = new ArrayList<>();
    while (taken.size() < max && !keys.isEmpty()) {
      taken.add(keys.removeFirst());
      freeBytes += taken.getLast().heapBytes();
    }
    return taken;
  }

  synchronized int size() {
    return keys.size();
  }
}
