package io.engramdb.node.region.journal;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.engine.OverflowStore;
import io.engramdb.node.engine.OverflowStore.Cursor;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.region.Stamp;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The journals that a member keeps on its own disk, in a table of the {@link OverflowStore}.
 *
 * <pre>
 * ROWS, id, number   one of the journal's {@link JournalParts}; the first follows its summary
 * DUE, time, id      the summary, by its {@link JournalSummary#dueTime}
 * id                 the slot, and a salted hash of database and key
 * </pre>
 */
final class PagedJournals {
  private static final byte ROWS = 0;
  private static final byte DUE = 1;

  private static final int HASH_BYTES = 16;
  private static final int ID_BYTES = Short.BYTES + HASH_BYTES;
  private static final byte[] NOTHING = {};

  /** A row counts as one more for each of these. */
  private static final int BYTES_PER_ROW = 1024;

  /** A journal that has left the disk. */
  record Taken(Journal journal, JournalSummary summary) {}

  private final OverflowStore.Table table;
  private final byte[] salt = new byte[HASH_BYTES];
  private final MessageDigest hash;

  /** Where {@link #visitDue} continues. */
  private final Position due = new Position(0);

  private long size;
  private long added;
  private long digest;
  private long fieldExpiries;

  PagedJournals(OverflowStore.Table table) {
    this.table = table;
    new SecureRandom().nextBytes(salt);
    try {
      hash = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  long size() {
    return size;
  }

  /** The journals that were ever added. */
  long added() {
    return added;
  }

  long digest() {
    return digest;
  }

  /** Whether any journal {@linkplain Journal#endsWithFieldExpiry ends with a field's expiry}. */
  boolean hasFieldExpiries() {
    return fieldExpiries > 0;
  }

  /** Writes a journal, and also passes each row to {@code copies}, in their order. */
  JournalSummary add(Journal journal, int partBytes, ModuleTypes types, Consumer<byte[]> copies) {
    byte[] id = idOf(journal.database, journal.key);
    byte[][] first = {NOTHING};
    int[] rows = {0};
    JournalParts.write(
        journal,
        partBytes,
        types,
        row -> {
          copies.accept(row);
          if (rows[0] == 0) {
            first[0] = row;
          } else {
            table.put(rowKey(id, rows[0]), row);
          }
          rows[0]++;
        });
    JournalSummary summary = JournalSummary.of(journal, rows[0]);
    byte[] dueKey = dueKey(summary.dueTime(), id);
    table.put(rowKey(id, 0), summary.encode(first[0]));
    table.put(dueKey, summary.encode(NOTHING));
    due.moveBackTo(dueKey);
    count(summary, 1);
    added++;
    return summary;
  }

  /**
   * Removes and returns a key's journal, or returns null if it is not here.
   *
   * @param obsoleteAt if no operation is newer, the journal comes without its content
   */
  @Nullable Taken take(int database, byte[] key, @Nullable Stamp obsoleteAt, ModuleTypes types) {
    byte[] id = idOf(database, key);
    byte[] first = table.get(rowKey(id, 0));
    if (first == null) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(first);
    JournalSummary summary = JournalSummary.read(in);
    Journal journal;
    // A PUT that drops a gap is a conflict.
    if (obsoleteAt != null && !summary.hasGap() && !summary.newest().isAfter(obsoleteAt)) {
      journal = summary.toEmptyJournal();
    } else {
      journal = JournalRows.readJournal(rest(in), types);
      for (int row = 1; row < summary.rows(); row++) {
        JournalParts.read(requireNonNull(table.get(rowKey(id, row))), types)
            .addition()
            .accept(journal);
      }
    }
    summary.restoreFlags(journal);
    remove(summary, id);
    return new Taken(journal, summary);
  }

  /** Deletes the journals of these slots, and reports each. */
  void removeSlots(SlotSet slots, Consumer<JournalSummary> removed) {
    for (SlotSet.Range range : slots.ranges()) {
      try (Cursor rows = table.read(slotKey(range.first()), slotKey(range.last() + 1))) {
        while (rows.next()) {
          byte[] key = rows.key();
          if (isFirstRow(key)) {
            JournalSummary summary = JournalSummary.read(ByteBuffer.wrap(rows.value()));
            remove(summary, Arrays.copyOfRange(key, 1, 1 + ID_BYTES));
            removed.accept(summary);
          }
        }
      }
    }
  }

  private void remove(JournalSummary summary, byte[] id) {
    for (int row = 0; row < summary.rows(); row++) {
      table.delete(rowKey(id, row));
    }
    table.delete(dueKey(summary.dueTime(), id));
    count(summary, -1);
  }

  private void count(JournalSummary summary, int sign) {
    size += sign;
    digest += sign * summary.digest();
    fieldExpiries += summary.endsWithFieldExpiry() ? sign : 0;
  }

  void drop() {
    table.drop();
  }

  // --- in the order of due times

  /** A place in the order of due times. It stays valid when the journals move to another table. */
  static final class Position {
    private byte[] key;

    Position(long dueTime) {
      key = dueKey(dueTime, NOTHING);
    }

    /** No journal from here on is due earlier. */
    long dueTime() {
      return ByteBuffer.wrap(key).getLong(1);
    }

    private void moveBackTo(byte[] other) {
      key = Arrays.compareUnsigned(other, key) < 0 ? other : key;
    }
  }

  /**
   * Visits summaries from a position on, and advances it. The visitor may add and take journals.
   *
   * @param before the first due time that is not visited
   * @param visitor returns whether to continue
   */
  void visit(Position position, long before, Predicate<JournalSummary> visitor) {
    try (Cursor summaries = table.read(position.key, dueKey(JournalSummary.NEVER, NOTHING))) {
      for (boolean continues = true; summaries.next(); ) {
        position.key = summaries.key();
        if (!continues || position.dueTime() >= before) {
          return;
        }
        continues = visitor.test(JournalSummary.read(ByteBuffer.wrap(summaries.value())));
      }
      position.key = dueKey(JournalSummary.NEVER, NOTHING);
    }
  }

  boolean hasDue(long before) {
    return due.dueTime() < before;
  }

  /** As {@link #visit}, for each journal once after it was added. The visitor must add none. */
  void visitDue(long before, Predicate<JournalSummary> visitor) {
    visit(due, before, visitor);
  }

  /** Makes {@link #visitDue} begin again. */
  void rewindDue() {
    due.moveBackTo(dueKey(0, NOTHING));
  }

  // --- for snapshots

  /** The rows of the journals in some slots, as they were when it was made. */
  final class Rows implements AutoCloseable {
    private final SlotSet slots;
    private final Cursor cursor;

    Rows(SlotSet slots) {
      this.slots = slots;
      var ranges = slots.ranges();
      cursor =
          ranges.isEmpty()
              ? table.read(slotKey(0), slotKey(0))
              : table.read(
                  slotKey(ranges.getFirst().first()), slotKey(ranges.getLast().last() + 1));
    }

    /** Emits about that many rows, and returns true once all are out. */
    boolean step(long count, Consumer<byte[]> sink) {
      for (long left = count; left > 0; left--) {
        if (!cursor.next()) {
          return true;
        }
        byte[] key = cursor.key();
        if (slots.contains(ByteBuffer.wrap(key).getShort(1))) {
          byte[] row = isFirstRow(key) ? withoutSummary(cursor.value()) : cursor.value();
          sink.accept(row);
          left -= row.length / BYTES_PER_ROW;
        }
      }
      return false;
    }

    @Override
    public void close() {
      cursor.close();
    }
  }

  Rows rows(SlotSet slots) {
    return new Rows(slots);
  }

  // --- keys and values

  private byte[] idOf(int database, byte[] key) {
    hash.update(salt);
    hash.update(ByteBuffer.allocate(Integer.BYTES).putInt(database).array());
    return ByteBuffer.allocate(ID_BYTES)
        .putShort((short) SlotHash.slotOf(key, 0, key.length))
        .put(hash.digest(key), 0, HASH_BYTES)
        .array();
  }

  private static byte[] slotKey(int slot) {
    return ByteBuffer.allocate(1 + Short.BYTES).put(ROWS).putShort((short) slot).array();
  }

  private static byte[] rowKey(byte[] id, int row) {
    return ByteBuffer.allocate(1 + ID_BYTES + Integer.BYTES).put(ROWS).put(id).putInt(row).array();
  }

  private static boolean isFirstRow(byte[] rowKey) {
    return ByteBuffer.wrap(rowKey).getInt(1 + ID_BYTES) == 0;
  }

  private static byte[] dueKey(long time, byte[] id) {
    return ByteBuffer.allocate(1 + Long.BYTES + id.length).put(DUE).putLong(time).put(id).array();
  }

  private static byte[] withoutSummary(byte[] first) {
    ByteBuffer in = ByteBuffer.wrap(first);
    var _ = JournalSummary.read(in);
    return rest(in);
  }

  private static byte[] rest(ByteBuffer in) {
    byte[] rest = new byte[in.remaining()];
    in.get(rest);
    return rest;
  }
}
