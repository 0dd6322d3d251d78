package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.CommandFlag.MOVABLE_KEYS;
import static io.engramdb.node.command.EventClass.STRING;
import static io.engramdb.node.command.KeyEvents.events;
import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.DELETE;
import static io.engramdb.node.command.KeyFlag.INSERT;
import static io.engramdb.node.command.KeyFlag.OW;
import static io.engramdb.node.command.KeyFlag.RM;
import static io.engramdb.node.command.KeyFlag.RO;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static io.engramdb.node.command.KeyFlag.VARIABLE_FLAGS;
import static io.engramdb.node.command.RegionRule.reported;
import static io.engramdb.node.command.RegionRule.sent;
import static io.engramdb.node.command.Replication.EFFECTS;
import static io.engramdb.node.command.Replication.VERBATIM;
import static io.engramdb.node.command.ReplyMerge.FIRST;
import static io.engramdb.node.command.ReplyMerge.KEY_ORDER;
import static io.engramdb.node.command.Traits.CHANGES;
import static io.engramdb.node.command.Traits.READS;
import static io.engramdb.node.command.Traits.STORES;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ChunkedWord;
import io.engramdb.node.command.ColdReads;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeyEvents.Shape;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.KeyUse;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.command.Replaces;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.StringValues;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.engine.value.ValueType;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * String commands: GET, SET and relatives.
 *
 * <p>Values: {@link StringValue}. LCS is in {@link LongestCommonSubsequence}, INCREX in {@link
 * BoundedIncrement}. Upstream behaviour: Redis {@code t_string.c}, tests {@code unit/type/string},
 * {@code unit/type/incr}.
 *
 * <p>Differences from upstream: LCS of two long strings needs a thirty-second of the memory. A
 * digest of the wrong length in SET with GET is answered by an error alone, not also by the old
 * value. A condition of SET counts as no hit in the statistics.
 */
final class StringCommands implements CommandFamily {

  private static final CommandError TOO_LONG =
      CommandError.err("string exceeds maximum allowed size (proto-max-bulk-len)");
  private static final CommandError OFFSET_OUT_OF_RANGE =
      CommandError.err("offset is out of range");
  private static final CommandError OVERFLOW =
      CommandError.err("increment or decrement would overflow");
  private static final CommandError DECREMENT_OVERFLOW =
      CommandError.err("decrement would overflow");
  private static final CommandError NOT_FINITE =
      CommandError.err("increment would produce NaN or Infinity");

  private static final CommandError INVALID_KEY_COUNT = CommandError.err("invalid numkeys value");
  private static final CommandError TOO_FEW_PAIRS =
      CommandError.err("wrong number of key-value pairs");
  private static final CommandError NOT_A_CONDITION =
      CommandError.err("Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
  private static final CommandError CONDITION_ON_OTHER_TYPE =
      CommandError.err("Key should be of string type if conditions are specified");

  private final ValueLimits limits;

  StringCommands(ValueLimits limits) {
    this.limits = limits;
  }

  private static List<KeySpec> key(KeyFlag... flags) {
    return List.of(KeySpec.key(1).with(flags));
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.STRING, FeatureVersion.INITIAL);
    List<KeySpec> read = key(RO, ACCESS);
    List<KeySpec> readAll = List.of(KeySpec.keys(1, -1, 1).with(RO, ACCESS));
    table.read("get", "1.0.0", 2, read, StringCommands::get).flags(FAST).add(READS);
    table.read("getrange", "2.4.0", 4, read, StringCommands::getRange).add(READS);
    table.read("substr", "1.0.0", 4, read, StringCommands::getRange).add(READS);
    table.read("strlen", "2.2.0", 2, key(RO), StringCommands::strLen).flags(FAST).add(READS);
    table
        .read("digest", "8.4.0", 2, key(RO, ACCESS), StringCommands::digest)
        .flags(FAST)
        .add(READS);
    table
        .read("mget", "1.0.0", -2, readAll, StringCommands::mGet)
        .flags(FAST)
        .add(READS, Routing.bySlot(KEY_ORDER));
    List<KeySpec> pair = List.of(KeySpec.keys(1, 2, 1).with(RO, ACCESS));
    table.read("lcs", "7.0.0", -3, pair, LongestCommonSubsequence::lcs).add(READS);
    registerSets(table);
    registerUpdates(table);
    registerCounters(table);
  }

