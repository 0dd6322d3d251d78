package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.EventClass.STRING;
import static io.engramdb.node.command.KeyEvents.events;
import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.OW;
import static io.engramdb.node.command.KeyFlag.RO;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static io.engramdb.node.command.KeyFlag.VARIABLE_FLAGS;
import static io.engramdb.node.command.RegionRule.sent;
import static io.engramdb.node.command.Replication.EFFECTS;
import static io.engramdb.node.command.Replication.VERBATIM;
import static io.engramdb.node.command.Traits.READS;
import static io.engramdb.node.command.Traits.STORES;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.Crossing;
import io.engramdb.node.command.Crossing.Need;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents.Shape;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.KeyUse;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.BitOps;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.StringBits;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.ValueLimits;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Strings as bits: SETBIT, BITCOUNT, BITOP and relatives; BITFIELD is in {@link BitField}.
 *
 * <p>Upstream behaviour: Redis {@code bitops.c}, tests {@code unit/bitops}. Bit 0 is the highest of
 * the first byte.
 */
final class BitCommands implements CommandFamily {

  private static final CommandError NOT_A_BIT =
      CommandError.err("bit is not an integer or out of range");
  private static final CommandError NOT_AN_OFFSET =
      CommandError.err("bit offset is not an integer or out of range");
  private static final CommandError NEITHER_BIT =
      CommandError.err("The bit argument must be 1 or 0.");
  private static final CommandError NOT_OF_SEVERAL =
      CommandError.err("BITOP NOT must be called with a single source key.");

  private static final Set<BitOps.Operation> KNOWN_TO_ALL =
      EnumSet.of(
          BitOps.Operation.AND, BitOps.Operation.OR, BitOps.Operation.XOR, BitOps.Operation.NOT);
  private static final StringValue NOTHING = StringValue.zeros(0);

  private final ValueLimits limits;

  BitCommands(ValueLimits limits) {
    this.limits = limits;
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.BITMAP, FeatureVersion.INITIAL);
    List<KeySpec> read = List.of(KeySpec.key(1).with(RO, ACCESS));
    table.read("getbit", "2.2.0", 3, read, this::getBit).flags(FAST).add(READS);
    table.read("bitcount", "2.6.0", -2, read, BitCommands::bitCount).add(READS);
    table.read("bitpos", "2.8.7", -3, read, BitCommands::bitPos).add(READS);
    BitField fields = new BitField(this);
    table.read("bitfield_ro", "6.0.0", -2, read, fields::bitFieldReadOnly).flags(FAST).add(READS);

