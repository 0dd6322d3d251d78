package io.engramdb.node.commands;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.value.ByteRange;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * One page of CLUSTERSCAN. Keys are not indexed by slot, so the scan passes over a shard's table
 * once for each range of its slots, in the order of the slots.
 *
 * <p>The cursor is {@code END-{TAG}-POSITION}. The tag has the first slot of the range, and routes
 * the request. The range ends before the slot END, which is 0 until its pass has begun. The
 * position is a {@link ScanCursor}, which restarts the pass in another process. A range shrinks
 * when its slots leave, and a later pass covers them.
 */
@NullMarked
final class ClusterScan {
  private static final Pattern CURSOR = Pattern.compile("(\\d{1,5})-(\\{[^{}]+\\})-(\\d{1,18})");
  private static final String START_AND_END = "0";

  /** Few keys may belong to the range, and a client should not need a call for each bucket. */
  private static final int MIN_VISITS = 2048;

  private final ExecutionContext cx;
  private final Keyspace keys;
  private final Args args;
  private final ScanOptions options;
  private final KeyScan page;

  private ClusterScan(ExecutionContext cx, Args args, long position) {
    this.cx = cx;
    this.args = args;
    keys = cx.db();
    options = new ScanOptions(position).options(args, 2, ScanOptions.Kind.KEYS_BY_SLOT);
    page = new KeyScan(cx, options);
  }

  /** {@code CLUSTERSCAN cursor [MATCH pattern] [COUNT n] [TYPE type] [SLOT slot]}. */
  static void execute(ExecutionContext cx, Args args, ReplyWriter reply) {
    if (!cx.keyspaces().hasSlots()) {
      throw ClusterCommands.DISABLED;
    }
    if (cx.db().index() != 0) {
      throw CommandError.err("CLUSTERSCAN covers only database 0; use SCAN");
    }
    Matcher cursor = CURSOR.matcher(args.briefToZero(1));
    boolean continues = cursor.matches();
    if (!continues && !args.is(1, START_AND_END)) {
      throw CommandError.err("Invalid cursor");
    }
    ClusterScan scan = new ClusterScan(cx, args, continues ? Long.parseLong(cursor.group(3)) : 0);
    String next =
        continues ? scan.advance(Integer.parseInt(cursor.group(1)), cursor.group(2)) : scan.from(0);
    reply.array(2);
    reply.bulk(next);
    scan.page.writeKeys(reply);
  }

  /** The slots that can hold a key which the options accept. */
  private SlotSet.Range wanted() {
    int pattern = options.patternWord;
    int only =
        options.slot < 0 && pattern > 0 && SlotHash.fixesSlot(args, pattern)
            ? SlotHash.slotOf(args, pattern)
            : options.slot;
    return only < 0 ? new SlotSet.Range(0, SlotSet.COUNT - 1) : new SlotSet.Range(only, only);
  }

  /** The cursor that begins a pass at the first wanted slot from this one on. */
  private String from(int slot) {
    SlotSet.Range wanted = wanted();
    return slot > wanted.last()
        ? START_AND_END
        : "0-{" + SlotHash.tagOf(Math.max(slot, wanted.first())) + "}-0";
  }

  /** Fills the page, and returns the next cursor. */
  private String advance(int previousEnd, String tag) {
    int first = SlotHash.slotOf(args, 1);
    if (options.slot >= 0 && options.slot != first) {
      throw CommandError.err("Cursor slot mismatch with SLOT argument");
    }
    SlotSet.Range wanted = wanted();
    if (first < wanted.first() || first > wanted.last()) {
      return from(first);
    }
    int limit = previousEnd > first ? Math.min(previousEnd, wanted.last() + 1) : wanted.last() + 1;
    int end = endOfOwnedRange(first, limit);
    if (previousEnd == 0 && IntStream.range(first, end).allMatch(at -> keys.countInSlot(at) == 0)) {
      return from(end);
    }

    Consumer<Entry> inRange =
        entry -> {
          ByteRange key = entry.keyRange();
          int slot = keys.slotOf(key.array(), key.offset(), key.length());
          if (slot >= first && slot < end) {
            page.accept(entry);
          }
        };
    long position = options.nextPage(at -> keys.scan(at, inRange), page::seen, MIN_VISITS);
    return position == 0 ? from(end) : end + "-" + tag + "-" + position;
  }

  private int endOfOwnedRange(int first, int limit) {
    for (SlotSet.Range range : cx.keyspaces().ownedSlots().ranges()) {
      if (range.first() <= first && first <= range.last()) {
        return Math.min(limit, range.last() + 1);
      }
    }
    // A replica may know of a slot move that it has not applied yet.
    throw CommandError.CLUSTER_DOWN;
  }
}
