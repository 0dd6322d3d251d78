package io.engramdb.node.timeseries;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.OperationRecorder;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/** TS.ADD, TS.MADD, TS.INCRBY and TS.DECRBY. They log every timestamp as a number. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
record Additions(SeriesParameters limits) {
  private static final CommandError BAD_TIME = SeriesErrors.of("invalid timestamp");
  private static final CommandError BAD_VALUE = SeriesErrors.of("invalid value");
  private static final CommandError OVERFLOW = SeriesErrors.of("the result would be infinite");

  private static final byte[] ADD = Words.ascii("ts.add");
  private static final byte[] MADD = Words.ascii("ts.madd");
  private static final byte[] INCRBY = Words.ascii("ts.incrby");
  private static final byte[] DECRBY = Words.ascii("ts.decrby");
  private static final byte[] ON_DUPLICATE = Words.ascii("ON_DUPLICATE");
  private static final byte[] TIMESTAMP = Words.ascii("TIMESTAMP");

  /**
   * Follows the value in the operation of a sample that replaces another of its timestamp. Only the
   * search for lost writes reads it.
   */
  private static final byte[] LAST = Words.ascii("LAST");

  private static final int LAST_WORD = 4;

  /** The most that a late sample copies: one block, and its path in the tree. */
  private static final int LATE_SAMPLE_BYTES = 6 << 10;

  /** {@code TS.ADD key timestamp value [option ...]}. */
  void add(ExecutionContext context, Args args, ReplyWriter reply) {
    long time = timestamp(context, args, 2);
    double value = value(context, args, 3);
    Options options =
        Options.parse(context, args, isMarked(context, args) ? 5 : 4, Options.Form.ADD);
    Entry found = find(context, args, options);
    prepare(context, found, time);
    if (context.operations() != null) {
      List<byte[]> sample = sample(time, args.copy(3), policyOf(context, args, options, found));
      report(context, args, options, ADD, sample);
    }
    Entry entry = found == null ? create(context, args, options) : found;
    Series series = Series.of(entry.value());
    DuplicatePolicy given = options.onDuplicate;
    DuplicatePolicy policy = given == null ? series.settings.policy() : given;
    // A source may repeat the write to a destination that has since passed its retention.
    boolean isSkipped =
        series.ignores(time, value, policy) || (context.fromSource() && time < series.limit());
    OptionalDouble kept =
        isSkipped ? OptionalDouble.empty() : resolve(context, series, time, value, policy);
    if (kept.isPresent()) {
      EffectRecorder effects = context.effects();
      effects.begin(context.db().index(), ADD, given == null ? 3 : 5);
      effects.argument(args, 1);
      effects.argument(time);
      effects.argument(args, 3);
      if (given != null) {
        effects.argument(ON_DUPLICATE);
        effects.argument(Words.ascii(given.name()));
      }
      storeOne(context, entry, series, time, kept.getAsDouble());
    }
    announce(context, args, 1, "ts.add");
    reply.integer(isSkipped ? series.samples.lastTime : time);
  }

  private static boolean isMarked(ExecutionContext context, Args args) {
    return context.runsOperation() && args.count() > LAST_WORD && args.equals(LAST_WORD, LAST);
  }

  /** The words of an operation that follow its key. */
  private static List<byte[]> sample(long time, byte[] value, DuplicatePolicy policy) {
    return policy == DuplicatePolicy.LAST
        ? List.of(Numbers.bytes(time), value, LAST)
        : List.of(Numbers.bytes(time), value);
  }

  /** The policy that a TS.ADD will follow. */
  private DuplicatePolicy policyOf(
      ExecutionContext context, Args args, Options options, @Nullable Entry entry) {
    if (options.onDuplicate != null) {
      return options.onDuplicate;
    }
    return entry == null
        ? Creation.of(context, args, options, limits).settings().policy()
        : Series.of(entry.value()).settings.policy();
  }

  void incrementBy(ExecutionContext context, Args args, ReplyWriter reply) {
    increment(context, args, reply, false);
  }

  void decrementBy(ExecutionContext context, Args args, ReplyWriter reply) {
    increment(context, args, reply, true);
  }

  /** {@code TS.INCRBY key amount [TIMESTAMP timestamp] [option ...]}. */
  private void increment(ExecutionContext context, Args args, ReplyWriter reply, boolean negated) {
    double amount = Words.number(args, 2);
    if (!Double.isFinite(amount)) {
      throw SeriesErrors.of("invalid increase/decrease value");
    }
    Options options = Options.parse(context, args, 3, Options.Form.INCREMENT);
    long time =
        options.timestampWord == 0
            ? context.nowMs()
            : timestamp(context, args, options.timestampWord);
    byte[] name = negated ? DECRBY : INCRBY;
    Entry found = find(context, args, options);
    Samples before = found == null ? new Samples(true) : Series.of(found.value()).samples;
    double value = sum(context, before, time, negated ? -amount : amount);
    time = Math.max(time, before.lastTime);
    prepare(context, found, time);
    if (context.operations() != null) {
      report(context, args, options, name, List.of(args.copy(2), TIMESTAMP, Numbers.bytes(time)));
    }
    Entry entry = found == null ? create(context, args, options) : found;
    Series series = Series.of(entry.value());
    if (!series.ignores(time, value, DuplicatePolicy.LAST)) {
      EffectRecorder effects = context.effects();
      effects.begin(context.db().index(), name, 4);
      effects.argument(args, 1);
      effects.argument(args, 2);
      effects.argument(TIMESTAMP);
      effects.argument(time);
      storeOne(context, entry, series, time, value);
    }
    announce(context, args, 1, negated ? "ts.decrby" : "ts.incrby");
    reply.integer(series.samples.lastTime);
  }

  private static double sum(ExecutionContext context, Samples samples, long time, double amount) {
    // An increment that another server has accepted must count, whatever the clocks say.
    if (time < samples.lastTime && !context.isReplicated()) {
      throw SeriesErrors.of(
          "timestamp must be equal to or higher than the maximum existing timestamp");
    }
    double value = samples.lastValue + amount;
    if (Double.isNaN(value)) {
      throw SeriesErrors.of("cannot increment/decrement NaN value");
    }
    refuseOverflow(context, value);
    return value;
  }

  /** {@code TS.MADD key timestamp value [key timestamp value ...]}. */
  static void addMany(ExecutionContext context, Args request, ReplyWriter reply) {
    Args args =
        request.count() == LAST_WORD + 1 && isMarked(context, request)
            ? Args.of(MADD, request.copy(1), request.copy(2), request.copy(3))
            : request;
    if (args.count() % 3 != 1) {
      throw CommandError.arity("ts.madd");
    }
    reply.array(args.count() / 3);
    new Batch(context, args, reply).run();
  }

  /** One TS.MADD. Consecutive samples that are stored share an effect. */
  private static final class Batch {
    private final ExecutionContext context;
    private final Args args;
    private final ReplyWriter reply;

    /** The first word of the stored samples that are not logged yet. */
    private int unlogged = 1;

    /** The word after the last sample that was stored. */
    private int stored = 1;

    private final Compaction compaction;

    Batch(ExecutionContext context, Args args, ReplyWriter reply) {
      this.context = context;
      this.args = args;
      this.reply = reply;
      compaction = new Compaction(context, this::log);
    }

    void run() {
      for (int at = 1; at < args.count(); at += 3) {
        if (!add(at)) {
          log();
          unlogged = at + 3;
        }
      }
      log();
      compaction.finish();
    }

    /** Returns whether the sample has changed its series. */
    private boolean add(int at) {
      Entry entry = context.db().findOne(args.array(), args.offset(at), args.length(at));
      Series series;
      long time;
      OptionalDouble kept = OptionalDouble.empty();
      try {
        time = timestamp(context, args, at + 1);
        double value = value(context, args, at + 2);
        if (entry == null) {
          throw SeriesErrors.NO_KEY;
        }
        series = Series.of(entry.value());
        boolean beginsHistory = HistorySwitch.isDue(context, series, time);
        if (beginsHistory) {
          log();
        }
        if (beginsHistory || series.source != null) {
          compaction.finish();
        }
        prepare(context, entry, time);
        boolean isIgnored = series.ignores(time, value, series.settings.policy());
        if (!isIgnored) {
          kept = resolve(context, series, time, value, series.settings.policy());
        }
        reply.integer(isIgnored ? series.samples.lastTime : time);
      } catch (CommandError error) {
        refuse(error);
        return false;
      }
      OperationRecorder operations = context.operations();
      if (operations != null) {
        List<byte[]> sample = sample(time, args.copy(at + 2), series.settings.policy());
        operations.report(Args.of(Words.command("ts.madd", args.copy(at), sample)));
      }
      if (kept.isPresent()) {
        stored = at + 3;
        edit(context, entry, series, time);
        compaction.put(series, time, kept.getAsDouble());
      }
      announce(context, args, at, "ts.add");
      return kept.isPresent();
    }

    /** A region counts its failed operation as a lost write. Other senders read no reply. */
    private void refuse(CommandError error) {
      if (context.runsOperation() && args.count() == 4) {
        throw error;
      }
      if (!context.isReplicated()) {
        reply.error(error);
      }
    }

    private void log() {
      if (stored > unlogged) {
        EffectRecorder effects = context.effects();
        effects.begin(context.db().index(), MADD, stored - unlogged);
        for (int at = unlogged; at < stored; at++) {
          if (at % 3 == 2 && args.is(at, "*")) {
            effects.argument(context.nowMs());
          } else {
            effects.argument(args, at);
          }
        }
        unlogged = stored;
      }
    }
  }

  private static long timestamp(ExecutionContext context, Args args, int word) {
    return args.is(word, "*") ? context.nowMs() : Words.timestamp(args, word, BAD_TIME);
  }

  /** Only a rule or another server produces an infinity. */
  private static double value(ExecutionContext context, Args args, int word) {
    double value = Words.number(args, word);
    boolean isValid =
        Double.isNaN(value)
            ? args.is(word, "NAN") || args.is(word, "-NAN") || args.is(word, "+NAN")
            : Double.isFinite(value) || context.isReplicated();
    if (!isValid) {
      throw BAD_VALUE;
    }
    return value;
  }

  private static void refuseOverflow(ExecutionContext context, double value) {
    if (Double.isInfinite(value) && !context.isReplicated()) {
      throw OVERFLOW;
    }
  }

  /** Returns null if the request will create its key. */
  private static @Nullable Entry find(ExecutionContext context, Args args, Options options) {
    Entry entry = context.db().findOne(args.array(), args.offset(1), args.length(1));
    if (entry == null) {
      options.requireValid();
    }
    return entry;
  }

  /** Makes the changes that must precede a sample in the log. */
  private static void prepare(ExecutionContext context, @Nullable Entry entry, long time) {
    if (entry != null) {
      Series series = Series.of(entry.value());
      Compaction.prepare(context, series, time);
      HistorySwitch.beginIfDue(context, entry, series, time);
    }
  }

  /** No sample can be refused by a series that this creates. */
  private Entry create(ExecutionContext context, Args args, Options options) {
    Creation creation = Creation.of(context, args, options, limits).withPolicy(context, limits);
    return creation.run(context, args.copy(1));
  }

  /** The operation carries this region's defaults, because it may create the key elsewhere. */
  private void report(
      ExecutionContext context, Args args, Options options, byte[] name, List<byte[]> sample) {
    Creation creation = Creation.of(context, args, options, limits);
    List<byte[]> words = new ArrayList<>(List.of(name, args.copy(1)));
    words.addAll(sample);
    if (!creation.settings().equals(Settings.STANDARD)) {
      words.addAll(creation.settings().words());
    }
    creation.labels().appendTo(words);
    if (options.onDuplicate != null) {
      words.addAll(List.of(ON_DUPLICATE, Words.ascii(options.onDuplicate.name())));
    }
    Objects.requireNonNull(context.operations()).report(Args.of(words.toArray(byte[][]::new)));
  }

  /** Returns the value to store, or nothing if the series has it already. */
  private static OptionalDouble resolve(
      ExecutionContext context, Series series, long time, double value, DuplicatePolicy policy) {
    if (time < series.limit()) {
      throw SeriesErrors.TOO_OLD;
    }
    OptionalDouble old = series.samples.valueAt(time);
    if (old.isEmpty()) {
      return OptionalDouble.of(value);
    }
    // A source sends only what it has accepted. Its series may follow a default that we lack.
    boolean isAccepted =
        policy == DuplicatePolicy.BLOCK && context.isReplicated() && !context.runsOperation();
    double merged = (isAccepted ? DuplicatePolicy.LAST : policy).merge(old.getAsDouble(), value);
    refuseOverflow(context, merged);
    return Double.compare(merged, old.getAsDouble()) == 0
        ? OptionalDouble.empty()
        : OptionalDouble.of(merged);
  }

  private static void storeOne(
      ExecutionContext context, Entry entry, Series series, long time, double value) {
    edit(context, entry, series, time);
    Compaction compaction = new Compaction(context);
    compaction.put(series, time, value);
    compaction.finish();
  }

  private static void edit(ExecutionContext context, Entry entry, Series series, long time) {
    if (time <= series.samples.blocks.lastTime()) {
      context.memory().force(LATE_SAMPLE_BYTES);
    }
    context.db().edit(entry);
  }

  static void announce(ExecutionContext context, Args args, int word, String event) {
    context.db().announce(args.array(), args.offset(word), args.length(word), event);
  }
}
