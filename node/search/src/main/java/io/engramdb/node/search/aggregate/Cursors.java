package io.engramdb.node.search.aggregate;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.results.ReplyShape;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The open cursors of one node. Each holds unread rows: all those of a finished aggregation, or the
 * few that its {@link RowStream} has computed ahead. Only the shard thread uses this class.
 *
 * <p>An id holds the tag of its node above 32 random bits, which keeps it exact in JavaScript.
 */
public final class Cursors {
  public static final int TAG_BITS = 20;
  public static final int MAX_CURSORS = 4096;
  private static final int DEFAULT_PAGE_ROWS = 1000;
  private static final long MAX_IDLE_MS = 300_000;
  private static final int CURSOR_BYTES = 512;
  private static final int COLUMN_BYTES = 128;

  /** The arguments of WITHCURSOR; 0 stands for the default. */
  record Request(long count, long maxIdleMs) {
    long pageRows() {
      return count == 0 ? DEFAULT_PAGE_ROWS : count;
    }
  }

  /** A reply to WITHCURSOR or FT.CURSOR READ. The id is 0 after the last page. */
  public record Page(AggregateResult rows, long cursorId) {
    public void write(ReplyWriter reply, ReplyShape shape) {
      reply.array(2);
      rows.write(reply, shape);
      reply.integer(cursorId);
    }
  }

  private static final class Cursor {
    final long indexId;
    final String user;
    final Columns columns;
    final ArrayDeque<Row> rows;
    final @Nullable RowStream stream;
    final long maxIdleMs;

    /** Whether a read has the stream, which other threads then change. */
    boolean filling;

    long pageRows;
    long usedAtMs;
    long heapBytes;

    Cursor(long indexId, String user, AggregateResult result) {
      Request request = result.cursor == null ? new Request(0, 0) : result.cursor;
      this.indexId = indexId;
      this.user = user;
      columns = result.columns;
      rows = new ArrayDeque<>(result.rows);
      maxIdleMs = request.maxIdleMs == 0 ? MAX_IDLE_MS : Math.min(request.maxIdleMs, MAX_IDLE_MS);
      pageRows = request.pageRows();
      stream = result.rest;
    }

    boolean hasExpired(long nowMs) {
      return !filling && nowMs - usedAtMs > maxIdleMs;
    }

    boolean endsWith(int takenRows) {
      return takenRows < pageRows && (stream == null || (!filling && stream.isExhausted()));
    }
  }

  private final QueryMemory memory;
  private final QueryBudget budget;
  private final LongSupplier clockMs;
  private final Map<Long, Cursor> cursors = new HashMap<>();
  private long heapBytes;

  public Cursors(QueryMemory memory, LongSupplier clockMs) {
    this.memory = memory;
    this.clockMs = clockMs;
    budget = new QueryBudget(memory, 0);
  }

  /** The tag of the node that opened a cursor. */
  public static int ownerOf(long id) {
    return (int) (id >>> Integer.SIZE) & ((1 << TAG_BITS) - 1);
  }

  public long countOf(long indexId) {
    return cursors.values().stream().filter(cursor -> cursor.indexId == indexId).count();
  }

  public int size() {
    return cursors.size();
  }

  /**
   * Returns the first page of a result that {@link AggregateResult#wantsCursor}, and keeps the
   * rest. As in RediSearch, a full page leaves the cursor open even if no row follows.
   *
   * @param queryBudget holds the result's memory, and hands over that of the rest
   * @throws CommandError if there are too many cursors, or they hold too much memory
   */
  public Page open(
      AggregateResult result, QueryBudget queryBudget, int ownerTag, long indexId, String user) {
    var cursor = new Cursor(indexId, user, result);
    var page = new AggregateResult(result.total, result.columns, takePage(cursor), null);
    if (cursor.endsWith(page.rows.size())) {
      return new Page(page, 0);
    }
    long restBytes = result.heapBytes - page.heapBytes;
    return new Page(page, keep(cursor, result, restBytes, queryBudget, ownerTag));
  }

  /** As {@link #open}, but keeps all rows, even none, and returns the cursor's id. */
  public long openUnread(
      AggregateResult result, QueryBudget queryBudget, int ownerTag, long indexId, String user) {
    var cursor = new Cursor(indexId, user, result);
    cursor.usedAtMs = clockMs.getAsLong();
    return keep(cursor, result, result.heapBytes, queryBudget, ownerTag);
  }

