package io.engramdb.node.timeseries;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Keyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A parsed label query. Each shard makes a {@link Selection} for it, and a {@link LabelReply}
 * merges their parts. Immutable, so any thread may use it.
 */
public final class LabelQuery {
  /** What a query returns of each series. */
  public enum Kind {
    KEYS,
    LAST,
    RANGE,
    REVERSE_RANGE
  }

  /** A millisecond or two. */
  private static final long QUICK_STEPS = 1 << 18;

  /** The words that end the list of SELECTED_LABELS. */
  private static final List<String> KEYWORDS =
      List.of(
          "FILTER",
          "AGGREGATION",
          "ALIGN",
          "BUCKETTIMESTAMP",
          "COUNT",
          "EMPTY",
          "FILTER_BY_TS",
          "FILTER_BY_VALUE",
          "GROUPBY",
          "LATEST",
          "WITHLABELS");

  private final Kind kind;
  private final Args args;
  final List<LabelFilter> filters = new ArrayList<>();
  final List<byte[]> selectedLabels = new ArrayList<>();

  /** Null unless the kind is a range. */
  final @Nullable RangeQuery range;

  boolean latest;
  boolean withLabels;

  // Both are null without GROUPBY.
  byte @Nullable [] groupLabel;
  @Nullable Aggregator reducer;

  /**
   * Parses a request, of which it keeps a copy.
   *
   * @param memory receives what the parsed form takes beyond twice the request
   */
  public LabelQuery(Kind kind, Args request, LongConsumer memory) {
    this.kind = kind;
    args = request.detached();
    boolean isRange = kind == Kind.RANGE || kind == Kind.REVERSE_RANGE;
    range = isRange ? new RangeQuery(args, 1, kind == Kind.REVERSE_RANGE) : null;
    boolean inFilters = kind == Kind.KEYS;
    int at = isRange ? 3 : 1;
    while (at < args.count()) {
      int next = kind == Kind.KEYS ? at : parseOption(at);
      if (next == at && kind != Kind.KEYS && args.is(at, "FILTER")) {
        inFilters = true;
      } else if (next == at && inFilters) {
        filters.add(LabelFilter.parse(args.copy(at), memory));
      } else if (next == at) {
        throw SeriesErrors.unknownOption(args, at);
      }
      at = Math.max(next, at + 1);
    }
    finish();
  }

  /** Returns the word after the option, or the same word if it is none. */
  private int parseOption(int at) {
    if (args.is(at, "LATEST")) {
      latest = true;
      return at + 1;
    } else if (args.is(at, "WITHLABELS")) {
      withLabels = true;
      return at + 1;
    } else if (args.is(at, "SELECTED_LABELS")) {
      return parseSelectedLabels(at + 1);
    } else if (range == null) {
      return at;
    } else if (!args.is(at, "GROUPBY")) {
      return range.parseOption(args, at);
    }
    if (at + 3 >= args.count() || !args.is(at + 2, "REDUCE")) {
      throw SeriesErrors.malformed("GROUPBY");
    }
    groupLabel = args.copy(at + 1);
    reducer = Aggregator.named(args.briefToZero(at + 3));
    if (reducer == null
        || List.of(Aggregator.FIRST, Aggregator.LAST, Aggregator.TWA).contains(reducer)) {
      throw SeriesErrors.of("Invalid reducer type");
    }
    return at + 4;
  }

  /** The first word is a label in any case, unless it is FILTER. */
  private int parseSelectedLabels(int first) {
    if (first == args.count() || args.is(first, "FILTER")) {
      throw SeriesErrors.of("SELECTED_LABELS should have at least 1 parameter");
    }
    int at = first;
    do {
      selectedLabels.add(args.copy(at++));
    } while (at < args.count() && !isKeyword(at));
    return at;
  }

  private boolean isKeyword(int word) {
    for (String keyword : KEYWORDS) {
      if (args.is(word, keyword)) {
        return true;
      }
    }
    return false;
  }

  private void finish() {
    if (filters.isEmpty()) {
      throw SeriesErrors.of("missing labels for filter argument");
    } else if (filters.stream().noneMatch(LabelFilter::isPositive)) {
      throw SeriesErrors.of("please provide at least one matcher");
    } else if (withLabels && !selectedLabels.isEmpty()) {
      throw SeriesErrors.of("cannot accept WITHLABELS and SELECTED_LABELS together");
    } else if (range != null && reducer != null && range.width() > 1) {
      throw SeriesErrors.of("GROUPBY is not allowed when multiple aggregators are specified");
    } else if (range != null) {
      range.finish(args);
    }
  }

  public Kind kind() {
    return kind;
  }

  public Args args() {
    return args;
  }

  boolean needsLabels() {
    return withLabels || !selectedLabels.isEmpty() || groupLabel != null;
  }

  /** Answers within the running command, on a node that has all slots. */
  public void run(ExecutionContext context, ReplyWriter reply) {
    run(context, reply, LimitedEffort.ofCommand(context, LimitedEffort.MAX_STEPS));
  }

  /** As {@link #run}, but writes nothing and returns false unless that takes little time. */
  public boolean runIfQuick(ExecutionContext context, ReplyWriter reply) {
    LimitedEffort effort = LimitedEffort.ofCommand(context, QUICK_STEPS);
    try {
      run(context, reply, effort);
      return true;
    } catch (CommandError error) {
      if (effort.isExhausted()) {
        return false;
      }
      throw error;
    }
  }

  private void run(ExecutionContext context, ReplyWriter reply, Effort effort) {
    Keyspace database = context.db();
    // The reply then waits for all earlier writes, since any of them may have changed the index.
    var _ = database.countKeys();
    try (Selection selection = new Selection(this, effort)) {
      selection.select(database, database::find);
      new LabelReply(this, List.of(selection.evaluate()), effort).write(context.client(), reply);
    }
  }
}