    List<KeySpec> update = List.of(KeySpec.key(1).with(RW, ACCESS, UPDATE));
    table
        .write("setbit", "2.2.0", 4, update, VERBATIM, this::setBit)
        .flags(DENYOOM)
        .add(STORES, events(STRING, "setbit"), sent(Update.SETS_BIT));
    List<KeySpec> variable = List.of(KeySpec.key(1).with(RW, ACCESS, UPDATE, VARIABLE_FLAGS));
    table
        .write("bitfield", "3.2.0", -2, variable, VERBATIM, fields::bitField)
        .flags(DENYOOM)
        .add(
            STORES,
            events(STRING, "setbit"),
            KeyUse.BITFIELD,
            sent(Update.SETS_BITFIELDS).when(BitCommands::writesBits));
    List<KeySpec> combined =
        List.of(KeySpec.key(2).with(OW, UPDATE), KeySpec.keys(3, -1, 1).with(RO, ACCESS));
    table
        .write("bitop", "2.6.0", -4, combined, EFFECTS, BitCommands::bitOp)
        .flags(DENYOOM)
        .add(STORES, events(Shape.STORE, STRING, "set"), Crossing.GATHER.needing(Need.BITS));
  }

  private static boolean writesBits(Args request) {
    for (int word = 2; word < request.count(); word++) {
      if (request.is(word, "SET") || request.is(word, "INCRBY")) {
        return true;
      }
    }
    return false;
  }

  private static @Nullable StringValue read(ExecutionContext cx, Args args) {
    return Typed.string(Typed.read(cx, args, 1));
  }

  /** A bit's offset; of fields as many times their width if it begins with a number sign. */
  long offset(ExecutionContext cx, Args args, int word, int fieldBits) {
    byte[] array = args.array();
    int at = args.offset(word);
    int length = args.length(word);
    boolean fields = fieldBits > 0 && length > 0 && array[at] == '#';
    int digitsAt = fields ? at + 1 : at;
    int digits = fields ? length - 1 : length;
    if (!Numbers.isLong(array, digitsAt, digits)) {
      throw NOT_AN_OFFSET;
    }
    long offset = Numbers.parseLong(array, digitsAt, digits);
    if (fields) {
      offset = offset > Long.MAX_VALUE / fieldBits ? Long.MAX_VALUE : offset * fieldBits;
    }
    long maxBytes = cx.replaying() ? StringValue.MAX_BYTES : limits.stringBytes;
    if (offset < 0 || offset >> 3 >= Math.min(maxBytes, StringValue.MAX_BYTES - Long.BYTES)) {
      throw NOT_AN_OFFSET;
    }
    return offset;
  }

  /**
   * The string to change, at least that long, announced as edited; made if there is none.
   *
   * @param copiedBytes see {@link #copiedByWrite}
   */
  static StringValue edit(
      ExecutionContext cx, Args args, @Nullable Entry entry, int length, long copiedBytes) {
    Allocations.checkStringLength(cx, length);
    StringValue string = Typed.string(entry);
    Allocations.string(cx, string, length, copiedBytes);
    if (entry == null || string == null) {
      string = StringValue.zeros(length, cx.keyspaces().chunkPool());
      cx.db().add(args.array(), args.offset(1), args.length(1), string);
      return string;
    }
    cx.db().edit(entry, string);
    string.growTo(length, cx.keyspaces().chunkPool());
    return string;
  }

  /** What writing a field of bits would copy, because a snapshot reads it. */
  static long copiedByWrite(ExecutionContext cx, @Nullable Entry entry, long offset, int bits) {
    return entry == null ? 0 : cx.db().copiedByWrite(entry, offset >> 3, (offset + bits + 7) >> 3);
  }

  /** {@code SETBIT key offset 0|1} / the old bit / effects: verbatim if it changes / O(1). */
  private void setBit(ExecutionContext cx, Args args, ReplyWriter reply) {
    long offset = offset(cx, args, 2, 0);
    long bit = args.longAt(3, NOT_A_BIT);
    if (bit != 0 && bit != 1) {
      throw NOT_A_BIT;
    }
    Entry entry = Typed.find(cx, args, 1);
    int at = (int) (offset >> 3);
    int old = bitAt(entry, offset);
    reply.integer(old);
    if (at >= Typed.stringLength(entry) || old != bit) {
      StringValue string = edit(cx, args, entry, at + 1, copiedByWrite(cx, entry, offset, 1));
      StringBits.put(string, offset, 1, bit);
    }
  }

  private static int bitAt(@Nullable Entry entry, long offset) {
    int at = (int) (offset >> 3);
    if (entry == null || at >= Typed.stringLength(entry)) {
      return 0;
    }
    ByteRange piece = Typed.stringPiece(entry, at);
    return piece.array()[piece.offset()] >> 7 - (int) (offset & 7) & 1;
  }

  /** {@code GETBIT key offset} / 0 or 1 / no effects / O(1). */
  private void getBit(ExecutionContext cx, Args args, ReplyWriter reply) {
    long offset = offset(cx, args, 2, 0);
    reply.integer(bitAt(Typed.read(cx, args, 1), offset));
  }

  private static boolean isBits(Args args, int word) {
    if (args.is(word, "BIT")) {
      return true;
    }
    if (args.is(word, "BYTE")) {
      return false;
    }
    throw CommandError.SYNTAX;
  }

  /** {@code BITCOUNT key [start [end [BYTE|BIT]]]} / integer / no effects / O(bytes). */
  private static void bitCount(ExecutionContext cx, Args args, ReplyWriter reply) {
    StringValue string = read(cx, args);
    if (string == null) {
      // Redis looks no further, either, whatever else was said.
      reply.integer(0);
      return;
    }
    int words = args.count();
    if (words > 5) {
      throw CommandError.SYNTAX;
    }
    long start = words > 2 ? args.longAt(2) : 0;
    long end = words > 3 ? args.longAt(3) : -1;
    if (start < 0 && end < 0 && start > end) {
      reply.integer(0);
      return;
    }
    boolean bits = words == 5 && isBits(args, 4);
    long total = bits ? (long) string.length() << 3 : string.length();
    long from = Math.max(0, start < 0 ? start + total : start);
    long to = Math.min(Math.max(0, end < 0 ? end + total : end), total - 1);
    if (from > to) {
      reply.integer(0);
      return;
    }
    long firstBit = bits ? from : from << 3;
    long lastBit = bits ? to : (to << 3) + 7;
    reply.integer(StringBits.count(string, firstBit, lastBit));
  }

  /**
   * {@code BITPOS key 0|1 [start [end [BYTE|BIT]]]} / place of the first such bit, -1 if there is
   * none / no effects / O(bytes).
   */
  private static void bitPos(ExecutionContext cx, Args args, ReplyWriter reply) {
    long bit = args.longAt(2);
    if (bit != 0 && bit != 1) {
      throw NEITHER_BIT;
    }
    StringValue string = read(cx, args);
    if (string == null) {
      reply.integer(bit == 1 ? -1 : 0);
      return;
    }
    int words = args.count();
    if (words > 6) {
      throw CommandError.SYNTAX;
    }
    long start = words > 3 ? args.longAt(3) : 0;
    boolean bits = words == 6 && isBits(args, 5);
    boolean ends = words > 4;
    long end = ends ? args.longAt(4) : -1;
    long total = bits ? (long) string.length() << 3 : string.length();
    long from = Math.max(0, start < 0 ? start + total : start);
    long to = Math.min(Math.max(0, end < 0 ? end + total : end), total - 1);
    if (from > to) {
      reply.integer(-1);
      return;
    }
    long firstBit = bits ? from : from << 3;
    long lastBit = bits ? to : (to << 3) + 7;
    long found = StringBits.find(string, bit == 1, firstBit, lastBit);
    // Behind a string without an explicit end there are zeros.
    reply.integer(found < 0 && bit == 0 && !ends ? (long) string.length() << 3 : found);
  }

  /**
   * {@code BITOP AND|OR|XOR|NOT|DIFF|DIFF1|ANDOR|ONE destination key ...} / length of the result /
   * effects: verbatim, or the result where servers older than Redis 8.2 lack the operation /
   * O(bytes).
   */
  private static void bitOp(ExecutionContext cx, Args args, ReplyWriter reply) {
    BitOps.Operation operation = operation(args);
    List<StringValue> sources = new ArrayList<>(args.count() - 3);
    int length = 0;
    for (int i = 3; i < args.count(); i++) {
      Entry entry = Typed.read(cx, args, i);
      StringValue source = Typed.string(entry);
      if (entry != null && entry.isShortString()) {
        // A short string is copied out of the arena.
        Allocations.element(cx.memory(), entry.stringLength());
      }
      sources.add(source == null ? NOTHING : source);
      length = source == null ? length : Math.max(length, source.length());
    }
    reply.integer(length);
    if (length == 0) {
      Entry present = Typed.find(cx, args, 2);
      if (present != null) {
        cx.db().remove(present);
        recordOperation(cx, args, operation, null);
      }
      return;
    }
    if (!KNOWN_TO_ALL.contains(operation)) {
      // These are logged as their result.
      cx.memory().reserve(ChunkedBytes.heapBytesOf(length));
    }
    cx.memory().grow(ChunkedBytes.heapBytesOf(length));
    StringValue result = StringBits.combine(operation, length, sources, cx.keyspaces().chunkPool());
    cx.db().put(args.array(), args.offset(2), args.length(2), result);
    recordOperation(cx, args, operation, result);
  }

  private static void recordOperation(
      ExecutionContext cx, Args args, BitOps.Operation operation, @Nullable StringValue result) {
    if (KNOWN_TO_ALL.contains(operation)) {
      cx.effects().request(cx.db().index(), args);
    } else if (result == null) {
      EffectWords.delete(cx, args, 2);
    } else {
      cx.effects().begin(cx.db().index(), EffectWords.SET, 2);
      cx.effects().argument(args, 2);
      if (result.chunks() instanceof ChunkedBytes chunks) {
        try (ChunkedBytes.Pin pin = chunks.pin()) {
          cx.effects().argument(pin);
        }
      } else {
        cx.effects().argument(result.array(), 0, result.length());
      }
    }
  }

  private static BitOps.Operation operation(Args args) {
    for (BitOps.Operation operation : BitOps.Operation.values()) {
      if (args.is(1, operation.name())) {
        checkSources(operation, args.count() - 3);
        return operation;
      }
    }
    throw CommandError.SYNTAX;
  }

  private static void checkSources(BitOps.Operation operation, int count) {
    switch (operation) {
      case NOT -> {
        if (count != 1) {
          throw NOT_OF_SEVERAL;
        }
      }
      case DIFF, DIFF1, ANDOR -> {
        if (count < 2) {
          throw CommandError.err(
              "BITOP " + operation + " must be called with at least two source keys.");
        }
      }
      default -> {
        // Any number will do.
      }
    }
  }
}
