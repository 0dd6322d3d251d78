package io.engramdb.node.hotkeys;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.LISTS_KEYS;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;
import static io.engramdb.node.command.CommandFlag.NO_MULTI;
import static io.engramdb.node.command.ReplyMerge.RANKING;
import static io.engramdb.node.command.Traits.KEYLESS;
import static io.engramdb.node.command.Traits.ON_ANCHOR;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Restriction;
import io.engramdb.node.command.Routing;
import io.engramdb.node.commands.HelpReply;
import io.engramdb.node.engine.Keyspaces;
import java.util.List;
import java.util.function.IntToLongFunction;

/**
 * {@code KEYSTATS}: rankings that Redis has no command for. Each entry's second element ranks it.
 */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
record KeyStatsCommands(TrafficMeter traffic, SizeScanner sizes) implements CommandFamily {
  private static final String SINCE = "1.0.0";
  private static final int DEFAULT_COUNT = 10;

  private static final CommandError INVALID_COUNT =
      CommandError.err("count must be between 1 and " + SizeScan.MAX_KEYS);
  private static final CommandError INVALID_SLOTS =
      CommandError.err("count must be between 1 and " + SlotSet.COUNT);

  private static final List<String> HELP =
      List.of(
          "BIGKEYS [<count>]",
          "    The keys that take the most memory: name, bytes, type and database.",
          "BIGSLOTS [<count> [WITHEXPIRING]]",
          "    The slots that take the most memory: slot, bytes and keys. WITHEXPIRING adds the",
          "    bytes of the keys that have an expiry, and allows a count of up to 16384.",
          "HOTSLOTS [<count>]",
          "    The busiest slots of the HOTKEYS run: slot, CPU microseconds, bytes in and bytes"
              + " out.");

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SERVER, FeatureVersion.INITIAL);
    table.within(table.container("keystats", SINCE, -2).add(ON_ANCHOR));
    table
        .other("bigkeys", SINCE, -2, this::bigKeys)
        .flags(ADMIN, NOSCRIPT, NO_MULTI, LISTS_KEYS)
        .add(KEYLESS, Routing.allSlots(RANKING), Restriction.NONE);
    table
        .other("bigslots", SINCE, -2, this::bigSlots)
        .flags(ADMIN, NOSCRIPT, NO_MULTI, LISTS_KEYS)
        .add(KEYLESS, Routing.allSlots(RANKING), Restriction.NONE);
    table
        .other("hotslots", SINCE, -2, this::hotSlots)
        .flags(ADMIN, NOSCRIPT)
        .add(KEYLESS, Routing.allShards(RANKING), Restriction.NONE);
    HelpReply.row(table, SINCE, "KEYSTATS", HELP);
    table.topLevel();
  }

  private static int count(Args args) {
    if (args.count() > 3) {
      throw CommandError.SYNTAX;
    }
    return args.count() == 2
        ? DEFAULT_COUNT
        : (int) args.longInRange(2, 1, SizeScan.MAX_KEYS, INVALID_COUNT);
  }

  private void bigKeys(ExecutionContext context, Args args, ReplyWriter reply) {
    int count = count(args);
    KeyName.requireAccessToAll(context, args);
    sizes.replyWithKeys(
        context, args, count, (scan, out) -> writeKeys(scan.largestKeys(count), out));
  }

  private static void writeKeys(List<SizeScan.LargeKey> keys, ReplyWriter reply) {
    reply.array(keys.size());
    for (SizeScan.LargeKey key : keys) {
      reply.array(4);
      key.name().write(reply);
      reply.integer(key.bytes());
      reply.bulk(key.type());
      reply.integer(key.database());
    }
  }

  private void bigSlots(ExecutionContext context, Args args, ReplyWriter reply) {
    boolean withExpiring = args.count() == 4 && args.is(3, "WITHEXPIRING");
    int count =
        withExpiring ? (int) args.longInRange(2, 1, SlotSet.COUNT, INVALID_SLOTS) : count(args);
    Keyspaces keyspaces = context.keyspaces();
    if (!keyspaces.hasSlots()) {
      reply.array(0);
      return;
    }
    IntToLongFunction keys = keyspaces::countInSlot;
    sizes.replyWithSlots(
        context,
        args,
        reply,
        withExpiring
            ? (scan, out) -> writeSlots(count, out, scan::slotBytes, keys, scan::expiringBytes)
            : (scan, out) -> writeSlots(count, out, scan::slotBytes, keys));
  }

  private void hotSlots(ExecutionContext context, Args args, ReplyWriter reply) {
    int count = count(args);
    TrackingRun run = traffic.run();
    if (run == null) {
      reply.array(0);
    } else {
      writeSlots(count, reply, run.slots::cpuMicros, run.slots::bytesIn, run.slots::bytesOut);
    }
  }

  /** Ranks by the first column, and leaves out the slots for which that is zero. */
  private static void writeSlots(int count, ReplyWriter reply, IntToLongFunction... columns) {
    List<Integer> slots =
        SlotStats.rank(SlotSet.ALL, columns[0], false, count).stream()
            .filter(slot -> columns[0].applyAsLong(slot) > 0)
            .toList();
    reply.array(slots.size());
    for (int slot : slots) {
      reply.array(1 + columns.length);
      reply.integer(slot);
      for (IntToLongFunction column : columns) {
        reply.integer(column.applyAsLong(slot));
      }
    }
  }
}
