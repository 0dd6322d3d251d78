package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.CommandFlag.MAY_REPLICATE;
import static io.engramdb.node.command.EventClass.STRING;
import static io.engramdb.node.command.KeyEvents.events;
import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.INSERT;
import static io.engramdb.node.command.KeyFlag.RO;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.RegionRule.reported;
import static io.engramdb.node.command.RegionRule.sent;
import static io.engramdb.node.command.Replication.EFFECTS;
import static io.engramdb.node.command.Traits.ON_ANCHOR;
import static io.engramdb.node.command.Traits.READS;
import static io.engramdb.node.command.Traits.STORES;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.MemoryCost;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.command.Replaces;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Restriction;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.HyperLogLog;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.ValueLimits;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * PFADD, PFCOUNT, PFMERGE, PFDEBUG, PFSELFTEST. Upstream behaviour: Redis 7.2 {@code
 * hyperloglog.c}, tests {@code unit/hyperloglog}.
 *
 * <p>When a sparse one becomes dense depends on the configuration, so a replay never decides it by
 * size: the effect says it. One whose registers can't be read is refused as a whole before anything
 * changes; upstream goes on until it meets the damage.
 */
public final class HyperLogLogCommands implements CommandFamily {

  private static final CommandError NOT_ONE =
      new CommandError("WRONGTYPE", "Key is not a valid HyperLogLog string value.");
  private static final CommandError DAMAGED =
      new CommandError("INVALIDOBJ", "Corrupted HLL object detected");
  private static final CommandError NO_KEY = CommandError.err("The specified key does not exist");
  private static final CommandError NOT_SPARSE = CommandError.err("HLL encoding is not sparse");