  private static void registerSets(CommandTable.Builder table) {
    List<KeySpec> variable = key(RW, ACCESS, UPDATE, VARIABLE_FLAGS);
    table
        .write("set", "1.0.0", -3, variable, EFFECTS, StringCommands::set)
        .flags(DENYOOM)
        .add(
            STORES,
            events(Shape.SET, STRING, "set"),
            KeyUse.SET,
            StringValues.at(2),
            new ColdReads(SetOptions::readsOldValue),
            Replaces.WITH_SET_OPTIONS,
            reported(Update.SETS_VALUE));
    List<KeySpec> over = key(OW, UPDATE);
    table
        .write("setnx", "1.0.0", 3, key(OW, INSERT), VERBATIM, StringCommands::setNx)
        .flags(DENYOOM, FAST)
        .add(STORES, events(STRING, "set"), Replaces.IF_ABSENT, StringValues.at(2));
    table
        .write("setex", "2.0.0", 4, over, EFFECTS, StringCommands::setEx)
        .flags(DENYOOM)
        .add(STORES, events(Shape.SET, STRING, "set"), StringValues.at(3));
    table
        .write("psetex", "2.6.0", 4, over, EFFECTS, StringCommands::pSetEx)
        .flags(DENYOOM)
        .add(STORES, events(Shape.SET, STRING, "set"), StringValues.at(3));
    List<KeySpec> pairs = List.of(KeySpec.keys(1, -1, 2).with(OW, UPDATE));
    List<KeySpec> newPairs = List.of(KeySpec.keys(1, -1, 2).with(OW, INSERT));
    table
        .write("mset", "1.0.1", -3, pairs, VERBATIM, StringCommands::mSet)
        .flags(DENYOOM)
        .add(
            STORES,
            Routing.bySlot(FIRST),
            events(Shape.PAIRS, STRING, "set"),
            new StringValues(2, 2));
    table
        .write("msetnx", "1.0.1", -3, newPairs, VERBATIM, StringCommands::mSetNx)
        .flags(DENYOOM)
        .add(
            STORES, events(Shape.PAIRS, STRING, "set"), Replaces.IF_ABSENT, new StringValues(2, 2));
    List<KeySpec> countedPairs = List.of(KeySpec.countedPairsAt(1).with(OW, UPDATE));
    table
        .write("msetex", "8.4.0", -4, countedPairs, EFFECTS, StringCommands::mSetEx)
        .flags(DENYOOM, MOVABLE_KEYS)
        .add(
            STORES,
            events(Shape.COUNTED_PAIRS, STRING, "set"),
            Replaces.PAIRS_WITH_SET_OPTIONS,
            new StringValues(3, 2));
  }

  private void registerUpdates(CommandTable.Builder table) {
    List<KeySpec> exchange = key(RW, ACCESS, UPDATE);
    table
        .write("getset", "1.0.0", 3, exchange, VERBATIM, StringCommands::getSet)
        .flags(DENYOOM, FAST)
        .add(STORES, events(Shape.SET, STRING, "set"), Replaces.IF_STRING, StringValues.at(2));
    table
        .write("getex", "6.2.0", -2, exchange, EFFECTS, StringCommands::getEx)
        .flags(FAST)
        .add(
            CHANGES,
            KeyEvents.EXPIRY,
            sent(Update.EXPIRES_BY_OPTION).when(request -> request.count() > 2));
    table
        .write("getdel", "6.2.0", 2, key(RW, ACCESS, DELETE), EFFECTS, StringCommands::getDel)
        .flags(FAST)
        .add(CHANGES, KeyEvents.REMOVAL, Replaces.DELETES_STRING, reported(Update.DELETES_VALUE));
    table
        .write(
            "delex", "8.4.0", -2, key(RW, DELETE, VARIABLE_FLAGS), EFFECTS, StringCommands::delEx)
        .flags(FAST)
        .add(
            CHANGES,
            KeyEvents.REMOVAL,
            KeyUse.DELEX,
            new ColdReads(args -> args.count() > 2),
            Replaces.DELETES_UNLESS_COMPARED,
            reported(Update.DELETES_VALUE));
    table
        .write("delifeq", "9.0.0", 3, key(RM, DELETE), EFFECTS, StringCommands::delIfEq)
        .flags(FAST)
        .add(CHANGES, KeyEvents.REMOVAL, Replaces.DELETES_STRING, reported(Update.DELETES_VALUE));
    table
        .write("append", "2.0.0", 3, key(RW, INSERT), VERBATIM, this::append)
        .flags(DENYOOM, FAST)
        .add(STORES, events(STRING, "append"), sent(Update.MERGES), StringValues.at(2));
    table
        .write("setrange", "2.2.0", 4, key(RW, UPDATE), VERBATIM, this::setRange)
        .flags(DENYOOM)
        .add(STORES, events(STRING, "setrange"), sent(Update.SETS_BYTES), StringValues.at(3));
  }

