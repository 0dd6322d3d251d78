package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.EventClass.STREAM;
import static io.engramdb.node.command.KeyFlag.DELETE;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static io.engramdb.node.command.Replication.EFFECTS;
import static io.engramdb.node.command.Traits.CHANGES;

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
import io.engramdb.node.engine.value.References;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Deletions from streams that heed what groups refer to: XDELEX and XACKDEL.
 *
 * <p>Upstream behaviour: Redis 8.8, asked. Logged as XACK and XDEL.
 */
final class StreamDeletionCommands implements CommandFamily {

  private static final CommandError BAD_COUNT =
      CommandError.err("Number of IDs must be a positive integer");
  private static final CommandError WRONG_COUNT =
      CommandError.err("The `numids` parameter must match the number of arguments");

  // What became of an id.

  private static final int NOT_FOUND = -1;
  private static final int DELETED = 1;
  private static final int STILL_REFERENCED = 2;

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.STREAM, FeatureVersion.INITIAL);
    table
        .write(
            "xdelex",
            "8.2.0",
            -5,
            List.of(KeySpec.key(1).with(RW, DELETE)),
            EFFECTS,
            StreamDeletionCommands::xDelEx)
        .flags(FAST)
        .add(CHANGES, KeyEvents.announced(STREAM));
    table
        .write(
            "xackdel",
            "8.2.0",
            -6,
            List.of(KeySpec.key(1).with(RW, UPDATE, DELETE)),
            EFFECTS,
            StreamDeletionCommands::xAckDel)
        .flags(FAST)
        .add(CHANGES, KeyEvents.announced(STREAM));
  }

  /** {@code [KEEPREF | DELREF | ACKED] IDS count id ...}, in any order; the last IDS counts. */
  private static final class Request {
    private final Args args;
    private @Nullable References references;
    private int firstId;
    private int ids;

    Request(Args args, int word) {
      this.args = args;
      for (int i = word; i < args.count(); i++) {
        References found = StreamOptions.referencesAt(args, i);
        if (found != null && references == null) {
          references = found;
        } else if (args.is(i, "IDS") && i + 1 < args.count()) {
          long count = args.longAt(i + 1, BAD_COUNT);
          if (count <= 0) {
            throw BAD_COUNT;
          }
          firstId = i + 2;
          if (count > args.count() - firstId) {
            throw WRONG_COUNT;
          }
          ids = (int) count;
          i = firstId + ids - 1;
        } else {
          throw CommandError.SYNTAX;
        }
      }
      if (ids == 0) {
        throw CommandError.SYNTAX;
      }
    }

    References references() {
      return references == null ? References.KEEP : references;
    }

    StreamId id(int index) {
      return StreamIds.strict(args, firstId + index, 0);
    }

    void notFound(ReplyWriter reply) {
      reply.array(ids);
      for (int i = 0; i < ids; i++) {
        reply.integer(NOT_FOUND);
      }
    }

    void checkIds() {
      for (int i = 0; i < ids; i++) {
        id(i);
      }
    }
  }

  /**
   * {@code XDELEX key [KEEPREF | DELREF | ACKED] IDS count id ...} / array: -1 not there, 1
   * deleted, 2 kept because a group refers to it / effects: XDEL, XACK / O(ids groups log n).
   */
  private static void xDelEx(ExecutionContext cx, Args args, ReplyWriter reply) {
    Entry entry = Typed.find(cx, args, 1);
    StreamValue stream = Typed.stream(entry);
    Request request = new Request(args, 2);
    if (request.references() != References.RESPECT) {
      RegionReports.deletingAbsentEntries(cx, args, stream, request.firstId, request.ids);
    }
    if (entry == null || stream == null) {
      request.notFound(reply);
      return;
    }
    request.checkIds();
    StreamDeletion deletion = new StreamDeletion(cx, args, entry);
    reply.array(request.ids);
    for (int i = 0; i < request.ids; i++) {
      StreamId id = request.id(i);
      reply.integer(delete(request.references(), stream, deletion, id));
    }
    deletion.log();
  }

  /** Deletes an entry if what groups refer to allows it; answers what became of it. */
  private static int delete(
      References references, StreamValue stream, StreamDeletion deletion, StreamId id) {
    if (references == References.RESPECT && stream.isReferenced(id)) {
      return STILL_REFERENCED;
    }
    if (references == References.DELETE) {
      deletion.acknowledgeEverywhere(id);
    }
    return deletion.delete(id) ? DELETED : NOT_FOUND;
  }

  /**
   * {@code XACKDEL key group [KEEPREF | DELREF | ACKED] IDS count id ...} / array: -1 not pending,
   * 1 acknowledged and deleted, 2 acknowledged alone because a group refers to it / effects: XACK,
   * XDEL / O(ids groups log n).
   */
  private static void xAckDel(ExecutionContext cx, Args args, ReplyWriter reply) {
    Entry entry = Typed.find(cx, args, 1);
    StreamValue stream = Typed.stream(entry);
    Request request = new Request(args, 3);
    StreamGroup group = stream == null ? null : stream.group(args.bytes(2));
    if (entry == null || stream == null || group == null) {
      request.notFound(reply);
      return;
    }
    request.checkIds();
    StreamDeletion deletion = new StreamDeletion(cx, args, entry);
    reply.array(request.ids);
    for (int i = 0; i < request.ids; i++) {
      StreamId id = request.id(i);
      PendingEntry pending = group.pending(id);
      if (pending == null) {
        reply.integer(NOT_FOUND);
        continue;
      }
      deletion.acknowledge(group, pending);
      int fate = delete(request.references(), stream, deletion, id);
      // It was pending, so it was found, even if the stream has lost it before.
      reply.integer(fate == NOT_FOUND ? DELETED : fate);
    }
    deletion.log();
  }
}
