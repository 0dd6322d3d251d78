package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.EventClass.STREAM;
import static io.engramdb.node.command.KeyFlag.DELETE;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static io.engramdb.node.command.Replication.EFFECTS;
import static io.engramdb.node.command.Traits.STORES;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.PendingEntry;
import io.engramdb.node.engine.value.StreamConsumer;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Pending entries that change their consumer: XCLAIM and XAUTOCLAIM; XNACK gives them back.
 *
 * <p>Upstream behaviour: Redis 7.2 {@code t_stream.c}, tests {@code unit/type/stream-cgroups}.
 * XNACK: Redis 8.8. Claims are logged as XCLAIM with delivery time and count, and as XACK where the
 * entry has gone from the stream; XNACK with the count that results.
 */
final class StreamClaimCommands implements CommandFamily {

  private static final String BAD_IDLE = "Invalid min-idle-time argument for ";
  private static final CommandError BAD_CLAIM_IDLE = CommandError.err(BAD_IDLE + "XCLAIM");
  private static final CommandError BAD_AUTOCLAIM_IDLE = CommandError.err(BAD_IDLE + "XAUTOCLAIM");
  private static final CommandError BAD_IDLE_OPTION =
      CommandError.err("Invalid IDLE option argument for XCLAIM");
  private static final CommandError BAD_TIME_OPTION =
      CommandError.err("Invalid TIME option argument for XCLAIM");
  private static final CommandError BAD_RETRY_OPTION =
      CommandError.err("Invalid RETRYCOUNT option argument for XCLAIM");
  private static final CommandError BAD_COUNT = CommandError.err("COUNT must be > 0");

  private static final CommandError BAD_MODE =
      CommandError.err("mode must be SILENT, FAIL, or FATAL");
  private static final CommandError NO_IDS = CommandError.err("syntax error, expected IDS keyword");
  private static final CommandError BAD_IDS = CommandError.err("numids must be a positive integer");
  private static final CommandError WRONG_IDS =
      CommandError.err("number of IDs doesn't match numids");
  private static final CommandError BAD_RETRIES =
      CommandError.err("Invalid RETRYCOUNT value, must be >= 0");

  private static final long DEFAULT_COUNT = 100;
  private static final long MAX_COUNT = Long.MAX_VALUE / 16;