  private static void registerCounters(CommandTable.Builder table) {
    List<KeySpec> count = key(RW, ACCESS, UPDATE);
    table
        .write("incr", "1.0.0", 2, count, VERBATIM, StringCommands::incr)
        .flags(DENYOOM, FAST)
        .add(STORES, events(STRING, "incrby"), sent(Update.MERGES));
    table
        .write("decr", "1.0.0", 2, count, VERBATIM, StringCommands::decr)
        .flags(DENYOOM, FAST)
        .add(STORES, events(STRING, "incrby"), sent(Update.MERGES));
    table
        .write("incrby", "1.0.0", 3, count, VERBATIM, StringCommands::incrBy)
        .flags(DENYOOM, FAST)
        .add(STORES, events(STRING, "incrby"), sent(Update.MERGES));
    table
        .write("decrby", "1.0.0", 3, count, VERBATIM, StringCommands::decrBy)
        .flags(DENYOOM, FAST)
        .add(STORES, events(STRING, "incrby"), sent(Update.MERGES));
    table
        .write("incrbyfloat", "2.6.0", 3, count, EFFECTS, StringCommands::incrByFloat)
        .flags(DENYOOM, FAST)
        .add(STORES, events(STRING, "incrbyfloat"), sent(Update.MERGES));
    table
        .write("increx", "8.8.0", -2, count, EFFECTS, BoundedIncrement::incrEx)
        .flags(DENYOOM, FAST)
        .add(
            STORES,
            new KeyEvents(Shape.UPDATE, STRING, BoundedIncrement::event),
            sent(Update.ADJUSTS));
  }

  // --- reading

  /** {@code GET key} / bulk, null if absent / no effects / O(1). */
  private static void get(ExecutionContext cx, Args args, ReplyWriter reply) {
    replyWithString(Typed.readOne(cx, args), reply);
  }

  private static void replyWithString(@Nullable Entry entry, ReplyWriter reply) {
    if (entry != null && entry.isShortString()) {
      reply.bulk(entry.stringArray(), entry.stringOffset(), entry.stringLength());
    } else if (entry != null && entry.isCold() && entry.type() == ValueType.STRING) {
      if (!entry.readColdString(reply::bulk)) {
        replyWith((StringValue) entry.valueToRead(), reply);
      }
    } else {
      replyWith(Typed.string(entry), reply);
    }
  }

  private static void replyWith(@Nullable StringValue string, ReplyWriter reply) {
    if (string == null) {
      reply.nil();
    } else {
      replyWithRange(string, 0, string.length(), reply);
    }
  }

  private static void replyWithRange(StringValue string, int from, int length, ReplyWriter reply) {
    if (string.chunks() instanceof ChunkedBytes chunks) {
      reply.bulk(chunks, from, length);
    } else {
      reply.bulk(string.array(), from, length);
    }
  }

  /** {@code MGET key ...} / array of bulk or null (absent, other type) / no effects / O(keys). */
  private static void mGet(ExecutionContext cx, Args args, ReplyWriter reply) {
    reply.array(args.count() - 1);
    for (int i = 1; i < args.count(); i++) {
      Entry entry = Typed.read(cx, args, i);
      boolean isString = entry != null && entry.type() == ValueType.STRING;
      replyWithString(isString ? entry : null, reply);
    }
  }

