package io.engramdb.node.region.journal;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.journal.JournalRows.Writer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores a large journal as several rows, since readers limit the size of one. Its JOURNAL row then
 * has empty bases and no operations, and PART rows add those. Each part applies by itself, so a
 * shard that imports the journal can be saved between any two.
 *
 * <pre>
 * PART        4, int kind, int database, key, then by kind
 * value       1, or 3 for the anchor: the DUMP payload of the next of its {@link ValuePieces}
 * names       2, or 4 for the anchor: for each named member: member, stamp
 * operations  5: their bodies
 * command     6, or 7 for the anchor: the words of the next command that builds a divisible value
 * </pre>
 */
final class JournalParts {
  static final int PART_BYTES = 1 << 20;

  private static final int BASE_VALUE = 1;
  private static final int BASE_NAMES = 2;
  private static final int ANCHOR_VALUE = 3;
  private static final int ANCHOR_NAMES = 4;
  private static final int OPERATIONS = 5;
  private static final int BASE_COMMAND = 6;
  private static final int ANCHOR_COMMAND = 7;

  /** A PART row that has been read. */
  record Part(int database, Bytes key, Consumer<Journal> addition) {}

  private final Journal journal;
  private final int partBytes;
  private final ModuleTypes types;
  private final Consumer<byte[]> rows;

  private JournalParts(Journal journal, int partBytes, ModuleTypes types, Consumer<byte[]> rows) {
    this.journal = journal;
    this.partBytes = partBytes;
    this.types = types;
    this.rows = rows;
  }

  /** Emits the rows of a journal of any size. */
  static void write(Journal journal, int partBytes, ModuleTypes types, Consumer<byte[]> rows) {
    if (journal.sizeBytes() <= partBytes) {
      rows.accept(JournalRows.ofJournal(journal));
      return;
    }
    rows.accept(JournalRows.ofJournal(journal.outline(Base::outline)));
    JournalParts parts = new JournalParts(journal, partBytes, types, rows);
    parts.writeBase(journal.base, BASE_VALUE, BASE_COMMAND, BASE_NAMES);
    parts.writeBase(anchorOf(journal), ANCHOR_VALUE, ANCHOR_COMMAND, ANCHOR_NAMES);
    parts.writeAll(OPERATIONS, journal.operations(), (out, each) -> out.bytes(each.body()));
  }

  private static @Nullable Base anchorOf(Journal journal) {
    return journal.spill == null ? null : journal.spill.anchor;
  }

  private void writeBase(@Nullable Base base, int valueKind, int commandKind, int namesKind) {
    if (base == null) {
      return;
    }
    Value value = base.value();
    if (value != null && types.isDivisible(value) && value.sizeBytes() > partBytes) {
      DividedValues.divide(journal.key, value, types, words -> writeCommand(commandKind, words));
    } else if (value != null && !base.isEmpty()) {
      ValuePieces.split(
          value,
          partBytes,
          piece -> rows.accept(begin(valueKind).bytes(ValueDump.encode(piece)).toArray()));
    }
    Map<Bytes, Stamp> named = base.named();
    if (named != null) {
      writeAll(
          namesKind,
          named.entrySet(),
          (out, name) -> out.bytes(name.getKey().array()).stamp(name.getValue()));
    }
  }

  private void writeCommand(int kind, byte[][] words) {
    Writer out = begin(kind);
    Arrays.stream(words).forEach(out::bytes);
    rows.accept(out.toArray());
  }

  private <T> void writeAll(int kind, Iterable<T> items, BiConsumer<Writer, T> encoder) {
    for (var rest = items.iterator(); rest.hasNext(); ) {
      Writer out = begin(kind);
      do {
        encoder.accept(out, rest.next());
      } while (rest.hasNext() && out.sizeBytes() < partBytes);
      rows.accept(out.toArray());
    }
  }

  private Writer begin(int kind) {
    return new Writer(JournalRows.PART).integer(kind).integer(journal.database).bytes(journal.key);
  }

  static Part read(byte[] row, ModuleTypes types) {
    ByteBuffer in = JournalRows.content(row);
    int kind = in.getInt();
    int database = in.getInt();
    byte[] key = JournalRows.bytes(in);
    return new Part(
        database,
        Bytes.wrap(key),
        switch (kind) {
          case BASE_VALUE, ANCHOR_VALUE -> {
            Value piece = JournalRows.decode(JournalRows.bytes(in), types);
            yield journal -> baseOf(journal, kind).addPiece(piece);
          }
          case BASE_COMMAND, ANCHOR_COMMAND -> {
            List<byte[]> words = new ArrayList<>();
            do {
              words.add(JournalRows.bytes(in));
            } while (in.hasRemaining());
            Args command = Args.of(words.toArray(byte[][]::new));
            yield journal ->
                baseOf(journal, kind)
                    .extend(begun -> DividedValues.extend(key, begun, command, types));
          }
          case BASE_NAMES, ANCHOR_NAMES -> {
            Map<Bytes, Stamp> names = new HashMap<>();
            while (in.hasRemaining()) {
              names.put(Bytes.wrap(JournalRows.bytes(in)), JournalRows.stamp(in));
            }
            yield journal -> baseOf(journal, kind).addNames(names);
          }
          case OPERATIONS -> {
            List<Operation> operations = new ArrayList<>();
            while (in.hasRemaining()) {
              operations.add(Operation.decode(database, key, JournalRows.bytes(in)));
            }
            yield journal -> operations.forEach(journal::append);
          }
          default -> throw new IllegalArgumentException("a part of the unknown kind " + kind);
        });
  }

  private static Base baseOf(Journal journal, int kind) {
    Base base = kind < ANCHOR_VALUE || kind == BASE_COMMAND ? journal.base : anchorOf(journal);
    if (base == null) {
      throw new IllegalArgumentException("a part of a base that the journal lacks");
    }
    return base;
  }
}