  /** Pending entries that XAUTOCLAIM looks at for each that it may return. */
  private static final int ATTEMPTS_PER_ENTRY = 10;

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.STREAM, FeatureVersion.INITIAL);
    List<KeySpec> update = List.of(KeySpec.key(1).with(RW, UPDATE));
    table
        .write("xclaim", "5.0.0", -6, update, EFFECTS, StreamClaimCommands::xClaim)
        .flags(FAST)
        .add(STORES, KeyEvents.announced(STREAM));
    table
        .write("xnack", "8.8.0", -7, update, EFFECTS, StreamClaimCommands::xNack)
        .flags(FAST)
        .add(STORES, KeyEvents.NONE);
    List<KeySpec> delete = List.of(KeySpec.key(1).with(RW, DELETE));
    table
        .write("xautoclaim", "6.2.0", -6, delete, EFFECTS, StreamClaimCommands::xAutoClaim)
        .flags(FAST)
        .add(STORES, KeyEvents.announced(STREAM));
  }

  /** One execution: what is claimed, for whom. */
  private static final class Claim {
    private final ExecutionContext cx;
    private final Args args;
    private final Entry entry;
    private final StreamValue stream;
    private final StreamGroup group;
    private final StreamReply entries;
    private final ReplyWriter reply;
    private final StreamConsumer consumer;
    private boolean edited;
    private long deliveredMs;
    private long deliveryCount = -1;
    private boolean justId;

    Claim(ExecutionContext cx, Args args, ReplyWriter reply, Entry entry, StreamGroup group) {
      this.cx = cx;
      this.args = args;
      this.reply = reply;
      this.entry = entry;
      this.stream = (StreamValue) entry.value();
      this.group = group;
      this.entries = new StreamReply(reply);
      this.deliveredMs = cx.nowMs();
      this.consumer = consumer();
    }

    private StreamConsumer consumer() {
      Bytes name = args.bytes(3);
      StreamConsumer present = group.consumer(name);
      if (present == null) {
        edit();
        present = group.addConsumer(name, cx.nowMs());
        StreamEffects.createConsumer(cx, args, 1, group.name(), name);
      }
      group.setSeen(present, cx.nowMs());
      return present;
    }

    private void edit() {
      if (!edited) {
        edited = true;
        cx.db().editUnwatched(entry);
      }
    }

    /** Gives an entry to the consumer and shows it. */
    void take(StreamId id, @Nullable PendingEntry present) {
      edit();
      long count = present == null ? (justId ? 1 : 2) : countAfter(present);
      if (deliveryCount >= 0) {
        count = deliveryCount;
      }
      PendingEntry taken = group.assign(id, present, consumer, deliveredMs, count);
      group.setActive(consumer, cx.nowMs());
      if (justId) {
        StreamIds.reply(id, reply);
      } else {
        stream.visitRange(id, id, 1, entries);
      }
      StreamEffects.claim(cx, args, 1, group, consumer, taken);
      if (group.isClaimedInTurn()) {
        // Somebody may wait for it to have been pending for long, which it may be by now.
        cx.db().signal(entry);
      }
    }

    private long countAfter(PendingEntry present) {
      return justId ? present.deliveryCount() : present.nextDeliveryCount();
    }

    /** The entry is not in the stream any more. */
    void drop(PendingEntry gone) {
      edit();
      group.acknowledge(gone);
      StreamEffects.acknowledge(cx, args, group, List.of(gone.id()));
    }

    static boolean isTooYoung(ExecutionContext cx, PendingEntry pending, long minIdleMs) {
      return minIdleMs > 0
          && !pending.isReleased()
          && cx.nowMs() - pending.deliveredMs() < minIdleMs;
    }
  }

  /** The options of XCLAIM behind its ids. */
  private static final class Options {
    private final long nowMs;
    private boolean force;
    private boolean justId;
    private long deliveredMs = -1;
    private long deliveryCount = -1;
    private StreamId lastId = StreamId.MIN;

    Options(long nowMs) {
      this.nowMs = nowMs;
    }

    private void parse(Args args, int word) {
      for (int i = word; i < args.count(); i++) {
        boolean more = i + 1 < args.count();
        if (args.is(i, "FORCE")) {
          force = true;
        } else if (args.is(i, "JUSTID")) {
          justId = true;
        } else if (args.is(i, "IDLE") && more) {
          deliveredMs = nowMs - args.longAt(++i, BAD_IDLE_OPTION);
        } else if (args.is(i, "TIME") && more) {
          deliveredMs = args.longAt(++i, BAD_TIME_OPTION);
        } else if (args.is(i, "RETRYCOUNT") && more) {
          deliveryCount = args.longAt(++i, BAD_RETRY_OPTION);
        } else if (args.is(i, "LASTID") && more) {
          lastId = StreamIds.strict(args, ++i, 0);
        } else {
          throw CommandError.err("Unrecognized XCLAIM option '" + args.textToZero(i) + "'");
        }
      }
      if (deliveredMs < 0 || deliveredMs > nowMs) {
        deliveredMs = nowMs;
      }
    }
  }

  /**
   * {@code XCLAIM key group consumer min-idle-ms id ... [IDLE ms] [TIME ms] [RETRYCOUNT n] [FORCE]
   * [JUSTID] [LASTID id]} / array of entries or ids / effects: XCLAIM, XACK, XGROUP SETID / O(ids
   * log n).
   */
  private static void xClaim(ExecutionContext cx, Args args, ReplyWriter reply) {
    Entry entry = Typed.find(cx, args, 1);
    StreamGroup group = StreamGroupCommands.group(entry, args, "");
    if (entry == null) {
      throw new IllegalStateException("a group without a stream");
    }
    long minIdleMs = Math.max(0, args.longAt(4, BAD_CLAIM_IDLE));
    int behind = 5;
    while (behind < args.count()
        && StreamIds.parse(args.array(), args.offset(behind), args.length(behind), 0) != null) {
      behind++;
    }
    Options options = new Options(cx.nowMs());
    options.parse(args, behind);
    if (!cx.replaying()) {
      DeliveryCost cost = new DeliveryCost(cx.memory());
      cost.newConsumer(nameBytes(args));
      for (int i = 5; i < behind; i++) {
        cost.claimed(
            (StreamValue) entry.value(),
            StreamIds.strict(args, i, 0),
            nameBytes(args),
            options.justId);
      }
      cost.finish();
    }
    Claim claim = new Claim(cx, args, reply, entry, group);
    claim.deliveredMs = options.deliveredMs;
    claim.deliveryCount = options.deliveryCount;
    claim.justId = options.justId;
    if (options.lastId.compareTo(group.lastId) > 0) {
      claim.edit();
      group.moveTo(options.lastId, group.entriesRead);
      StreamEffects.setId(cx, args, 1, group);
    }
    int mark = reply.beginArray();
    int shown = 0;
    for (int i = 5; i < behind; i++) {
      StreamId id = StreamIds.strict(args, i, 0);
      PendingEntry pending = group.pending(id);
      if (!claim.stream.contains(id)) {
        if (pending != null) {
          claim.drop(pending);
        }
      } else if (pending == null ? options.force : !Claim.isTooYoung(cx, pending, minIdleMs)) {
        claim.take(id, pending);
        shown++;
      }
    }
    reply.endArray(mark, shown);
  }

  /**
   * {@code XAUTOCLAIM key group consumer min-idle-ms start [COUNT n] [JUSTID]} / array: where to go
   * on, entries or ids, ids that have gone / effects: XCLAIM, XACK / O(count).
   */
  private static void xAutoClaim(ExecutionContext cx, Args args, ReplyWriter reply) {
    long minIdleMs = Math.max(0, args.longAt(4, BAD_AUTOCLAIM_IDLE));
    StreamId start = StreamIds.rangeStart(args, 5);
    long count = DEFAULT_COUNT;
    boolean justId = false;
    for (int i = 6; i < args.count(); i++) {
      if (args.is(i, "COUNT") && i + 1 < args.count()) {
        count = args.longAt(++i, BAD_COUNT);
        if (count < 1 || count > MAX_COUNT) {
          throw BAD_COUNT;
        }
      } else if (args.is(i, "JUSTID")) {
        justId = true;
      } else {
        throw CommandError.SYNTAX;
      }
    }
    Entry entry = Typed.find(cx, args, 1);
    StreamGroup group = StreamGroupCommands.group(entry, args, "");
    if (entry == null) {
      throw new IllegalStateException("a group without a stream");
    }
    Walk run = new Walk(count, justId, minIdleMs);
    run.claim(cx, args, reply, entry, group, start);
  }

  /** Bytes of key, group and consumer, which each effect repeats. */
  private static long nameBytes(Args args) {
    return (long) args.length(1) + args.length(2) + args.length(3);
  }

  /** XAUTOCLAIM: the reply begins with where the walk ended, so nothing is taken on the way. */
  private record Walk(long count, boolean justId, long minIdleMs) {

    void claim(
        ExecutionContext cx,
        Args args,
        ReplyWriter reply,
        Entry entry,
        StreamGroup group,
        StreamId start) {
      StreamValue stream = (StreamValue) entry.value();
      DeliveryCost cost = new DeliveryCost(cx.memory());
      cost.newConsumer(nameBytes(args));
      List<PendingEntry> taken = new ArrayList<>();
      List<PendingEntry> gone = new ArrayList<>();
      long attempts = count * ATTEMPTS_PER_ENTRY;
      long left = count;
      PendingEntry pending = group.firstPending(start);
      while (attempts > 0 && left > 0 && pending != null) {
        attempts--;
        StreamId id = pending.id();
        if (!stream.contains(id)) {
          cost.claimed(stream, id, nameBytes(args), true);
          gone.add(pending);
          left--;
        } else if (!Claim.isTooYoung(cx, pending, minIdleMs)) {
          cost.claimed(stream, id, nameBytes(args), justId);
          taken.add(pending);
          left--;
        }
        pending = id.equals(StreamId.MAX) ? null : group.firstPending(id.next());
      }
      cost.finish();
      Claim claim = new Claim(cx, args, reply, entry, group);
      claim.justId = justId;
      claim.reply.array(3);
      StreamIds.reply(pending == null ? StreamId.MIN : pending.id(), claim.reply);
      claim.reply.array(taken.size());
      for (PendingEntry each : taken) {
        claim.take(each.id(), each);
      }
      claim.reply.array(gone.size());
      for (PendingEntry each : gone) {
        StreamIds.reply(each.id(), claim.reply);
        claim.drop(each);
      }
    }
  }

  // --- giving back

  /** What is to become of the count of deliveries, and of which entries. */
  private static final class Release {
    private final Args args;
    private final boolean silent;
    private final boolean fatal;
    private long deliveryCount = -1;
    private boolean force;
    private int firstId;
    private int ids;

    Release(Args args) {
      this.args = args;
      silent = args.is(3, "SILENT");
      fatal = args.is(3, "FATAL");
      if (!silent && !fatal && !args.is(3, "FAIL")) {
        throw BAD_MODE;
      }
      for (int i = 4; i < args.count(); i++) {
        boolean more = i + 1 < args.count();
        if (args.is(i, "IDS") && more) {
          i = ids(i + 1);
        } else if (args.is(i, "RETRYCOUNT") && more) {
          deliveryCount = args.longAt(++i);
          if (deliveryCount < 0) {
            throw BAD_RETRIES;
          }
        } else if (args.is(i, "FORCE")) {
          force = true;
        } else {
          throw CommandError.err("Unrecognized XNACK option '" + args.textToZero(i) + "'");
        }
      }
      if (ids == 0) {
        throw NO_IDS;
      }
      for (int i = 0; i < ids; i++) {
        id(i);
      }
    }

    /** Reads the count at that word and finds its ids; returns the last word of them. */
    private int ids(int word) {
      long count = args.longAt(word, BAD_IDS);
      if (count < 1 || count > Integer.MAX_VALUE) {
        throw BAD_IDS;
      }
      ids = (int) count;
      firstId = word + 1;
      if (ids > args.count() - firstId) {
        throw WRONG_IDS;
      }
      return firstId + ids - 1;
    }

    StreamId id(int index) {
      return StreamIds.strict(args, firstId + index, 0);
    }

    long countAfter(@Nullable PendingEntry pending) {
      if (deliveryCount >= 0) {
        return deliveryCount;
      }
      if (fatal) {
        return Long.MAX_VALUE;
      }
      long before = pending == null ? 0 : pending.deliveryCount();
      return silent ? Math.max(0, before - 1) : before;
    }
  }

  /**
   * {@code XNACK key group SILENT|FAIL|FATAL IDS count id ... [RETRYCOUNT n] [FORCE]} / how many
   * are for others to claim now / effects: XNACK for neighbours with the same count of deliveries /
   * O(ids log n).
   */
  private static void xNack(ExecutionContext cx, Args args, ReplyWriter reply) {
    Entry entry = Typed.find(cx, args, 1);
    StreamGroup group = StreamGroupCommands.group(entry, args, "");
    if (entry == null) {
      throw new IllegalStateException("a group without a stream");
    }
    StreamValue stream = (StreamValue) entry.value();
    Release release = new Release(args);
    int released = 0;
    List<StreamId> alike = new ArrayList<>();
    long countOfAlike = 0;
    for (int i = 0; i < release.ids; i++) {
      StreamId id = release.id(i);
      PendingEntry pending = group.pending(id);
      if (pending != null || (release.force && stream.contains(id))) {
        if (released == 0) {
          cx.db().editUnwatched(entry);
          cx.keyspaces().meetValueOfRedis88();
        }
        long count = release.countAfter(pending);
        if (count != countOfAlike && !alike.isEmpty()) {
          StreamEffects.release(cx, args, group, alike, countOfAlike);
          alike.clear();
        }
        countOfAlike = count;
        alike.add(id);
        group.release(id, pending, count);
        released++;
      }
    }
    if (released > 0) {
      StreamEffects.release(cx, args, group, alike, countOfAlike);
      cx.db().signal(entry);
    }
    reply.integer(released);
  }
}
