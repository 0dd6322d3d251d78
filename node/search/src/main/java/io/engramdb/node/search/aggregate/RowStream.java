package io.engramdb.node.search.aggregate;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.search.expression.RowBudget;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.query.QueryDefaults;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The position of a cursor that neither sorts nor groups. It passes the matches in the order of
 * their keys, and computes rows only for the next page. For one thread at a time.
 */
public final class RowStream {
  /** For one shard and round. */
  private static final int MAX_DOCUMENTS = 4096;

  /** The rows of a round while the offset of a LIMIT discards them. */
  private static final int SKIPPED_ROWS = 256;

  private static final int SMALL_RESULT_MATCHES = 1000;
  private static final long SMALL_RESULT_BYTES = 512 << 10;

  /**
   * What the rounds repeat of the request that opened the cursor.
   *
   * @param args names the index itself, because an alias may move
   * @param fields of the schema at that time
   * @param heapBytes of the request and its parsed form
   */
  public record Origin(
      Args args, QueryDefaults defaults, int fields, boolean readsReplica, long heapBytes) {}

  private final Aggregation job;
  private final List<Pipeline.Stage> stages;
  private final Origin origin;

  /** By stage, the rows that have reached its LIMIT. */
  private final long[] arrived;

  private List<Row> rows = new ArrayList<>();
  private long rowBytes;
  private boolean completesSmallResult;
  private long wantedRows;
  private long pageRows;
  private @Nullable Bytes after;
  private long matches;
  private long filteredLate;
  private boolean exhausted;

  /** Documents examined for each wanted row. It grows while FILTER drops most of them. */
  private int documentsPerRow = 1;

  RowStream(Aggregation job, List<Pipeline.Stage> stages, Origin origin, long pageRows) {
    this.job = job;
    this.stages = stages;
    this.origin = origin;
    arrived = new long[stages.size()];
    want(pageRows, pageRows);
  }

  public Origin origin() {
    return origin;
  }

  /** The request's TIMEOUT, which applies to each page. */
  public long timeoutMs() {
    return job.timeoutMs();
  }

  /**
   * Makes the first page compute all rows if they are few. That makes its total exact despite
   * FILTER, and lets transactions read the other pages, although they cannot ask other shards.
   */
  public void completeSmallResult(boolean onSeveralShards) {
    completesSmallResult =
        onSeveralShards
            || stages.stream()
                .flatMap(stage -> stage.steps().stream())
                .anyMatch(Step.Filter.class::isInstance);
  }

  void want(long missingRows, long rowsPerPage) {
    wantedRows = missingRows;
    pageRows = rowsPerPage;
  }

  boolean isExhausted() {
    return exhausted;
  }

  /** Whether the page needs another round. */
  public boolean lacksRows() {
    return !exhausted && (rows.size() < wantedRows || rowsAhead() > 0);
  }

  /** The rows beyond the page that the next round computes; at most as many as there are. */
  private long rowsAhead() {
    if (!completesSmallResult || rows.size() < wantedRows || matches > SMALL_RESULT_MATCHES) {
      return 0;
    }
    long fitting = (SMALL_RESULT_BYTES - rowBytes) * rows.size() / Math.max(1, rowBytes);
    return Math.clamp(fitting, 0, rows.size());
  }

  /** Plans the next round. Several shards give a little more than their share, to spare a round. */
  public SliceJob nextSlice(int shards) {
    long share =
        shards <= 1
            ? wantedRows - rows.size()
            : Math.min(pageRows / shards, MAX_DOCUMENTS) * 5 / 4 + 1;
    share = Math.max(share, Math.ceilDiv(rowsAhead(), Math.max(1, shards)));
    long skipped = 0;
    for (int stage = 0; stage < arrived.length; stage++) {
      skipped += Math.max(0, limitOf(stage).offset() - arrived[stage]);
    }
    int count = Math.clamp(Math.max(share, Math.min(skipped, SKIPPED_ROWS)), 1, MAX_DOCUMENTS);
    return job.slice(
        new SliceJob.Window(
            after, count, Math.min(count * documentsPerRow, MAX_DOCUMENTS), origin.fields));
  }

  /** Takes the slices of a round, and returns the memory of the rows that it has kept. */
  public long accept(SliceJob round, List<SliceJob.Slice> slices, QueryBudget budget) {
    SliceJob.Slice slice = round.merge(slices, budget);
    matches = after == null ? slice.matches : matches;
    after = slice.last;
    exhausted = slice.last == null;
    boolean sparse = slices.stream().allMatch(each -> each.rows.size() < round.window().rows());
    documentsPerRow =
        Math.clamp(sparse ? 2L * documentsPerRow : documentsPerRow / 2, 1, MAX_DOCUMENTS);
    var rowBudget = new RowBudget(budget);
    long keptBytes = 0;
    for (Row row : slice.rows) {
      long loadedBytes = row.heapBytes();
      if (passes(row, rowBudget)) {
        budget.reserve(Math.max(0, row.heapBytes() - loadedBytes));
        keptBytes += row.heapBytes();
        rows.add(row);
      }
      rowBudget.endRow();
    }
    if (slice.last == null) {
      matches = arrived[0] - filteredLate;
    }
    rowBytes += keptBytes;
    return keptBytes;
  }

  /** The shards have run the steps of the first stage. */
  private boolean passes(Row row, RowBudget budget) {
    for (int stage = 0; stage < arrived.length; stage++) {
      if (stage > 0 && !stages.get(stage).passes(row, budget)) {
        filteredLate++;
        return false;
      }
      Arrangement limit = limitOf(stage);
      long position = arrived[stage]++;
      boolean limited = limit.end() < Arrangement.UNLIMITED;
      exhausted |= limited && position + 1 >= limit.end();
      if (position < limit.offset() || (limited && position >= limit.end())) {
        return false;
      }
    }
    return true;
  }

  private Arrangement limitOf(int stage) {
    return (Arrangement) stages.get(stage).barrier();
  }

  /** Hands over the rows so far as the result of the request, which opens the cursor. */
  public AggregateResult firstResult() {
    return job.resultOf(matches, drain(), this);
  }

  List<Row> drain() {
    List<Row> drained = rows;
    rows = new ArrayList<>();
    rowBytes = 0;
    completesSmallResult = false;
    return drained;
  }
}