  /** {@code STRLEN key} / integer, 0 if absent / no effects / O(1). */
  private static void strLen(ExecutionContext cx, Args args, ReplyWriter reply) {
    reply.integer(Typed.stringLength(Typed.read(cx, args, 1)));
  }

  /** {@code DIGEST key} / 16 hexadecimal digits, null if absent / no effects / O(bytes). */
  private static void digest(ExecutionContext cx, Args args, ReplyWriter reply) {
    StringValue string = Typed.string(Typed.read(cx, args, 1));
    if (string == null) {
      reply.nil();
    } else {
      reply.bulk(ValueCondition.digest(string));
    }
  }

  /**
   * {@code GETRANGE key start end}, {@code SUBSTR}: ends included, negative from the end / bulk /
   * no effects / O(bytes returned).
   */
  private static void getRange(ExecutionContext cx, Args args, ReplyWriter reply) {
    long start = args.longAt(2);
    long end = args.longAt(3);
    Entry entry = Typed.read(cx, args, 1);
    int length = Typed.stringLength(entry);
    if (entry == null || (start < 0 && end < 0 && start > end)) {
      reply.bulk(args.array(), 0, 0);
      return;
    }
    long first = Math.max(0, start < 0 ? length + start : start);
    long last = Math.min(length - 1, Math.max(0, end < 0 ? length + end : end));
    if (first > last || length == 0) {
      reply.bulk(args.array(), 0, 0);
    } else if (entry.stringObject() instanceof StringValue string) {
      replyWithRange(string, (int) first, (int) (last - first + 1), reply);
    } else {
      ByteRange rest = Typed.stringPiece(entry, (int) first);
      reply.bulk(rest.array(), rest.offset(), (int) (last - first + 1));
    }
  }

  // --- setting

  /** Sets the value of a key, present or not; the expiry stays as it is. */
  private static Entry store(
      ExecutionContext cx, @Nullable Entry entry, Args args, int keyWord, int valueWord) {
    if (entry == null) {
      StringValue value = valueOf(cx, args, valueWord);
      return cx.db().add(args.array(), args.offset(keyWord), args.length(keyWord), value);
    }
    if (entry.type() == ValueType.STRING && args.chunks(valueWord) == null) {
      cx.db().assign(entry, args.array(), args.offset(valueWord), args.length(valueWord));
    } else {
      cx.db().replace(entry, valueOf(cx, args, valueWord));
    }
    return entry;
  }

  private static StringValue valueOf(ExecutionContext cx, Args args, int word) {
    return args.chunks(word) instanceof ChunkedWord chunks
        ? StringValue.owning(chunks.pin().adopt())
        : new StringValue(
            args.array(), args.offset(word), args.length(word), cx.keyspaces().chunkPool());
  }

  private static void write(ExecutionContext cx, StringValue string, int at, Args args, int word) {
    string.growTo(at + args.length(word), cx.keyspaces().chunkPool());
    int[] next = {at};
    args.forEachPiece(
        word,
        (array, offset, length) -> {
          string.writeAt(next[0], array, offset, length);
          next[0] += length;
        });
  }

  /**
   * {@code SET key value [NX|XX|IFEQ value|IFNE value|IFDEQ digest|IFDNE digest] [GET] [EX s|PX
   * ms|EXAT s|PXAT ms|KEEPTTL]} / OK, null if the condition fails; with GET the old value or null /
   * effects: {@code SET key value [PXAT ms|KEEPTTL]} / O(1), digests O(bytes).
   */
  private static void set(ExecutionContext cx, Args args, ReplyWriter reply) {
    if (args.count() == 3) {
      Entry entry = store(cx, Typed.findOne(cx, args), args, 1, 2);
      cx.db().clearExpiry(entry);
      recordSet(cx, args, 1, 2, SetOptions.NO_TIME, false);
      reply.ok();
      return;
    }
    SetOptions options = SetOptions.ofSet(cx, args);
    Entry entry = options.get ? Typed.read(cx, args, 1) : Typed.find(cx, args, 1);
    if (options.get) {
      replyWithOld(cx, Typed.string(entry), args, reply);
    }
    if (!options.allows(args, entry)) {
      if (!options.get) {
        reply.nil();
      }
      return;
    }
    storeWith(cx, options, entry, args, 1, 2);
    if (!options.get) {
      reply.ok();
    }
  }

