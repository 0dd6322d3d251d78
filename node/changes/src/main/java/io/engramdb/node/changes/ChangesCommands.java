package io.engramdb.node.changes;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.ChangeStart.From;
import io.engramdb.node.changes.v1.CursorData;
import io.engramdb.node.changes.v1.ShardRequest;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.DatabaseUse;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Traits;
import io.engramdb.node.command.VersionRefusal;
import io.engramdb.node.security.ReadableKeys;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** The rows and arguments of {@code CHANGES}. It has no keys, and any node answers for all. */
record ChangesCommands(ChangesNode node) implements CommandFamily {
  private static final int DEFAULT_COUNT = 10_000;
  private static final int MAX_PATTERN_BYTES = 64 << 10;

  /** A client's clock may be ahead of the node's. */
  private static final long MAX_SKEW_MS = 5000;

  private static final List<String> HELP =
      List.of(
          "CHANGES <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
          "START NOW|SNAPSHOT|AT <unix-time-ms> [SLOTS <ranges>] [MATCH <pattern>] [COPY]",
          "    Return a cursor for the committed writes of the whole cluster.",
          "    COPY postpones all expiry times, so that only events remove keys from a copy.",
          "READ <cursor> [COUNT <count>] [BLOCK <milliseconds>]",
          "    Return the next cursor and the events after this one.",
          "LINK <handshake>",
          "    Open a stream of this region's writes. Only other regions use it.",
          "PULL <stream> <sequence>",
          "    Return the next page of such a stream.",
          "HELP",
          "    Print this help.");

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SERVER, FeatureVersion.EXTENSIONS);
    table.within(table.container("changes", "1.0.0", -2).add(Traits.ON_ANCHOR));
    Routing anyNode = Routing.ANY_NODE.forWholeCluster();
    table
        .read("start", "1.0.0", -3, List.of(), this::start)
        .flags(CommandFlag.NOSCRIPT, CommandFlag.NO_MULTI)
        .add(Traits.KEYLESS, anyNode, DatabaseUse.ALL);
    table
        .read("read", "1.0.0", -3, List.of(), this::read)
        .flags(CommandFlag.BLOCKING, CommandFlag.NOSCRIPT, CommandFlag.NO_MULTI)
        .add(Traits.KEYLESS, anyNode, DatabaseUse.ALL);
    table
        .other("help", "1.0.0", 2, ChangesCommands::help)
        .flags(CommandFlag.LOADING, CommandFlag.STALE)
        .add(Traits.ON_ANCHOR);
    table.topLevel();
  }

  private void start(ExecutionContext context, Args args, ReplyWriter reply) {
    From from = from(args);
    long timeMs = from == From.TIME ? time(args, context.nowMs()) : 0;
    SlotSet slots = SlotSet.ALL;
    CursorData.Builder identity =
        CursorData.newBuilder()
            .setCluster(node.cluster())
            .setReader(ThreadLocalRandom.current().nextLong());
    for (int i = from == From.TIME ? 4 : 3; i < args.count(); i++) {
      if (args.is(i, "COPY")) {
        requireCopyCursors(context.keyspaces().features().current());
        identity.setCopy(true);
      } else if (i + 1 < args.count() && args.is(i, "SLOTS")) {
        slots = slots(args.text(++i));
      } else if (i + 1 < args.count() && args.is(i, "MATCH")) {
        if (args.length(i + 1) > MAX_PATTERN_BYTES) {
          throw CommandError.err("the pattern is longer than " + MAX_PATTERN_BYTES + " bytes");
        }
        identity.setPattern(ByteString.copyFrom(args.copy(++i)));
      } else {
        throw CommandError.SYNTAX;
      }
    }
    defer(context, new ChangeStart(node, args, from, timeMs, slots, identity.build()));
  }

  private static void requireCopyCursors(FeatureVersion current) {
    if (!current.supportsCopyCursors()) {
      throw VersionRefusal.of("the option COPY", FeatureVersion.CLOCK_STEPS, current);
    }
  }

  private static From from(Args args) {
    if (args.is(2, "NOW")) {
      return From.NOW;
    }
    if (args.is(2, "SNAPSHOT")) {
      return From.SNAPSHOT;
    }
    if (args.is(2, "AT") && args.count() > 3) {
      return From.TIME;
    }
    throw CommandError.SYNTAX;
  }

  private static long time(Args args, long nowMs) {
    CommandError invalid = CommandError.err("AT needs a past time in Unix milliseconds");
    return args.longInRange(3, 0, nowMs + MAX_SKEW_MS, invalid);
  }

  private static SlotSet slots(String ranges) {
    try {
      return SlotSet.parse(ranges);
    } catch (IllegalArgumentException e) {
      throw CommandError.err("SLOTS needs slots from 0 to 16383, such as 0-5460,6000");
    }
  }

  private void read(ExecutionContext context, Args args, ReplyWriter reply) {
    long count = DEFAULT_COUNT;
    long blockMs = ChangeRead.NO_BLOCK;
    for (int i = 3; i < args.count(); i += 2) {
      if (i + 1 < args.count() && args.is(i, "COUNT")) {
        count = args.longInRange(i + 1, 1, Long.MAX_VALUE, CommandError.err("COUNT must be > 0"));
      } else if (i + 1 < args.count() && args.is(i, "BLOCK")) {
        blockMs =
            args.longInRange(i + 1, 0, Long.MAX_VALUE, CommandError.err("timeout is negative"));
      } else {
        throw CommandError.SYNTAX;
      }
    }
    ChangeCursor cursor = node.parse(args.text(2));
    int maxEvents = (int) Math.min(count, Integer.MAX_VALUE);
    Consumer<ShardRequest.Builder> view = viewOf(context.client(), args.detached());
    defer(context, new ChangeRead(node, args, view, cursor, maxEvents, blockMs));
  }

  /** The rights are those at the time of each call, also for a client that has been blocked. */
  private static Consumer<ShardRequest.Builder> viewOf(ClientState client, Args command) {
    return request -> {
      request.setResp3(client.protocol == 3);
      for (byte[] pattern : ReadableKeys.patterns(client, command)) {
        request.addReadableKeys(ByteString.copyFrom(pattern));
      }
    };
  }

  private static void defer(ExecutionContext context, ChangeCommand command) {
    context.defer(command);
    command.start();
  }

  private static void help(ExecutionContext context, Args args, ReplyWriter reply) {
    reply.array(HELP.size());
    HELP.forEach(reply::simple);
  }
}
