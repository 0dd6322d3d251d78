package io.engramdb.node.bloom;

import static io.engramdb.node.sketch.ChunkedArrays.HEADER_CURSOR;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import java.io.IOException;

/** {@code BF.SCANDUMP} and {@code BF.LOADCHUNK}. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
record Chunks(FilterMemory memory) {
  private static final CommandError BAD_CURSOR =
      CommandError.err("Second argument must be numeric");
  private static final CommandError NO_CHUNKS =
      CommandError.err("a filter with valkey-bloom's hashing has no chunks; use DUMP and RESTORE");

  /** {@code BF.SCANDUMP key cursor}. */
  static void scan(ExecutionContext context, Args args, ReplyWriter reply) {
    BloomValue value = BloomCommands.KEYS.require(context, args, 1);
    RedisScheme scheme = schemeOf(value);
    long cursor = args.longAt(2, BAD_CURSOR);
    reply.array(2);
    if (cursor == 0) {
      reply.integer(HEADER_CURSOR);
      reply.bulk(DumpHeader.write(scheme, value));
    } else if (!value.bitmaps().writeNext(cursor, reply)) {
      reply.integer(0);
      reply.bulk("");
    }
  }

  /** {@code BF.LOADCHUNK key cursor data}. */
  void load(ExecutionContext context, Args args, ReplyWriter reply) {
    long cursor = args.longAt(2, BAD_CURSOR);
    Entry entry = context.db().find(args.array(), args.offset(1), args.length(1));
    if (entry != null) {
      loadBits(context, entry, cursor, args);
    } else if (cursor == HEADER_CURSOR) {
      DumpHeader header = header(args);
      memory.request(context, null, header.shapes());
      context.db().add(args.array(), args.offset(1), args.length(1), header.allocate());
    } else {
      throw BloomCommands.NOT_FOUND;
    }
    reply.ok();
  }

  private static DumpHeader header(Args args) {
    try {
      return DumpHeader.read(args.array(), args.offset(3), args.length(3));
    } catch (IOException e) {
      throw CommandError.err("received bad data: " + e.getMessage());
    }
  }

  private static void loadBits(ExecutionContext context, Entry entry, long cursor, Args args) {
    BloomValue value = BloomCommands.KEYS.cast(entry.value());
    schemeOf(value);
    value.bitmaps().load(context, entry, cursor, args);
  }

  private static RedisScheme schemeOf(BloomValue value) {
    if (value.scheme instanceof RedisScheme scheme) {
      return scheme;
    }
    throw NO_CHUNKS;
  }
}
