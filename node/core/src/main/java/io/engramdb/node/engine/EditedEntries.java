package io.engramdb.node.engine;

/**
 * Keys of one database whose values a command has changed and that must be weighed again. Makes no
 * objects: commands may let go of theirs. Shard thread only.
 */
final class EditedEntries {

  private static final int MAX_ENTRIES = 16;

  private final Entry[] entries = new Entry[MAX_ENTRIES];
  private int count;

  EditedEntries() {
    for (int i = 0; i < MAX_ENTRIES; i++) {
      entries[i] = new Entry();
    }
  }

  boolean isEmpty() {
    return count == 0;
  }

  boolean isFull() {
    return count == MAX_ENTRIES;
  }

  int size() {
    return count;
  }

  Entry get(int index) {
    return entries[index];
  }

  private int indexOf(Entry entry) {
    int index = count - 1;
    while (index >= 0 && !entries[index].isSame(entry)) {
      index--;
    }
    return index;
  }

  boolean contains(Entry entry) {
    return count > 0 && indexOf(entry) >= 0;
  }

  void add(Entry entry) {
    entries[count++].become(entry);
  }

  /** Forgets a key; false if it was not here. */
  boolean remove(Entry entry) {
    int index = indexOf(entry);
    if (index < 0) {
      return false;
    }
    Entry removed = entries[index];
    entries[index] = entries[--count];
    entries[count] = removed;
    return true;
  }

  void clear() {
    count = 0;
  }

  /** As {@link #clear}; nothing keeps the memory of those keys any more. */
  void release() {
    count = 0;
    for (Entry entry : entries) {
      entry.release();
    }
  }
}