  private static final byte[] PFDEBUG = "pfdebug".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] TODENSE = "TODENSE".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] PFMERGE = "pfmerge".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] PFCOUNT = "pfcount".getBytes(StandardCharsets.US_ASCII);

  /** Regions ignore hll-sparse-max-bytes, because all of them must hold the same string. */
  private static final long REGION_SPARSE_BYTES = 3000;

  /** Elements of the self-test: it must not stand in everybody's way. */
  private static final int TESTED_ELEMENTS = 100_000;

  /** Six times the standard error of 16,384 registers. */
  private static final double TOLERATED_ERROR = 6 * 1.04 / 128;

  private final ValueLimits limits;

  HyperLogLogCommands(ValueLimits limits) {
    this.limits = limits;
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.HYPERLOGLOG, FeatureVersion.INITIAL);
    List<KeySpec> added = List.of(KeySpec.key(1).with(RW, INSERT));
    table
        .write("pfadd", "2.8.9", -2, added, EFFECTS, this::pfAdd)
        .flags(DENYOOM, FAST)
        .add(STORES, MemoryCost.PACKED, events(STRING, "pfadd"), sent(Update.ADDS_TO_SKETCH));
    List<KeySpec> counted = List.of(KeySpec.keys(1, -1, 1).with(RW, ACCESS));
    table
        .read("pfcount", "2.8.9", -2, counted, HyperLogLogCommands::pfCount)
        .flags(MAY_REPLICATE)
        .add(READS);
    List<KeySpec> merged =
        List.of(KeySpec.key(1).with(RW, ACCESS, INSERT), KeySpec.keys(2, -1, 1).with(RO, ACCESS));
    table
        .write("pfmerge", "2.8.9", -2, merged, EFFECTS, this::pfMerge)
        .flags(DENYOOM)
        .add(STORES, events(STRING, "pfadd"), reported(Update.ADJUSTS));
    List<KeySpec> shown = List.of(KeySpec.key(2).with(RW, ACCESS));
    table
        .write("pfdebug", "2.8.9", 3, shown, EFFECTS, HyperLogLogCommands::pfDebug)
        .flags(DENYOOM, ADMIN)
        .add(
            STORES,
            KeyEvents.NONE,
            Restriction.NONE,
            Replaces.BY_ENCODING,
            reported(Update.ADJUSTS));
    table
        .other("pfselftest", "2.8.9", 1, HyperLogLogCommands::pfSelfTest)
        .flags(ADMIN)
        .add(ON_ANCHOR, Restriction.NONE);
  }

  private static @Nullable StringValue valueOf(ExecutionContext cx, @Nullable Entry entry) {
    StringValue string = uncheckedValueOf(cx, entry);
    if (string != null) {
      checkWhole(string);
    }
    return string;
  }

  private static void checkWhole(StringValue string) {
    if (!HyperLogLog.isWhole(string)) {
      throw DAMAGED;
    }
  }

  /** The value, which may be damaged. */
  private static @Nullable StringValue uncheckedValueOf(
      ExecutionContext cx, @Nullable Entry entry) {
    StringValue string = Typed.string(entry);
    return string == null ? null : flatValueOf(cx, string);
  }

  /** Only a very long sparse value has chunks. An edit stores the flat copy in its place. */
  private static StringValue flatValueOf(ExecutionContext cx, StringValue string) {
    if (!HyperLogLog.isOne(string)) {
      throw NOT_ONE;
    }
    return Allocations.flat(cx.memory(), string);
  }

  /** A value that was loaded or restored is in the arena, and {@link #valueOf} would copy it. */
  private static @Nullable ByteRange denseInArena(@Nullable Entry entry) {
    ByteRange stored = entry != null && entry.isShortString() ? entry.stringRange() : null;
    return stored != null && HyperLogLog.isDense(stored) ? stored : null;
  }

  private static boolean raisesAny(ByteRange dense, Args args) {
    for (int i = 2; i < args.count(); i++) {
      long hash = HyperLogLog.hash(args.array(), args.offset(i), args.length(i));
      if (HyperLogLog.wouldRaise(dense, hash)) {
        return true;
      }
    }
    return false;
  }

  private long sparseBytes(ExecutionContext cx) {
    if (cx.runsOperation() || cx.operations() != null) {
      return REGION_SPARSE_BYTES;
    }
    return cx.replaying() ? Long.MAX_VALUE : limits.hyperLogLogSparseBytes;
  }

  private static StringValue create(ExecutionContext cx, Args args) {
    StringValue string = HyperLogLog.empty();
    cx.db().edit(cx.db().add(args.array(), args.offset(1), args.length(1), string), string);
    return string;
  }

  private static void record(ExecutionContext cx, Args args, StringValue string, boolean wasDense) {
    cx.effects().request(cx.client().database, args);
    if (!wasDense && HyperLogLog.isDense(string)) {
      cx.effects().record(cx.client().database, PFDEBUG, TODENSE, args.copy(1));
    }
  }

  /**
   * {@code PFADD key [element ...]} / 1 if something changed / effects: verbatim if changed, and
   * PFDEBUG TODENSE if it became dense / O(1) for each element.
   */
  private void pfAdd(ExecutionContext cx, Args args, ReplyWriter reply) {
    Entry entry = Typed.find(cx, args, 1);
    ByteRange stored = denseInArena(entry);
    if (stored != null && !raisesAny(stored, args)) {
      reply.integer(0);
      return;
    }
    StringValue string = valueOf(cx, entry);
    boolean wasDense = string != null && HyperLogLog.isDense(string);
    boolean changed = string == null;
    StringValue target = string == null ? create(cx, args) : string;
    for (int i = 2; i < args.count(); i++) {
      long hash = HyperLogLog.hash(args.array(), args.offset(i), args.length(i));
      int register = HyperLogLog.registerOf(hash);
      int value = HyperLogLog.valueOf(hash);
      if (HyperLogLog.get(target, register) < value) {
        if (!changed && entry != null) {
          cx.db().edit(entry, target);
          changed = true;
        }
        HyperLogLog.raise(target, register, value, sparseBytes(cx));
      }
    }
    if (changed) {
      HyperLogLog.invalidate(target);
      record(cx, args, target, wasDense);
    }
    reply.integer(changed ? 1 : 0);
  }

  /**
   * {@code PFCOUNT key [key ...]} / how many elements, of all keys together / effects: PFCOUNT of a
   * single key whose cached count was stale / O(1), O(registers) for each key if nothing is cached.
   */
  private static void pfCount(ExecutionContext cx, Args args, ReplyWriter reply) {
    if (args.count() > 2) {
      byte[] registers = new byte[HyperLogLog.REGISTERS];
      for (int i = 1; i < args.count(); i++) {
        StringValue string = valueOf(cx, Typed.read(cx, args, i));
        if (string != null) {
          HyperLogLog.mergeInto(registers, string);
        }
      }
      reply.integer(HyperLogLog.estimate(registers));
      return;
    }
    Entry entry = Typed.read(cx, args, 1);
    ByteRange stored = denseInArena(entry);
    if (stored != null && HyperLogLog.cached(stored) >= 0) {
      reply.integer(HyperLogLog.cached(stored));
      return;
    }
    // As in Redis, a count that is cached holds whatever the registers are.
    StringValue string = uncheckedValueOf(cx, entry);
    if (entry == null || string == null) {
      reply.integer(0);
      return;
    }
    long count = HyperLogLog.cached(string);
    if (count < 0) {
      checkWhole(string);
      count = HyperLogLog.estimate(string);
      // A replica is what the log says: its own counting must leave no trace.
      // Nor may a region's, or its string would differ from that of the others.
      if (cx.keyspaces().expiryMode() != ExpiryMode.REPLICA_READ && cx.operations() == null) {
        cx.db().edit(entry, string);
        HyperLogLog.cache(string, count);
        cx.effects().record(cx.client().database, PFCOUNT, args.copy(1));
      }
    }
    reply.integer(count);
  }

  /**
   * {@code PFMERGE destination [source ...]} / OK / effects: verbatim, and PFDEBUG TODENSE if it
   * became dense / O(registers) for each key.
   */
  private void pfMerge(ExecutionContext cx, Args args, ReplyWriter reply) {
    byte[] registers = new byte[HyperLogLog.REGISTERS];
    boolean dense = false;
    valueOf(cx, Typed.read(cx, args, 1));
    for (int i = 2; i < args.count(); i++) {
      StringValue source =
          cx.runsOperation() ? sentAt(cx, args, i) : valueOf(cx, Typed.read(cx, args, i));
      if (source != null) {
        dense |= HyperLogLog.isDense(source);
        HyperLogLog.mergeInto(registers, source);
      }
    }
    if (RegionReports.isExtended(cx)) {
      RegionReports.report(cx, PFMERGE, args.copy(1), List.of(unionOf(registers, dense)));
    }
    Entry entry = Typed.find(cx, args, 1);
    StringValue target = valueOf(cx, entry);
    boolean wasDense = target != null && HyperLogLog.isDense(target);
    if (target == null || entry == null) {
      target = create(cx, args);
    } else {
      cx.db().edit(entry, target);
    }
    if (dense) {
      HyperLogLog.toDense(target);
    }
    for (int i = 0; i < registers.length; i++) {
      // Reading a register of a sparse target scans it from its start.
      if (registers[i] > 0 && registers[i] > HyperLogLog.get(target, i)) {
        HyperLogLog.raise(target, i, registers[i], sparseBytes(cx));
      }
    }
    HyperLogLog.invalidate(target);
    if (cx.runsOperation()) {
      byte[][] words = {args.copy(1), target.toArray(), EffectWords.KEEPTTL};
      cx.effects().record(cx.client().database, EffectWords.SET, words);
    } else {
      record(cx, args, target, wasDense);
    }
    reply.ok();
  }

  /** A region's operation has the union of the sources in place of their keys. */
  private static StringValue sentAt(ExecutionContext cx, Args args, int word) {
    StringValue string =
        flatValueOf(cx, new StringValue(args.array(), args.offset(word), args.length(word)));
    checkWhole(string);
    return string;
  }

  private static byte[] unionOf(byte[] registers, boolean dense) {
    StringValue union = HyperLogLog.empty();
    if (dense) {
      HyperLogLog.toDense(union);
    }
    for (int i = 0; i < registers.length; i++) {
      if (registers[i] > 0) {
        HyperLogLog.raise(union, i, registers[i], Long.MAX_VALUE);
      }
    }
    return union.toArray();
  }

  /**
   * {@code PFDEBUG GETREG|DECODE|ENCODING|TODENSE key} / registers, runs as text, the encoding,
   * whether it was sparse / effects: PFDEBUG TODENSE if it became dense / O(registers).
   */
  private static void pfDebug(ExecutionContext cx, Args args, ReplyWriter reply) {
    Entry entry = Typed.find(cx, args, 2);
    if (entry == null) {
      throw NO_KEY;
    }
    StringValue string = uncheckedValueOf(cx, entry);
    if (string == null) {
      throw NO_KEY;
    }
    boolean dense = HyperLogLog.isDense(string);
    if (args.is(1, "GETREG")) {
      makeDense(cx, args, entry, string);
      reply.array(HyperLogLog.REGISTERS);
      for (int i = 0; i < HyperLogLog.REGISTERS; i++) {
        reply.integer(HyperLogLog.get(string, i));
      }
    } else if (args.is(1, "DECODE")) {
      if (dense) {
        throw NOT_SPARSE;
      }
      reply.bulk(HyperLogLog.describe(string));
    } else if (args.is(1, "ENCODING")) {
      reply.simple(dense ? "dense" : "sparse");
    } else if (args.is(1, "TODENSE")) {
      makeDense(cx, args, entry, string);
      reply.integer(dense ? 0 : 1);
    } else {
      throw CommandError.err("Unknown PFDEBUG subcommand '" + args.textToZero(1) + "'");
    }
  }

  private static void makeDense(ExecutionContext cx, Args args, Entry entry, StringValue string) {
    checkWhole(string);
    if (!HyperLogLog.isDense(string)) {
      cx.db().edit(entry, string);
      HyperLogLog.toDense(string);
      cx.effects().record(cx.client().database, PFDEBUG, TODENSE, args.copy(2));
    }
  }

  /** {@code PFSELFTEST} / OK, or an error that says what is wrong / no effects. */
  private static void pfSelfTest(ExecutionContext cx, Args args, ReplyWriter reply) {
    StringValue sparse = HyperLogLog.empty();
    StringValue dense = HyperLogLog.empty();
    HyperLogLog.toDense(dense);
    SplittableRandom random = new SplittableRandom(1);
    byte[] element = new byte[Long.BYTES];
    for (int i = 1; i <= TESTED_ELEMENTS; i++) {
      random.nextBytes(element);
      long hash = HyperLogLog.hash(element, 0, element.length);
      int register = HyperLogLog.registerOf(hash);
      int value = HyperLogLog.valueOf(hash);
      for (StringValue tested : List.of(sparse, dense)) {
        if (HyperLogLog.get(tested, register) < value) {
          HyperLogLog.raise(tested, register, value, 3000);
        }
        if (HyperLogLog.get(tested, register) < value) {
          throw CommandError.err("TESTFAILED Register " + register + " should be " + value);
        }
      }
    }
    long count = HyperLogLog.estimate(dense);
    if (count != HyperLogLog.estimate(sparse)) {
      throw CommandError.err("TESTFAILED dense/sparse disagree");
    }
    if (Math.abs(count - TESTED_ELEMENTS) > TESTED_ELEMENTS * TOLERATED_ERROR) {
      throw CommandError.err("TESTFAILED Too big error. card:" + count);
    }
    reply.ok();
  }
}
