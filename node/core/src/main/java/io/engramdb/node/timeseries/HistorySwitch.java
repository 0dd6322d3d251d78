package io.engramdb.node.timeseries;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.OperationRecorder;
import io.engramdb.node.command.VersionRefusal;
import io.engramdb.node.engine.Entry;
import java.io.IOException;
import java.util.List;

/**
 * Switches a series to {@linkplain Series#keepsHistory keeping its history}. Replay cannot ask the
 * feature version, so the primary logs the switch as {@code TS._LOAD key HISTORY}. A divided series
 * also sends the folds of its rules, as a further argument.
 */
final class HistorySwitch {
  static final FeatureVersion REQUIRED_VERSION = FeatureVersion.EXTENDED_TRANSACTIONS;
  static final byte[] WORD = Words.ascii("HISTORY");

  private static final String SUBJECT = "the history of a series";
  private static final int FOLDS_WORD = 3;

  private HistorySwitch() {}

  /** Whether the series must switch before it takes a sample, because that will hide another. */
  static boolean isDue(ExecutionContext context, Series series, long time) {
    long retention = series.settings.retention();
    return !series.keepsHistory()
        && retention > 0
        && time > series.samples.lastTime
        && !series.samples.isEmpty()
        && !RequestKind.isEffect(context)
        && context.keyspaces().features().current().supportsSeriesHistory()
        // The first check needs no decoded block.
        && time - retention > series.samples.firstTime()
        && time - retention > series.samples.ceiling(series.limit())
        && allRegionsSupportIt(context);
  }

  private static boolean allRegionsSupportIt(ExecutionContext context) {
    OperationRecorder operations = context.operations();
    return operations == null || operations.supportsSeriesHistory();
  }

  /** Call it before the sample is reported or logged. */
  static void beginIfDue(ExecutionContext context, Entry entry, Series series, long time) {
    if (isDue(context, series, time)) {
      OperationRecorder operations = context.operations();
      if (operations != null) {
        operations.report(Args.of(Words.command("ts._load", series.key, List.of(WORD))));
      }
      context.db().edit(entry);
      series.beginHistory();
      Words.log(context, "ts._load", series.key, List.of(WORD));
    }
  }

  /** {@code TS._LOAD key HISTORY [folds]}. */
  static void load(ExecutionContext context, Entry entry, Series series, Args args)
      throws IOException {
    SeriesFormat.require(args.count() <= FOLDS_WORD + 1, "the number of arguments");
    if (!context.replaying()) {
      VersionRefusal.require(SUBJECT, REQUIRED_VERSION, context.keyspaces().features().current());
    }
    if (!allRegionsSupportIt(context)) {
      throw VersionRefusal.inRegions(SUBJECT, REQUIRED_VERSION);
    }
    boolean hasFolds = args.count() > FOLDS_WORD;
    List<Fold> folds = hasFolds ? Fold.decode(args.copy(FOLDS_WORD), series.rules) : List.of();
    context.db().edit(entry);
    series.beginHistory();
    for (int i = 0; i < folds.size(); i++) {
      series.rules.get(i).replaceFold(folds.get(i), series.samples);
    }
  }
}
