package io.engramdb.node.importer;

import io.engramdb.node.commands.CommandKeys;

/**
 * The keys that the newest commands of a source's shard have written and not deleted, with the
 * target's database numbers. One thread at a time.
 */
final class RecentWrites {
  static final long MAX_BYTES = 8 << 20;

  private final CommandKeys commands;
  private final KeySet keys = new KeySet(MAX_BYTES);

  RecentWrites(CommandKeys commands) {
    this.commands = commands;
  }

  void add(int database, byte[][] words) {
    commands.visitWrittenKeys(database, words, this::record);
  }

  private void record(int database, byte[] name, boolean isRemoved) {
    Key key = new Key(database, name);
    keys.remove(key);
    if (!isRemoved && key.heapBytes() <= MAX_BYTES) {
      while (!keys.add(key)) {
        keys.take(1);
      }
    }
  }

  boolean contains(int database, byte[] name) {
    return keys.contains(new Key(database, name));
  }
}
