package io.engramdb.node.search.aggregate;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.expression.RowBudget;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.ContentNeeds;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchJob;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.model.Value;
import io.engramdb.node.search.results.PartReader;
import io.engramdb.node.search.results.PartWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One round of a {@link RowStream}: each shard returns the rows of its next keys. Shards keep no
 * state between rounds, so a failover or a slot move costs the cursor nothing.
 */
public final class SliceJob implements SearchJob<SliceJob.Slice, SliceJob.Slice> {

  /**
   * What each shard contributes.
   *
   * @param after the last key of the earlier rounds; null at first
   * @param rows it returns at most so many
   * @param documents it examines at most so many, which FILTER may drop
   * @param fields how many the schema had when the cursor was opened, because rows depend on that
   */
  public record Window(@Nullable Bytes after, int rows, int documents, int fields) {}

  /** The rows of consecutive keys, of one shard or of all. */
  public static final class Slice {
    /** All matches of the query, if this is the first round. */
    final long matches;

    final List<Row> rows;

    /** The last key that it covers; null if no match follows. */
    final @Nullable Bytes last;

    private Slice(long matches, List<Row> rows, @Nullable Bytes last) {
      this.matches = matches;
      this.rows = rows;
      this.last = last;
    }
  }

  private final Aggregation whole;
  private final RowLoader loader;
  private final Pipeline.Stage stage;
  private final Window window;
  private final Selection selection;

  SliceJob(Aggregation whole, RowLoader loader, Pipeline.Stage stage, Window window) {
    this.whole = whole;
    this.loader = loader;
    this.stage = stage;
    this.window = window;
    selection =
        whole.selection().withLimit(window.documents).paged(new Selection.KeyPage(window.after));
  }

  public Window window() {
    return window;
  }

  @Override
  public Selection selection() {
    return selection;
  }

  @Override
  public ContentNeeds needs() {
    return whole.needs();
  }

  @Override
  public boolean buildsInLinearTime() {
    return false;
  }

  @Override
  public long timeoutMs() {
    return whole.timeoutMs();
  }

  @Override
  public PartBuilder<Slice> newPart(long total, QueryBudget budget) {
    var ledger = new Ledger(budget);
    var rowBudget = new RowBudget(budget);
    List<Row> rows = new ArrayList<>();
    return new PartBuilder<>() {
      private int examined;
      private @Nullable Bytes last;

      @Override
      public void add(Hit hit, Content content) {
        if (rows.size() == window.rows) {
          return;
        }
        examined++;
        last = hit.key();
        Row row = loader.row(hit, content, rowBudget);
        if (stage.passes(row, rowBudget)) {
          ledger.reserve(row.heapBytes());
          rows.add(row);
        }
        rowBudget.endRow();
      }

      @Override
      public Slice build() {
        boolean full = rows.size() == window.rows || examined == window.documents;
        return new Slice(total, rows, full ? last : null);
      }
    };
  }

  @Override
  public byte[] encode(Slice slice, QueryBudget budget) {
    var writer = new PartWriter(budget);
    writer.integer(slice.matches);
    writer.value(slice.last == null ? Value.NULL : new Value.Text(slice.last));
    writer.integer(slice.rows.size());
    slice.rows.forEach(row -> row.write(writer));
    return writer.finish();
  }

  @Override
  public Slice decode(byte[] encoded, QueryBudget budget) {
    var reader = new PartReader(encoded, budget);
    long matches = reader.integer();
    Bytes last = reader.value() instanceof Value.Text(Bytes key) ? key : null;
    int count = reader.count();
    int width = loader.columns().width();
    budget.reserve(count * Row.shellBytes(width));
    List<Row> rows = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      rows.add(Row.read(reader, width));
    }
    reader.finish();
    return new Slice(matches, rows, last);
  }

  /**
   * Keeps the rows up to the key that every shard has reached. The next round repeats the others.
   */
  @Override
  public Slice merge(List<Slice> slices, QueryBudget budget) {
    Bytes last =
        slices.stream()
            .map(slice -> slice.last)
            .filter(Objects::nonNull)
            .min(Comparator.naturalOrder())
            .orElse(null);
    List<Row> rows =
        slices.stream()
            .flatMap(slice -> slice.rows.stream())
            .filter(row -> last == null || keyOf(row).compareTo(last) <= 0)
            .sorted(Comparator.comparing(SliceJob::keyOf))
            .toList();
    return new Slice(slices.stream().mapToLong(slice -> slice.matches).sum(), rows, last);
  }

  private static Bytes keyOf(Row row) {
    return ((Value.Text) row.identity).value();
  }
}
