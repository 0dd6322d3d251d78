package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.ENGRAM_ONLY;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static io.engramdb.node.command.Replication.EFFECTS;
import static io.engramdb.node.command.Replication.VERBATIM;
import static io.engramdb.node.command.Traits.CHANGES;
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
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.IdempotentMessages;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.ValueLimits;
import java.util.List;

/**
 * What a stream remembers of idempotent producers: XCFGSET and XIDMPRECORD. They send with XADD,
 * see {@link IdempotentMessage}.
 *
 * <p>Upstream behaviour: Redis 8.8, asked.
 */
final class StreamProducerCommands implements CommandFamily {

  private static final CommandError NOTHING_SET =
      CommandError.err("At least one parameter must be specified");
  private static final CommandError BAD_DURATION =
      CommandError.err("IDMP-DURATION must be between 1 and 86400 seconds");
  private static final CommandError BAD_SIZE =
      CommandError.err("IDMP-MAXSIZE must be between 1 and 10000 entries");
  private static final CommandError TWO_DURATIONS =
      CommandError.err("IDMP-DURATION specified multiple times");
  private static final CommandError TWO_SIZES =
      CommandError.err("IDMP-MAXSIZE specified multiple times");
  private static final CommandError NO_PRODUCER = CommandError.err("producer ID must be non-empty");
  private static final CommandError NO_MESSAGE =
      CommandError.err("idempotent ID must be non-empty");
  private static final CommandError NO_ENTRY = CommandError.err("No such message in stream");
  private static final CommandError OTHER_ENTRY =
      CommandError.err("IID already exists for this producer with a different stream ID");

  private final ValueLimits limits;

  StreamProducerCommands(ValueLimits limits) {
    this.limits = limits;
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.STREAM, FeatureVersion.INITIAL);
    List<KeySpec> update = List.of(KeySpec.key(1).with(RW, UPDATE));
    table
        .write("xcfgset", "8.6.0", -2, update, EFFECTS, this::xCfgSet)
        .flags(FAST, ENGRAM_ONLY)
        .add(CHANGES, KeyEvents.NONE);
    table
        .write("xidmprecord", "8.6.2", 5, update, VERBATIM, StreamProducerCommands::xIdmpRecord)
        .flags(DENYOOM, FAST, ENGRAM_ONLY)
        .add(STORES, KeyEvents.NONE);
  }

  /**
   * {@code XCFGSET key [IDMP-DURATION seconds] [IDMP-MAXSIZE messages]} / OK; forgets everything if
   * one of them changes / effects: XCFGSET with both if it does / O(1).
   */
  private void xCfgSet(ExecutionContext cx, Args args, ReplyWriter reply) {
    Entry entry = Typed.find(cx, args, 1);
    StreamValue stream = Typed.stream(entry);
    if (entry == null || stream == null) {
      throw CommandError.NO_SUCH_KEY;
    }
    if (args.count() == 2) {
      throw NOTHING_SET;
    }
    int seconds = 0;
    int maxMessages = 0;
    for (int i = 2; i < args.count(); i += 2) {
      boolean more = i + 1 < args.count();
      if (more && args.is(i, "IDMP-DURATION")) {
        if (seconds > 0) {
          throw TWO_DURATIONS;
        }
        seconds = between(args, i + 1, IdempotentMessages.MAX_SECONDS, BAD_DURATION);
      } else if (more && args.is(i, "IDMP-MAXSIZE")) {
        if (maxMessages > 0) {
          throw TWO_SIZES;
        }
        maxMessages = between(args, i + 1, IdempotentMessages.MAX_MESSAGES, BAD_SIZE);
      } else {
        throw CommandError.SYNTAX;
      }
    }
    configure(cx, args, entry, seconds, maxMessages);
    reply.ok();
  }

  /** Sets what is not 0 and not so already. */
  private void configure(
      ExecutionContext cx, Args args, Entry entry, int newSeconds, int newMaxMessages) {
    StreamValue stream = (StreamValue) entry.value();
    IdempotentMessages present = stream.messages();
    int presentSeconds = present == null ? limits.idempotenceSeconds : present.seconds();
    int presentMessages = present == null ? limits.idempotenceMessages : present.maxMessages();
    int seconds = newSeconds == 0 ? presentSeconds : newSeconds;
    int maxMessages = newMaxMessages == 0 ? presentMessages : newMaxMessages;
    // This node's parameters say nothing of what the primary has decided by its own.
    boolean decided = cx.replaying() || (cx.keepsExpired() && present == null);
    if (decided || seconds != presentSeconds || maxMessages != presentMessages) {
      cx.db().editUnwatched(entry);
      cx.keyspaces().meetValueOfRedis88();
      stream.ownMessages().configure(seconds, maxMessages);
      StreamEffects.configure(cx, args, seconds, maxMessages);
    }
  }

  private static int between(Args args, int word, int greatest, CommandError outOfRange) {
    long value = args.longAt(word);
    if (value < 1 || value > greatest) {
      throw outOfRange;
    }
    return (int) value;
  }

  /**
   * {@code XIDMPRECORD key producer idempotent-id id} / OK; the entry is what that message became /
   * effects: verbatim if that is new / O(log n).
   */
  private static void xIdmpRecord(ExecutionContext cx, Args args, ReplyWriter reply) {
    StreamId id = StreamIds.strict(args, 4, 0);
    if (args.length(2) == 0) {
      throw NO_PRODUCER;
    }
    if (args.length(3) == 0) {
      throw NO_MESSAGE;
    }
    Entry entry = Typed.find(cx, args, 1);
    StreamValue stream = Typed.stream(entry);
    if (entry == null || stream == null) {
      throw CommandError.NO_SUCH_KEY;
    }
    // Where the log says so it was there, if only until the same command trimmed it.
    if (!cx.keepsExpired() && !stream.contains(id)) {
      throw NO_ENTRY;
    }
    ByteRange producer = Typed.range(args, 2);
    ByteRange message = Typed.range(args, 3);
    IdempotentMessages messages = stream.messages();
    StreamId present =
        messages == null || cx.keepsExpired()
            ? null
            : messages.entryOf(producer, message, cx.nowMs());
    if (present != null && !present.equals(id)) {
      throw OTHER_ENTRY;
    }
    if (present == null) {
      cx.db().editUnwatched(entry);
      cx.keyspaces().meetValueOfRedis88();
      stream.ownMessages().remember(producer, message, id);
    }
    reply.ok();
  }
}
