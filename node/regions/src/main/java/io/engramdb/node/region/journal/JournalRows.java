package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of journals and marks, in snapshots and slot exports. Big-endian.
 *
 * <pre>
 * RESET    1, slots
 * MARKS    2, the latest stamp, int count, then for each: slots, stamp
 * JOURNAL  3, int flags, int database, key, floor, newest, [base], int count, operation bodies
 *          [spill], [the newest copied stamp]
 * PART     4, see {@link JournalParts}
 * VERSIONS 5, then for each peer: int region, int feature version
 * spill    folded, spilled, anchored, long time, int 1 and the anchor as a base, or int 0
 * base     long deadline, DUMP payload or nothing,
 *          [type name, int count, then for each named member: member, stamp]
 * stamp    long milliseconds, int counter, int region
 * </pre>
 *
 * <p>Slots are text. Every byte string follows its length as an int.
 */
final class JournalRows {
  static final byte RESET = 1;
  static final byte MARKS = 2;
  static final byte JOURNAL = 3;
  static final byte PART = 4;
  static final byte VERSIONS = 5;

  private static final int HAS_BASE = 1;
  private static final int IS_PARTIAL = 2;
  private static final int HAS_SPILL = 4;
  private static final int IS_COPIED = 8;
  private static final int WAS_EVICTED = 16;
  private static final int KNOWN_FLAGS =
      HAS_BASE | IS_PARTIAL | HAS_SPILL | IS_COPIED | WAS_EVICTED;

  private static final int STAMP_BYTES = Long.BYTES + 2 * Integer.BYTES;
  private static final int KEY_AT = 1 + 2 * Integer.BYTES;
  private static final byte[] NOTHING = {};

  /** The content of a MARKS row. */
  record SavedMarks(Stamp latest, List<Marks.Run> runs) {}

  private JournalRows() {}

  static byte[] ofReset(SlotSet slots) {
    return new Writer(RESET).bytes(encode(slots)).toArray();
  }

  static SlotSet readReset(byte[] row) {
    return slotsOf(bytes(content(row)));
  }

  /** Keeps only the marks of these slots. */
  static byte[] ofMarks(SavedMarks marks, SlotSet slots) {
    List<Marks.Run> kept =
        marks.runs().stream()
            .map(run -> new Marks.Run(run.slots().common(slots), run.mark()))
            .filter(run -> !run.slots().isEmpty())
            .toList();
    Writer out = new Writer(MARKS).stamp(marks.latest()).integer(kept.size());
    kept.forEach(run -> out.bytes(encode(run.slots())).stamp(run.mark()));
    return out.toArray();
  }