  private long keep(
      Cursor cursor,
      AggregateResult result,
      long restBytes,
      QueryBudget queryBudget,
      int ownerTag) {
    cursor.heapBytes =
        CURSOR_BYTES + restBytes + (result.rest == null ? 0 : result.rest.origin().heapBytes());
    for (Columns.Column column : result.columns.all()) {
      cursor.heapBytes += COLUMN_BYTES + column.name().length();
    }
    expire();
    if (cursors.size() >= MAX_CURSORS) {
      throw SearchErrors.of("Too many cursors allocated: the limit is " + MAX_CURSORS);
    }
    // Abandoned cursors must leave room for other queries.
    if (heapBytes + cursor.heapBytes > memory.limitBytes() / 4 * 3) {
      throw CommandError.DOES_NOT_FIT;
    }
    queryBudget.release(restBytes);
    budget.reserve(cursor.heapBytes);
    heapBytes += cursor.heapBytes;
    long id;
    do {
      id = (long) ownerTag << Integer.SIZE | ThreadLocalRandom.current().nextLong(1, 1L << 32);
    } while (cursors.putIfAbsent(id, cursor) != null);
    return id;
  }

  /**
   * Lends the stream of a cursor that lacks rows for its next page, until {@link #endFill}.
   *
   * @return null if {@link #read} can go ahead
   * @throws CommandError as {@link #read} does
   */
  public @Nullable RowStream beginFill(long id, long indexId, String user, long count) {
    Cursor cursor = findIdle(id, indexId, user, count);
    RowStream stream = cursor.stream;
    if (stream == null || stream.isExhausted() || cursor.rows.size() >= cursor.pageRows) {
      return null;
    }
    stream.want(cursor.pageRows - cursor.rows.size(), cursor.pageRows);
    cursor.filling = true;
    return stream;
  }

  /**
   * Takes over the rows of the stream, unless the cursor has been closed.
   *
   * @throws CommandError if they do not fit, after which the cursor must be closed
   */
  public void endFill(long id) {
    Cursor cursor = cursors.get(id);
    if (cursor != null && cursor.stream != null) {
      cursor.filling = false;
      cursor.usedAtMs = clockMs.getAsLong();
      List<Row> rows = cursor.stream.drain();
      long bytes = Row.heapBytes(rows);
      budget.reserve(bytes);
      heapBytes += bytes;
      cursor.heapBytes += bytes;
      cursor.rows.addAll(rows);
    }
  }

  private Cursor findIdle(long id, long indexId, String user, long count) {
    Cursor cursor = find(id, indexId, user);
    if (cursor == null || cursor.filling) {
      throw SearchErrors.of(
          cursor == null ? "Cursor not found" : "Cursor is being read by another client");
    }
    cursor.pageRows = count > 0 ? count : cursor.pageRows;
    return cursor;
  }

  /**
   * Takes the next page.
   *
   * @param count the rows of this page and of later ones; 0 keeps the number
   * @throws CommandError unless this user has such a cursor on this index
   */
  public Page read(long id, long indexId, String user, long count) {
    Cursor cursor = findIdle(id, indexId, user, count);
    List<Row> rows = takePage(cursor);
    var page = new AggregateResult(rows.size(), cursor.columns, rows, null);
    boolean ends = cursor.endsWith(rows.size());
    release(cursor, ends ? cursor.heapBytes : page.heapBytes);
    if (ends) {
      cursors.remove(id);
    }
    return new Page(page, ends ? 0 : id);
  }

  /**
   * Closes a cursor.
   *
   * @throws CommandError unless this user has such a cursor on this index
   */
  public void delete(long id, long indexId, String user) {
    if (find(id, indexId, user) == null) {
      throw SearchErrors.of("Cursor does not exist");
    }
    close(id);
  }

  /** Closes a cursor, if it is open. */
  public void close(long id) {
    Cursor cursor = cursors.remove(id);
    if (cursor != null) {
      release(cursor, cursor.heapBytes);
    }
  }

  /** Closes the cursors that have been idle too long. The owner calls it about once a second. */
  public void expire() {
    long nowMs = clockMs.getAsLong();
    closeIf(cursor -> cursor.hasExpired(nowMs));
  }

  /** Closes the cursors of the indexes whose ids fail the test. */
  public void retainIndexes(LongPredicate exists) {
    closeIf(cursor -> !exists.test(cursor.indexId));
  }

  private void closeIf(Predicate<Cursor> test) {
    for (var open = cursors.values().iterator(); open.hasNext(); ) {
      Cursor cursor = open.next();
      if (test.test(cursor)) {
        release(cursor, cursor.heapBytes);
        open.remove();
      }
    }
  }

  private @Nullable Cursor find(long id, long indexId, String user) {
    Cursor cursor = cursors.get(id);
    return cursor != null
            && cursor.indexId == indexId
            && cursor.user.equals(user)
            && !cursor.hasExpired(clockMs.getAsLong())
        ? cursor
        : null;
  }

  private List<Row> takePage(Cursor cursor) {
    cursor.usedAtMs = clockMs.getAsLong();
    List<Row> page = new ArrayList<>();
    while (page.size() < cursor.pageRows && !cursor.rows.isEmpty()) {
      page.add(cursor.rows.removeFirst());
    }
    return page;
  }

  private void release(Cursor cursor, long bytes) {
    budget.release(bytes);
    heapBytes -= bytes;
    cursor.heapBytes -= bytes;
  }
}
