package io.engramdb.node.commands;

import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.RO;
import static io.engramdb.node.command.Traits.ON_ANCHOR;
import static io.engramdb.node.command.Traits.READS;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.IdempotentMessages;
import io.engramdb.node.engine.value.IdempotentMessages.Tracked;
import io.engramdb.node.engine.value.PendingEntry;
import io.engramdb.node.engine.value.StreamConsumer;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.ValueLimits;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * XINFO: what there is to know of a stream, its groups and their consumers.
 *
 * <p>Upstream behaviour: Redis 7.2 {@code t_stream.c}, {@code xinfoCommand}. Nodes of the radix
 * tree, which is not there, are counted as if it were. Under other identities than Redis 8, the
 * fields of 8.6 and later appear only for streams that use them: older clients fail on unknown
 * fields.
 */
final class StreamReportCommands implements CommandFamily {

  private static final long DEFAULT_FULL_COUNT = 10;

  /** What is told of a stream if it remembers messages of idempotent producers. */
  private static final int FIELDS_OF_PRODUCERS = 6;

  private static final List<String> HELP =
      List.of(
          "CONSUMERS <key> <groupname>",
          "    Shows the consumers of a group.",
          "GROUPS <key>",
          "    Shows the groups of a stream.",
          "STREAM <key> [FULL [COUNT <count>]",
          "    Shows what there is to know of a stream.");

  private final ValueLimits limits;

