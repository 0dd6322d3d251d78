package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The effects that change journals and marks. They have no row in the command table, so clients,
 * change readers and external replicas never see them. Any thread.
 */
public final class JournalEffects {
  /** The AUX field of a snapshot or export that holds one row of the journals' state. */
  public static final String AUX_FIELD = "engram-state-" + JournalState.NAME;

  enum Kind {
    /** {@code key body}: an operation, own or remote. */
    OP,
    /** {@code key}: makes the base whole, before the live value changes. */
    BASE,
    /** {@code key member ...}: adds members to the base, before the live value changes. */
    MEMBERS,
    /** {@code stamp key ...}: closes these journals, or folds them up to the stamp. */
    SETTLE,
    /** {@code stamp slots}: raises the mark of the stamp's region. */
    MARK,
    /** {@code key ms removed}: parks the live value, before it or some fields expire. */
    EXPIRE,
    /** {@code key stable stamp}: the operations up to the stamp leave memory. */
    SPILL,
    /** {@code key stable body ...}: folds the next operations of a gap into the base. */
    REFOLD,
    /** {@code row}: adds one of {@link JournalRows}. */
    ROW,
    /** {@code key stamp}: the PUT with this stamp follows, and stays in the journal. */
    HOLD;

    private final String effectName = "REGION." + name();
  }

  private static final List<Kind> KINDS = List.of(Kind.values());
  private static final List<byte[]> NAMES =
      KINDS.stream().map(kind -> kind.effectName.getBytes(US_ASCII)).toList();

  private JournalEffects() {}

  /** Whether the effect is an operation. A shard logs each one that it accepts exactly once. */
  public static boolean isOperation(Args effect) {
    return is(effect, Kind.OP);
  }

  /** Whether the effect says that a region's operations for some slots precede it. */
  public static boolean isMark(Args effect) {
    return is(effect, Kind.MARK);
  }

  public static Operation operation(Args effect, int database) {
    return Operation.decode(database, effect.copy(1), effect.copy(2));
  }

  /** The stamp of an operation or a mark. */
  public static Stamp stamp(Args effect) {
    return isOperation(effect)
        ? Operation.stampOf(effect.array(), effect.offset(2), effect.length(2))
        : JournalRows.stamp(ByteBuffer.wrap(effect.array(), effect.offset(1), effect.length(1)));
  }

  public static SlotSet markSlots(Args effect) {
    return JournalRows.slotsOf(effect.copy(2));
  }

  private static boolean is(Args effect, Kind kind) {
    return effect.equals(0, name(kind));
  }

  @SuppressWarnings("EnumOrdinal") // NAMES is built from the constants.
  static byte[] name(Kind kind) {
    return NAMES.get(kind.ordinal());
  }

  /** Returns null for the effects of others. */
  static @Nullable Kind kindOf(Args effect) {
    for (int i = 0; i < KINDS.size(); i++) {
      if (effect.equals(0, NAMES.get(i))) {
        return KINDS.get(i);
      }
    }
    return null;
  }

  /** Returns the part of an effect that concerns these slots, or null. */
  static @Nullable Args restrict(Kind kind, Args effect, SlotSet slots) {
    return switch (kind) {
      case OP, BASE, MEMBERS, EXPIRE, SPILL, REFOLD, HOLD ->
          slots.contains(SlotHash.slotOf(effect, 1)) ? effect : null;
      case MARK -> {
        SlotSet common = markSlots(effect).common(slots);
        yield common.isEmpty()
            ? null
            : Args.of(name(kind), effect.copy(1), JournalRows.encode(common));
      }
      case SETTLE -> {
        List<byte[]> words = new ArrayList<>(List.of(name(kind), effect.copy(1)));
        for (int word = 2; word < effect.count(); word++) {
          if (slots.contains(SlotHash.slotOf(effect, word))) {
            words.add(effect.copy(word));
          }
        }
        yield words.size() == 2 ? null : Args.of(words.toArray(byte[][]::new));
      }
      case ROW -> {
        byte[] row = JournalRows.restrict(effect.copy(1), slots);
        yield row == null ? null : Args.of(name(kind), row);
      }
    };
  }

  static void writeOperation(EffectRecorder out, Operation operation) {
    out.begin(operation.database(), name(Kind.OP), 2);
    out.argument(operation.key());
    out.argument(operation.body());
  }

  static void writeBase(EffectRecorder out, Journal journal, @Nullable List<byte[]> members) {
    Kind kind = members == null ? Kind.BASE : Kind.MEMBERS;
    out.begin(journal.database, name(kind), members == null ? 1 : 1 + members.size());
    out.argument(journal.key);
    if (members != null) {
      members.forEach(out::argument);
    }
  }

  /** The journals must be of one database. */
  static void writeSettle(EffectRecorder out, Stamp stable, List<Journal> journals) {
    out.begin(journals.getFirst().database, name(Kind.SETTLE), 1 + journals.size());
    out.argument(JournalRows.encode(stable));
    journals.forEach(journal -> out.argument(journal.key));
  }

  static void writeMark(EffectRecorder out, SlotSet slots, Stamp mark) {
    out.record(0, name(Kind.MARK), JournalRows.encode(mark), JournalRows.encode(slots));
  }

  static void writeExpiry(EffectRecorder out, Journal journal, long timeMs, boolean removed) {
    out.begin(journal.database, name(Kind.EXPIRE), 3);
    out.argument(journal.key);
    out.argument(timeMs);
    out.argument(removed ? 1 : 0);
  }

  static void writeHold(EffectRecorder out, Journal journal, Stamp stamp) {
    out.record(journal.database, name(Kind.HOLD), journal.key, JournalRows.encode(stamp));
  }

  static void writeRow(EffectRecorder out, byte[] row) {
    out.record(0, name(Kind.ROW), row);
  }
}