  /** A long reply takes memory that the request had found for the new value and its effect. */
  private static void replyWithOld(
      ExecutionContext cx, @Nullable StringValue old, Args args, ReplyWriter reply) {
    replyWith(old, reply);
    if (old != null && old.chunks() != null && !cx.replaying()) {
      long copies = 2 * ChunkedBytes.heapBytesOf(args.length(2));
      cx.memory().require(copies - args.sumOfChunked(ChunkedWord::transferableBytes));
    }
  }

  /** Sets one key as the options say, and records it. */
  private static void storeWith(
      ExecutionContext cx,
      SetOptions options,
      @Nullable Entry entry,
      Args args,
      int keyWord,
      int valueWord) {
    Entry stored = store(cx, entry, args, keyWord, valueWord);
    if (options.expireAtMs != SetOptions.NO_TIME) {
      cx.db().expireAt(stored, options.expireAtMs);
    } else if (!options.keepTtl) {
      cx.db().clearExpiry(stored);
    }
    recordSet(cx, args, keyWord, valueWord, options.expireAtMs, options.keepTtl);
  }

  private static void recordSet(
      ExecutionContext cx,
      Args args,
      int keyWord,
      int valueWord,
      long expireAtMs,
      boolean keepTtl) {
    boolean expires = expireAtMs != SetOptions.NO_TIME;
    var effects = cx.effects();
    effects.begin(cx.db().index(), EffectWords.SET, expires ? 4 : keepTtl ? 3 : 2);
    effects.argument(args, keyWord);
    effects.argument(args, valueWord);
    if (expires) {
      effects.argument(EffectWords.PXAT);
      effects.argument(expireAtMs);
    } else if (keepTtl) {
      effects.argument(EffectWords.KEEPTTL);
    }
  }

  /** {@code SETNX key value} / 1 or 0 / effects: verbatim if set / O(1). */
  private static void setNx(ExecutionContext cx, Args args, ReplyWriter reply) {
    if (Typed.find(cx, args, 1) != null) {
      reply.integer(0);
      return;
    }
    store(cx, null, args, 1, 2);
    reply.integer(1);
  }

  /** {@code SETEX key seconds value} / OK / effects: {@code SET key value PXAT ms} / O(1). */
  private static void setEx(ExecutionContext cx, Args args, ReplyWriter reply) {
    setWithTime(cx, args, ExpireTime.positive(args, 2, true, cx.nowMs(), "setex"), reply);
  }

  /** {@code PSETEX key ms value} / OK / effects: {@code SET key value PXAT ms} / O(1). */
  private static void pSetEx(ExecutionContext cx, Args args, ReplyWriter reply) {
    setWithTime(cx, args, ExpireTime.positive(args, 2, false, cx.nowMs(), "psetex"), reply);
  }

  private static void setWithTime(
      ExecutionContext cx, Args args, long expireAtMs, ReplyWriter reply) {
    Entry entry = store(cx, Typed.find(cx, args, 1), args, 1, 3);
    cx.db().expireAt(entry, expireAtMs);
    recordSet(cx, args, 1, 3, expireAtMs, false);
    reply.ok();
  }

  /** {@code MSET key value ...} / OK / effects: verbatim / O(keys). */
  private static void mSet(ExecutionContext cx, Args args, ReplyWriter reply) {
    checkPairs(args, "mset");
    storePairs(cx, args);
    reply.ok();
  }

  /** {@code MSETNX key value ...} / 1, 0 if any key exists / effects: verbatim if 1 / O(keys). */
  private static void mSetNx(ExecutionContext cx, Args args, ReplyWriter reply) {
    checkPairs(args, "msetnx");
    for (int i = 1; i < args.count(); i += 2) {
      if (Typed.find(cx, args, i) != null) {
        reply.integer(0);
        return;
      }
    }
    storePairs(cx, args);
    reply.integer(1);
  }