  static SavedMarks readMarks(byte[] row) {
    ByteBuffer in = content(row);
    Stamp latest = stamp(in);
    List<Marks.Run> runs = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      runs.add(new Marks.Run(slotsOf(bytes(in)), stamp(in)));
    }
    return new SavedMarks(latest, runs);
  }

  static byte[] ofVersions(Map<Integer, Integer> versions) {
    Writer out = new Writer(VERSIONS);
    new TreeMap<>(versions).forEach((region, version) -> out.integer(region).integer(version));
    return out.toArray();
  }

  static Map<Integer, Integer> readVersions(byte[] row) {
    Map<Integer, Integer> versions = new TreeMap<>();
    for (ByteBuffer in = content(row); in.hasRemaining(); ) {
      versions.put(in.getInt(), in.getInt());
    }
    return versions;
  }

  static byte[] ofJournal(Journal journal) {
    Base base = journal.base;
    int flags = base == null ? 0 : HAS_BASE | (base.isPartial() ? IS_PARTIAL : 0);
    flags |= journal.spill == null ? 0 : HAS_SPILL;
    flags |= journal.copiedThrough.equals(Stamp.ZERO) ? 0 : IS_COPIED;
    flags |= journal.wasEvicted ? WAS_EVICTED : 0;
    Writer out = new Writer(JOURNAL).integer(flags).integer(journal.database).bytes(journal.key);
    out.stamp(journal.floor).stamp(journal.newest);
    if (base != null) {
      writeBase(base, out);
    }
    out.integer(journal.operationCount());
    journal.operations().forEach(operation -> out.bytes(operation.body()));
    if (journal.spill != null) {
      writeSpill(journal.spill, out);
    }
    if ((flags & IS_COPIED) != 0) {
      out.stamp(journal.copiedThrough);
    }
    return out.toArray();
  }

  private static void writeSpill(Spill spill, Writer out) {
    out.stamp(spill.folded).stamp(spill.spilled).stamp(spill.anchored).number(spill.sinceMs);
    out.integer(spill.anchor == null ? 0 : 1);
    if (spill.anchor != null) {
      writeBase(spill.anchor, out);
    }
  }

  private static void writeBase(Base base, Writer out) {
    Value value = base.value();
    Map<Bytes, Stamp> named = base.named();

    out.number(base.expireAtMs());
    out.bytes(value == null || base.isEmpty() ? NOTHING : ValueDump.encode(value));
    if (value != null && named != null) {
      out.bytes(value.type().name().getBytes(US_ASCII)).integer(named.size());
      named.forEach((member, newest) -> out.bytes(member.array()).stamp(newest));
    }
  }

  static Journal readJournal(byte[] row, ModuleTypes types) {
    ByteBuffer in = content(row);
    int flags = in.getInt();
    if ((flags & ~KNOWN_FLAGS) != 0) {
      throw new IllegalArgumentException("a journal with the unknown flags " + flags);
    }
    int database = in.getInt();
    byte[] key = bytes(in);
    Journal journal = new Journal(database, key, ByteHash.of(key, 0, key.length));
    journal.floor = stamp(in);
    journal.wasEvicted = (flags & WAS_EVICTED) != 0;
    journal.newest = stamp(in);
    if ((flags & HAS_BASE) != 0) {
      journal.base = readBase(in, (flags & IS_PARTIAL) != 0, types);
    }
    for (int left = in.getInt(); left > 0; left--) {
      journal.append(Operation.decode(database, key, bytes(in)));
    }
    if ((flags & HAS_SPILL) != 0) {
      journal.spill = readSpill(in, (flags & IS_PARTIAL) != 0, types);
    }
    journal.copiedThrough = (flags & IS_COPIED) == 0 ? Stamp.ZERO : stamp(in);
    return journal;
  }

  private static Spill readSpill(ByteBuffer in, boolean partial, ModuleTypes types) {
    Spill spill = new Spill();
    spill.folded = stamp(in);
    spill.spilled = stamp(in);
    spill.anchored = stamp(in);
    spill.sinceMs = in.getLong();
    spill.anchor = in.getInt() == 0 ? null : readBase(in, partial, types);
    return spill;
  }

  private static Base readBase(ByteBuffer in, boolean partial, ModuleTypes types) {
    long expireAtMs = in.getLong();
    byte[] payload = bytes(in);
    Value value = payload.length == 0 ? null : decode(payload, types);
    if (!partial) {
      return new Base(value, expireAtMs);
    }
    ValueType type = ValueType.valueOf(new String(bytes(in), US_ASCII));
    Map<Bytes, Stamp> named = new HashMap<>();
    for (int left = in.getInt(); left > 0; left--) {
      named.put(Bytes.wrap(bytes(in)), stamp(in));
    }
    return Base.partial(value == null ? Members.newCollection(type) : value, expireAtMs, named);
  }

  static Value decode(byte[] payload, ModuleTypes types) {
    ValueLimits limits = new ValueLimits();
    limits.stringBytes = Long.MAX_VALUE;
    try {
      return ValueDump.decode(payload, limits, types);
    } catch (ValueDump.WrongFooter | ValueDump.WrongValue e) {
      throw new IllegalArgumentException("the base of a journal cannot be read", e);
    }
  }

  /** Returns the parts of foreign rows that concern these slots, once all have proved readable. */
  static List<byte[]> select(List<byte[]> rows, SlotSet slots, Keyspaces target) {
    List<byte[]> selected = new ArrayList<>();
    try {
      for (byte[] row : rows) {
        byte[] part = restrict(row, slots);
        if (part != null && part[0] == PART) {
          var _ = JournalParts.read(part, target.modules().types());
        }
        // Another region's peers are not this one's.
        if (part != null && part[0] != VERSIONS) {
          selected.add(part[0] == JOURNAL ? adopt(part, target) : part);
        }
      }
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("a damaged journal row", e);
    }
    return selected;
  }

  /** Checks another region's journal. Its operations are not in this region's log. */
  private static byte[] adopt(byte[] row, Keyspaces target) {
    Journal journal = readJournal(row, target.modules().types());
    if (!target.provides(journal.database)) {
      throw new IllegalArgumentException("a journal in a database that does not exist");
    } else if (journal.hasGap()) {
      throw new IllegalArgumentException("the source has yet to merge a returned region's writes");
    } else if (journal.spill != null) {
      journal.spill.sinceMs = Spill.NOT_IN_LOG;
    }
    journal.copiedThrough = journal.newest;
    return ofJournal(journal);
  }

  /** Returns the part of a row that concerns these slots, or null. */
  static byte @Nullable [] restrict(byte[] row, SlotSet slots) {
    return switch (row[0]) {
      case RESET -> ofReset(readReset(row).common(slots));
      case MARKS -> ofMarks(readMarks(row), slots);
      case VERSIONS -> row;
      case JOURNAL, PART -> {
        byte[] key = bytes(ByteBuffer.wrap(row).position(KEY_AT));
        yield slots.contains(SlotHash.slotOf(key, 0, key.length)) ? row : null;
      }
      default -> throw unknownKind(row);
    };
  }

  static IllegalArgumentException unknownKind(byte[] row) {
    return new IllegalArgumentException("a journal row of the unknown kind " + row[0]);
  }

  static byte[] encode(SlotSet slots) {
    return slots.toString().getBytes(US_ASCII);
  }

  static SlotSet slotsOf(byte[] text) {
    return text.length == 0 ? SlotSet.NONE : SlotSet.parse(new String(text, US_ASCII));
  }

  static byte[] encode(Stamp stamp) {
    return ByteBuffer.allocate(STAMP_BYTES)
        .putLong(stamp.logTime())
        .putInt(stamp.counter())
        .putInt(stamp.region())
        .array();
  }

  static Stamp stamp(ByteBuffer in) {
    return new Stamp(in.getLong(), in.getInt(), in.getInt());
  }

  static ByteBuffer content(byte[] row) {
    return ByteBuffer.wrap(row).position(1);
  }

  static byte[] bytes(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("a damaged journal row");
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  static final class Writer {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    Writer(byte kind) {
      out.write(kind);
    }

    Writer integer(int value) {
      out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
      return this;
    }

    Writer number(long value) {
      out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
      return this;
    }

    Writer bytes(byte[] bytes) {
      integer(bytes.length);
      out.writeBytes(bytes);
      return this;
    }

    Writer stamp(Stamp stamp) {
      out.writeBytes(encode(stamp));
      return this;
    }

    int sizeBytes() {
      return out.size();
    }

    byte[] toArray() {
      return out.toByteArray();
    }
  }
}
