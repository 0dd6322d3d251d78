package io.engramdb.node.sketch;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ByteDifference;
import io.engramdb.node.engine.value.ValueLoan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The tables of a Bloom or cuckoo filter as SCANDUMP and LOADCHUNK see them. The cursor of a chunk
 * is one more than the offset of its end in the concatenated tables.
 *
 * @param loan the value's loan, which may begin with the edit
 */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
public record ChunkedArrays(List<byte[]> tables, Supplier<@Nullable ValueLoan> loan) {
  /** The cursor of the first chunk, which holds the parameters. */
  public static final long HEADER_CURSOR = 1;

  private static final int MAX_CHUNK_BYTES = 16 << 20;

  private static final CommandError BAD_DATA = CommandError.err("received bad data");
  private static final CommandError NO_FILTER = CommandError.err("invalid offset - no link found");
  private static final CommandError TOO_BIG =
      CommandError.err("invalid chunk - Too big for current filter");

  /** Writes the next cursor and its chunk, or returns false if none follows this cursor. */
  public boolean writeNext(long cursor, ReplyWriter reply) {
    Place place = locate(cursor);
    if (place == null) {
      return false;
    }
    int length = Math.min(MAX_CHUNK_BYTES, place.remaining());
    reply.integer(cursor + length);
    reply.bulk(place.table, place.offset, length);
    return true;
  }

  /** Copies the data of {@code LOADCHUNK key cursor data} into the entry's value. */
  public void load(ExecutionContext context, Entry entry, long cursor, Args args) {
    int length = args.length(3);
    if (cursor <= length) {
      throw BAD_DATA;
    }
    Place place = locate(cursor - length);
    if (place == null) {
      throw NO_FILTER;
    }
    if (length > place.remaining()) {
      throw TOO_BIG;
    }
    context.db().edit(entry);
    ValueLoan open = loan.get();
    if (open != null) {
      open.saveBytes(place.table, place.offset, length);
    }
    System.arraycopy(args.array(), args.offset(3), place.table, place.offset, length);
  }

  /** The LOADCHUNK commands that turn older tables of the same lengths into these. */
  public List<byte[][]> commandsFrom(byte[] name, byte[] key, ChunkedArrays older) {
    List<byte[][]> commands = new ArrayList<>();
    int maxGap = ByteDifference.COMMAND_BYTES + key.length;
    long cursor = HEADER_CURSOR;
    for (int i = 0; i < tables.size(); i++) {
      byte[] table = tables.get(i);
      for (ByteDifference.Range range :
          ByteDifference.of(older.tables.get(i), table.length, table, table.length, maxGap)) {
        byte[] chunk = Arrays.copyOfRange(table, range.from(), range.to());
        commands.add(new byte[][] {name, key, Numbers.bytes(cursor + range.to()), chunk});
      }
      cursor += table.length;
    }
    return commands;
  }

  /** Where the chunk after that cursor starts, or null if there is none. */
  private @Nullable Place locate(long cursor) {
    if (cursor < HEADER_CURSOR) {
      return null;
    }
    long offset = cursor - HEADER_CURSOR;
    for (byte[] table : tables) {
      if (offset < table.length) {
        return new Place(table, (int) offset);
      }
      offset -= table.length;
    }
    return null;
  }

  private static final class Place {
    final byte[] table;
    final int offset;

    Place(byte[] table, int offset) {
      this.table = table;
      this.offset = offset;
    }

    int remaining() {
      return table.length - offset;
    }
  }
}
