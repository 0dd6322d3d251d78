package io.engramdb.node.bloom;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * {@code BF.SCANDUMP} and {@code BF.LOADCHUNK}. The cursor of a chunk is one more than the offset
 * of its end in the concatenated bitmaps, and that of the header is 1.
 */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
record Chunks(FilterMemory memory) {
  private static final int MAX_CHUNK_BYTES = 16 << 20;
  private static final long HEADER_CURSOR = 1;

  private static final CommandError BAD_CURSOR =
      CommandError.err("Second argument must be numeric");
  private static final CommandError BAD_DATA = CommandError.err("received bad data");
  private static final CommandError NO_FILTER = CommandError.err("invalid offset - no link found");
  private static final CommandError TOO_BIG =
      CommandError.err("invalid chunk - Too big for current filter");
  private static final CommandError NO_CHUNKS =
      CommandError.err("a filter with valkey-bloom's hashing has no chunks; use DUMP and RESTORE");

  private record Place(Filter filter, int offset) {
    int remaining() {
      return filter.bitmap.length - offset;
    }
  }

  /** {@code BF.SCANDUMP key cursor}. */
  static void scan(ExecutionContext context, Args args, ReplyWriter reply) {
    BloomValue value = BloomCommands.require(context, args);
    RedisScheme scheme = schemeOf(value);
    long cursor = args.longAt(2, BAD_CURSOR);
    Place place = locate(value, cursor);
    reply.array(2);
    if (cursor == 0) {
      reply.integer(HEADER_CURSOR);
      reply.bulk(DumpHeader.write(scheme, value));
    } else if (place != null) {
      int length = Math.min(MAX_CHUNK_BYTES, place.remaining());
      reply.integer(cursor + length);
      reply.bulk(place.filter().bitmap, place.offset(), length);
    } else {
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
    BloomValue value = BloomCommands.asFilter(entry.value());
    schemeOf(value);
    int length = args.length(3);
    if (cursor <= length) {
      throw BAD_DATA;
    }
    Place place = locate(value, cursor - length);
    if (place == null) {
      throw NO_FILTER;
    }
    if (length > place.remaining()) {
      throw TOO_BIG;
    }
    context.db().edit(entry);
    System.arraycopy(args.array(), args.offset(3), place.filter().bitmap, place.offset(), length);
  }

  private static RedisScheme schemeOf(BloomValue value) {
    if (value.scheme instanceof RedisScheme scheme) {
      return scheme;
    }
    throw NO_CHUNKS;
  }

  /** Where the chunk after that cursor starts, or null if there is none. */
  private static @Nullable Place locate(BloomValue value, long cursor) {
    if (cursor < HEADER_CURSOR) {
      return null;
    }
    long offset = cursor - HEADER_CURSOR;
    for (Filter filter : value.filters()) {
      if (offset < filter.bitmap.length) {
        return new Place(filter, (int) offset);
      }
      offset -= filter.bitmap.length;
    }
    return null;
  }
}