  /**
   * {@code MSETEX count key value ... [NX|XX] [EX s|PX ms|EXAT s|PXAT ms|KEEPTTL]} / 1, 0 if a key
   * fails the condition / effects: a SET for each key / O(keys).
   */
  private static void mSetEx(ExecutionContext cx, Args args, ReplyWriter reply) {
    long count = args.longAt(1, INVALID_KEY_COUNT);
    if (count < 1 || count > Integer.MAX_VALUE) {
      throw INVALID_KEY_COUNT;
    }
    if (count > (args.count() - 2) / 2) {
      throw TOO_FEW_PAIRS;
    }
    int behindPairs = 2 + 2 * (int) count;
    SetOptions options = SetOptions.ofMSetEx(cx, args, behindPairs);
    for (int i = 2; i < behindPairs && options.hasCondition(); i += 2) {
      if (!options.allows(args, Typed.find(cx, args, i))) {
        reply.integer(0);
        return;
      }
    }
    for (int i = 2; i < behindPairs; i += 2) {
      storeWith(cx, options, Typed.find(cx, args, i), args, i, i + 1);
    }
    cx.keyspaces().writes().add(count);
    reply.integer(1);
  }

  private static void checkPairs(Args args, String command) {
    if (args.count() % 2 == 0) {
      throw CommandError.arity(command);
    }
  }

  private static void storePairs(ExecutionContext cx, Args args) {
    cx.keyspaces().writes().add(args.count() / 2);
    for (int i = 1; i < args.count(); i += 2) {
      cx.db().clearExpiry(store(cx, Typed.find(cx, args, i), args, i, i + 1));
    }
  }

  // --- reading and changing at once

  /** {@code GETSET key value} / old value or null / effects: verbatim / O(1). */
  private static void getSet(ExecutionContext cx, Args args, ReplyWriter reply) {
    Entry entry = Typed.read(cx, args, 1);
    replyWithOld(cx, Typed.string(entry), args, reply);
    cx.db().clearExpiry(store(cx, entry, args, 1, 2));
  }

  /** {@code GETDEL key} / the value or null / effects: DEL if present / O(1). */
  private static void getDel(ExecutionContext cx, Args args, ReplyWriter reply) {
    Entry entry = Typed.read(cx, args, 1);
    replyWith(Typed.string(entry), reply);
    if (entry != null) {
      EffectWords.delete(cx, args, 1);
      cx.db().remove(entry);
    }
  }

  /**
   * {@code DELEX key [IFEQ value|IFNE value|IFDEQ digest|IFDNE digest]} / 1 or 0 / effects: DEL if
   * it was there and is as demanded / O(1), digests O(bytes).
   */
  private static void delEx(ExecutionContext cx, Args args, ReplyWriter reply) {
    boolean conditional = args.count() == 4;
    if (!conditional && args.count() != 2) {
      throw CommandError.arity("delex");
    }
    Entry entry = conditional ? Typed.read(cx, args, 1) : Typed.find(cx, args, 1);
    if (entry == null || (conditional && !isAsDemanded(entry, args))) {
      reply.integer(0);
      return;
    }
    EffectWords.delete(cx, args, 1);
    cx.db().remove(entry);
    reply.integer(1);
  }

  /** {@code DELIFEQ key value} / 1 or 0 / effects: DEL if the string is equal / O(bytes). */
  private static void delIfEq(ExecutionContext cx, Args args, ReplyWriter reply) {
    Entry entry = Typed.find(cx, args, 1);
    if (entry == null || !ValueCondition.IFEQ.accepts(Typed.string(entry), args, 2)) {
      reply.integer(0);
      return;
    }
    EffectWords.delete(cx, args, 1);
    cx.db().remove(entry);
    reply.integer(1);
  }

