package io.engramdb.node.region.journal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys whose expiry this primary has most recently made final. A peer may not even have
 * received their deadlines yet, so {@link EraEnd} confirms them.
 */
final class FinalExpiries {
  private static final int MAX_BYTES = 1 << 20;
  private static final int ENTRY_BYTES = 64;

  static final class Expiry {
    final int database;
    final int slot;
    final byte[] key;
    final long ms;

    Expiry(Journal journal) {
      database = journal.database;
      slot = journal.slot;
      key = journal.key;
      ms = journal.newest.ms();
    }
  }

  private final ArrayDeque<Expiry> expiries = new ArrayDeque<>();
  private long bytes;

  void add(Journal journal) {
    expiries.addLast(new Expiry(journal));
    bytes += ENTRY_BYTES + journal.key.length;
    while (bytes > MAX_BYTES) {
      bytes -= ENTRY_BYTES + expiries.removeFirst().key.length;
    }
  }

  List<Expiry> removeAll() {
    List<Expiry> all = new ArrayList<>(expiries);
    expiries.clear();
    bytes = 0;
    return all;
  }
}
