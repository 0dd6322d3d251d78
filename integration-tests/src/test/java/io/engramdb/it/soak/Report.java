package io.engramdb.it.soak;

import io.engramdb.it.history.HistoryMetrics;
import io.engramdb.it.history.Operation;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The totals of a soak test. */
final class Report {
  private final Map<Fault, List<Long>> outagesMs = new EnumMap<>(Fault.class);
  private final Map<Route, Long> reads = new EnumMap<>(Route.class);
  private long operations;
  private long unknownWrites;
  private long lostWrites;
  private long staleReads;
  private long terms;
  private long elections;

  /** The elections before the first fault do not count. */
  void startAt(long termSum) {
    terms = termSum;
  }

  /** Adds a round, after which the shards' terms have the given sum, and returns its summary. */
  String addRound(Fault fault, List<Operation> history, long termSum) {
    long outageMs = HistoryMetrics.longestOutage(history).toMillis();
    outagesMs.computeIfAbsent(fault, _ -> new ArrayList<>()).add(outageMs);
    operations += history.size();
    unknownWrites += history.stream().filter(op -> !op.isKnown()).count();
    staleReads += HistoryMetrics.staleReads(history);
    long newTerms = termSum - terms;
    terms = termSum;
    elections += newTerms;
    return String.format(
        Locale.ROOT,
        "%5d operations, outage %5d ms, %d elections",
        history.size(),
        outageMs,
        newTerms);
  }

  void addReads(Map<Route, Long> counts) {
    counts.forEach((route, count) -> reads.merge(route, count, Long::sum));
  }

  void addLostWrites(long count) {
    lostWrites += count;
  }

  void print() {
    System.out.printf(
        "%n%-26s %5s %16s %16s%n", "fault", "count", "median outage", "longest outage");
    outagesMs.forEach(
        (fault, outages) -> {
          List<Long> sorted = outages.stream().sorted().toList();
          System.out.printf(
              Locale.ROOT,
              "%-26s %5d %13d ms %13d ms%n",
              SoakOptions.label(fault),
              sorted.size(),
              sorted.get(sorted.size() / 2),
              sorted.getLast());
        });
    long longestMs = outagesMs.values().stream().flatMap(List::stream).reduce(0L, Math::max);
    System.out.printf(
        Locale.ROOT,
        "%noperations checked: %d (%d of unknown outcome)%n",
        operations,
        unknownWrites);
    reads.forEach(
        (route, count) ->
            System.out.printf(Locale.ROOT, "%s reads: %d%n", SoakOptions.label(route), count));
    System.out.printf(
        Locale.ROOT,
        "lost writes: %d%nstale reads: %d%nelections: %d%nlongest outage: %d ms%n",
        lostWrites,
        staleReads,
        elections,
        longestMs);
  }
}