  private static boolean isAsDemanded(Entry entry, Args args) {
    if (entry.type() != ValueType.STRING) {
      throw CONDITION_ON_OTHER_TYPE;
    }
    ValueCondition condition = ValueCondition.at(args, 2);
    if (condition == null) {
      throw NOT_A_CONDITION;
    }
    return condition.accepts(Typed.string(entry), args, 3);
  }

  /**
   * {@code GETEX key [EX s|PX ms|EXAT s|PXAT ms|PERSIST]} / the value or null / effects: {@code
   * PEXPIREAT}, {@code PERSIST}, or {@code DEL} for a time that has passed / O(1).
   */
  private static void getEx(ExecutionContext cx, Args args, ReplyWriter reply) {
    SetOptions options = SetOptions.ofGetEx(args);
    Entry entry = Typed.read(cx, args, 1);
    StringValue string = Typed.string(entry);
    if (entry == null) {
      reply.nil();
      return;
    }
    options.resolveTime(cx, args, "getex");
    replyWith(string, reply);
    if (options.expireAtMs != SetOptions.NO_TIME) {
      if (options.absoluteTime && cx.expiresAtOnce(options.expireAtMs)) {
        EffectWords.delete(cx, args, 1);
        cx.db().remove(entry);
      } else {
        EffectWords.expireAt(cx, args, 1, options.expireAtMs);
        cx.db().expireAt(entry, options.expireAtMs);
      }
    } else if (options.persist && cx.db().clearExpiry(entry)) {
      cx.effects().begin(cx.db().index(), EffectWords.PERSIST, 1);
      cx.effects().argument(args, 1);
    }
  }

  // --- parts of a string

  /** {@code APPEND key value} / new length / effects: verbatim / O(bytes), amortised. */
  private void append(ExecutionContext cx, Args args, ReplyWriter reply) {
    Entry entry = Typed.find(cx, args, 1);
    StringValue string = Typed.string(entry);
    int added = args.length(2);
    if (entry == null || string == null) {
      checkLength(cx, added);
      store(cx, null, args, 1, 2);
      reply.integer(added);
      return;
    }
    checkLength(cx, (long) string.length() + added);
    Allocations.stringRange(cx, entry, string, string.length(), (long) string.length() + added);
    cx.db().edit(entry, string);
    write(cx, string, string.length(), args, 2);
    reply.integer(string.length());
  }

  /**
   * {@code SETRANGE key offset value} / new length / effects: verbatim if the value has bytes /
   * O(bytes), first growth O(offset).
   */
  private void setRange(ExecutionContext cx, Args args, ReplyWriter reply) {
    long offset = args.longAt(2);
    if (offset < 0) {
      throw OFFSET_OUT_OF_RANGE;
    }
    Entry entry = Typed.find(cx, args, 1);
    StringValue string = Typed.string(entry);
    int written = args.length(3);
    if (written == 0) {
      reply.integer(string == null ? 0 : string.length());
      return;
    }
    checkLength(cx, offset > Long.MAX_VALUE - written ? Long.MAX_VALUE : offset + written);
    Allocations.stringRange(cx, entry, string, offset, offset + written);
    if (entry == null || string == null) {
      string = StringValue.zeros((int) offset + written, cx.keyspaces().chunkPool());
      entry = cx.db().add(args.array(), args.offset(1), args.length(1), string);
    } else {
      cx.db().edit(entry, string);
    }
    write(cx, string, (int) offset, args, 3);
    reply.integer(string.length());
  }

  /** A committed effect is never refused: the limit may have been another when it was executed. */
  private void checkLength(ExecutionContext cx, long length) {
    if (length > StringValue.MAX_BYTES || (length > limits.stringBytes && !cx.replaying())) {
      throw TOO_LONG;
    }
    Allocations.checkStringLength(cx, length);
  }

  // --- counters

  /** {@code INCR key} / new value / effects: verbatim / O(1). */
  private static void incr(ExecutionContext cx, Args args, ReplyWriter reply) {
    add(cx, args, 1, reply);
  }

  /** {@code DECR key} / new value / effects: verbatim / O(1). */
  private static void decr(ExecutionContext cx, Args args, ReplyWriter reply) {
    add(cx, args, -1, reply);
  }