  StreamReportCommands(ValueLimits limits) {
    this.limits = limits;
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.STREAM, FeatureVersion.INITIAL);
    List<KeySpec> key = List.of(KeySpec.key(2).with(RO, ACCESS));
    table.within(table.container("xinfo", "5.0.0", -2).add(ON_ANCHOR));
    table.read("stream", "5.0.0", -3, key, this::stream).add(READS);
    table.read("groups", "5.0.0", 3, key, StreamReportCommands::groups).add(READS);
    table.read("consumers", "5.0.0", 4, key, StreamReportCommands::consumers).add(READS);
    HelpReply.row(table, "5.0.0", "XINFO", HELP);
    table.topLevel();
  }

  private static StreamValue existing(ExecutionContext cx, Args args) {
    Entry entry = Typed.read(cx, args, 2);
    StreamValue stream = Typed.stream(entry);
    if (stream == null) {
      throw CommandError.NO_SUCH_KEY;
    }
    return stream;
  }

  // --- groups and consumers

  /** {@code XINFO GROUPS key} / array of maps / no effects / O(groups). */
  private static void groups(ExecutionContext cx, Args args, ReplyWriter reply) {
    StreamValue stream = existing(cx, args);
    reply.array(stream.groups().size());
    for (StreamGroup group : stream.groups()) {
      reply.map(6);
      reply.bulk("name");
      reply.bulk(group.name().array());
      field(reply, "consumers", group.consumers().size());
      field(reply, "pending", group.pendingCount());
      field(reply, "last-delivered-id", group.lastId);
      counters(cx, reply, stream, group);
    }
  }

  private static void counters(
      ExecutionContext cx, ReplyWriter reply, StreamValue stream, StreamGroup group) {
    reply.bulk("entries-read");
    numberOrNil(reply, group.entriesRead, StreamGroup.UNKNOWN);
    reply.bulk("lag");
    numberOrNil(reply, UndeliveredEntries.lag(cx, stream, group), StreamValue.UNKNOWN_LAG);
  }

  private static void numberOrNil(ReplyWriter reply, long value, long unknown) {
    if (value == unknown) {
      reply.nil();
    } else {
      reply.integer(value);
    }
  }

  private static void field(ReplyWriter reply, String name, long value) {
    reply.bulk(name);
    reply.integer(value);
  }

  private static void field(ReplyWriter reply, String name, StreamId id) {
    reply.bulk(name);
    StreamIds.reply(id, reply);
  }

  /** {@code XINFO CONSUMERS key group} / array of maps / no effects / O(consumers). */
  private static void consumers(ExecutionContext cx, Args args, ReplyWriter reply) {
    StreamGroup group = existing(cx, args).group(args.bytes(3));
    if (group == null) {
      throw new CommandError(
          "NOGROUP",
          "No such consumer group '%s' for key name '%s'"
              .formatted(args.textToZero(3), args.textToZero(2)));
    }
    reply.array(group.consumers().size());
    for (StreamConsumer consumer : group.consumers()) {
      reply.map(4);
      reply.bulk("name");
      reply.bulk(consumer.name().array());
      field(reply, "pending", consumer.pendingCount());
      field(reply, "idle", Math.max(0, cx.nowMs() - consumer.seenMs));
      boolean never = consumer.activeMs < 0;
      field(reply, "inactive", never ? -1 : Math.max(0, cx.nowMs() - consumer.activeMs));
    }
  }

  // --- the stream

  /**
   * {@code XINFO STREAM key [FULL [COUNT n]]} / map / no effects / O(log n + blocks + remembered
   * messages); FULL O(what is shown) in addition.
   */
  private void stream(ExecutionContext cx, Args args, ReplyWriter reply) {
    StreamValue stream = existing(cx, args);
    IdempotentMessages messages = shownMessages(cx, stream);
    int more = messages == null ? 0 : FIELDS_OF_PRODUCERS;
    if (args.count() == 3) {
      reply.map(10 + more);
      counters(cx, reply, stream, messages);
      field(reply, "groups", stream.groups().size());
      reply.bulk("first-entry");
      edge(stream, reply, true);
      reply.bulk("last-entry");
      edge(stream, reply, false);
      return;
    }
    if ((args.count() != 4 && args.count() != 6) || !args.is(3, "FULL")) {
      throw HelpReply.unknownOrArity(args);
    }
    long count = DEFAULT_FULL_COUNT;
    if (args.count() == 6) {
      if (!args.is(4, "COUNT")) {
        throw HelpReply.unknownOrArity(args);
      }
      count = args.longAt(5);
      if (count < 0) {
        count = DEFAULT_FULL_COUNT;
      }
    }
    reply.map(9 + more);
    counters(cx, reply, stream, messages);
    reply.bulk("entries");
    int mark = reply.beginArray();
    long shown = stream.visitRange(StreamId.MIN, StreamId.MAX, count, new StreamReply(reply));
    reply.endArray(mark, (int) shown);
    reply.bulk("groups");
    reply.array(stream.groups().size());
    for (StreamGroup group : stream.groups()) {
      full(cx, reply, stream, group, count);
    }
  }

  /** For a stream without producers, Redis 8 shows the configured limits and zeros. */
  private @Nullable IdempotentMessages shownMessages(ExecutionContext cx, StreamValue stream) {
    if (stream.messages() != null || !cx.hasRedis8Fields()) {
      return stream.messages();
    }
    IdempotentMessages none = new IdempotentMessages();
    none.configure(limits.idempotenceSeconds, limits.idempotenceMessages);
    return none;
  }

  /** The fields that both forms begin with. */
  private static void counters(
      ExecutionContext cx,
      ReplyWriter reply,
      StreamValue stream,
      @Nullable IdempotentMessages messages) {
    field(reply, "length", stream.length());
    field(reply, "radix-tree-keys", stream.blockCount());
    field(reply, "radix-tree-nodes", stream.radixTreeNodes());
    field(reply, "last-generated-id", stream.lastId());
    field(reply, "max-deleted-entry-id", stream.maxDeletedId());
    field(reply, "entries-added", stream.entriesAdded());
    field(reply, "recorded-first-entry-id", stream.firstId());
    if (messages != null) {
      Tracked tracked = messages.trackedAt(cx.nowMs());
      field(reply, "idmp-duration", messages.seconds());
      field(reply, "idmp-maxsize", messages.maxMessages());
      field(reply, "pids-tracked", tracked.producers());
      field(reply, "iids-tracked", tracked.messages());
      field(reply, "iids-added", messages.added());
      field(reply, "iids-duplicates", messages.duplicates());
    }
  }

  private static void edge(StreamValue stream, ReplyWriter reply, boolean first) {
    StreamReply entry = new StreamReply(reply);
    long shown =
        first
            ? stream.visitRange(StreamId.MIN, StreamId.MAX, 1, entry)
            : stream.visitRangeBackwards(StreamId.MAX, StreamId.MIN, 1, entry);
    if (shown == 0) {
      reply.nil();
    }
  }

  private static void full(
      ExecutionContext cx, ReplyWriter reply, StreamValue stream, StreamGroup group, long count) {
    int released = group.releasedCount();
    boolean showsReleased = released > 0 || cx.hasRedis8Fields();
    reply.map(showsReleased ? 8 : 7);
    reply.bulk("name");
    reply.bulk(group.name().array());
    field(reply, "last-delivered-id", group.lastId);
    counters(cx, reply, stream, group);
    field(reply, "pel-count", group.pendingCount());
    if (showsReleased) {
      field(reply, "nacked-count", released);
    }
    reply.bulk("pending");
    int mark = reply.beginArray();
    int shown = 0;
    PendingEntry entry = group.firstPending(StreamId.MIN);
    while (entry != null && (count == 0 || shown < count)) {
      shown++;
      reply.array(4);
      StreamIds.reply(entry.id(), reply);
      StreamGroupCommands.consumerName(entry, reply);
      reply.integer(entry.deliveredMs());
      reply.integer(entry.deliveryCount());
      entry = entry.id().equals(StreamId.MAX) ? null : group.firstPending(entry.id().next());
    }
    reply.endArray(mark, shown);
    reply.bulk("consumers");
    reply.array(group.consumers().size());
    for (StreamConsumer consumer : group.consumers()) {
      full(reply, consumer, count);
    }
  }

  private static void full(ReplyWriter reply, StreamConsumer consumer, long count) {
    reply.map(5);
    reply.bulk("name");
    reply.bulk(consumer.name().array());
    field(reply, "seen-time", consumer.seenMs);
    field(reply, "active-time", consumer.activeMs);
    field(reply, "pel-count", consumer.pendingCount());
    reply.bulk("pending");
    int mark = reply.beginArray();
    int shown = 0;
    PendingEntry entry = consumer.firstPending(StreamId.MIN);
    while (entry != null && (count == 0 || shown < count)) {
      shown++;
      reply.array(3);
      StreamIds.reply(entry.id(), reply);
      reply.integer(entry.deliveredMs());
      reply.integer(entry.deliveryCount());
      entry = entry.id().equals(StreamId.MAX) ? null : consumer.firstPending(entry.id().next());
    }
    reply.endArray(mark, shown);
  }
}