  /** {@code INCRBY key increment} / new value / effects: verbatim / O(1). */
  private static void incrBy(ExecutionContext cx, Args args, ReplyWriter reply) {
    add(cx, args, args.longAt(2), reply);
  }

  /** {@code DECRBY key decrement} / new value / effects: verbatim / O(1). */
  private static void decrBy(ExecutionContext cx, Args args, ReplyWriter reply) {
    long decrement = args.longAt(2);
    if (decrement == Long.MIN_VALUE) {
      throw DECREMENT_OVERFLOW;
    }
    add(cx, args, -decrement, reply);
  }

  private static void add(ExecutionContext cx, Args args, long increment, ReplyWriter reply) {
    Entry entry = Typed.findOne(cx, args);
    long old = entry == null ? 0 : number(entry);
    long sum = old + increment;
    if (((old ^ sum) & (increment ^ sum)) < 0) {
      throw OVERFLOW;
    }
    storeNumber(cx, args, entry, sum);
    reply.integer(sum);
  }

  /** Sets the first key to a number; the expiry stays as it is. */
  static Entry storeNumber(ExecutionContext cx, Args args, @Nullable Entry entry, long number) {
    if (entry == null) {
      StringValue value = StringValue.ofLong(number);
      return cx.db().add(args.array(), args.offset(1), args.length(1), value);
    }
    cx.db().assign(entry, number);
    return entry;
  }

  /** The number that a key holds; an error if it holds none. */
  static long number(Entry entry) {
    if (entry.isShortString()) {
      return number(entry.stringArray(), entry.stringOffset(), entry.stringLength());
    }
    StringValue string = Objects.requireNonNull(Typed.string(entry));
    if (!string.isLong()) {
      throw CommandError.NOT_AN_INTEGER;
    }
    return string.longValue();
  }

  private static long number(byte[] array, int offset, int length) {
    if (!Numbers.isLong(array, offset, length)) {
      throw CommandError.NOT_AN_INTEGER;
    }
    return Numbers.parseLong(array, offset, length);
  }

  /**
   * {@code INCRBYFLOAT key increment} / new value / effects: {@code SET key new KEEPTTL} / O(1).
   */
  private static void incrByFloat(ExecutionContext cx, Args args, ReplyWriter reply) {
    Entry entry = Typed.find(cx, args, 1);
    StringValue string = Typed.string(entry);
    BigDecimal old = BigDecimal.ZERO;
    boolean infinite = false;
    if (string != null) {
      var parsed = ExtendedFloat.parse(string);
      infinite = parsed.kind() == ExtendedFloat.Kind.INFINITE;
      old = finite(parsed);
    }
    var increment = ExtendedFloat.parse(args.array(), args.offset(2), args.length(2));
    infinite |= increment.kind() == ExtendedFloat.Kind.INFINITE;
    BigDecimal addend = finite(increment);
    BigDecimal sum = infinite ? null : ExtendedFloat.add(old, addend);
    if (sum == null) {
      throw NOT_FINITE;
    }
    byte[] text = ExtendedFloat.text(sum);
    storeFloat(cx, args, entry, text);
    var effects = cx.effects();
    effects.begin(cx.db().index(), EffectWords.SET, 3);
    effects.argument(args, 1);
    effects.argument(text);
    effects.argument(EffectWords.KEEPTTL);
    reply.bulk(text);
  }

  /** Sets the first key, a string or absent, to a float; the expiry stays as it is. */
  static Entry storeFloat(ExecutionContext cx, Args args, @Nullable Entry entry, byte[] text) {
    if (entry == null) {
      StringValue string = new StringValue(text, 0, text.length);
      string.assignText(text);
      return cx.db().add(args.array(), args.offset(1), args.length(1), string);
    }
    StringValue string = (StringValue) entry.value();
    cx.db().edit(entry, string);
    string.assignText(text);
    return entry;
  }

  private static BigDecimal finite(ExtendedFloat.Parsed parsed) {
    if (parsed.kind() == ExtendedFloat.Kind.INVALID) {
      throw CommandError.NOT_A_FLOAT;
    }
    BigDecimal value = parsed.value();
    return value == null ? BigDecimal.ZERO : value;
  }
}
