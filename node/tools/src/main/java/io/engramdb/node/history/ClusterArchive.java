package io.engramdb.node.history;

import io.engramdb.node.restore.ShardArchives;
import io.engramdb.snapshot.archive.ArchiveException;
import io.engramdb.snapshot.archive.LogArchive;
import io.engramdb.snapshot.restore.ArchiveClock;
import io.engramdb.snapshot.restore.RestorePlanner;
import io.engramdb.snapshot.restore.RestorePlanner.Coverage;
import io.engramdb.snapshot.time.Occurrence;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides which periods the archives of all shards cover together, and plans how to read them. */
public final class ClusterArchive {
  private static final long NEVER = Long.MAX_VALUE;

  private final List<Listing> listings = new ArrayList<>();
  private final List<String> wantedHistories;

  /** A shard's store and its histories; a shard that was removed may have none. */
  private record Listing(
      ShardArchives.Shard shard, RestorePlanner planner, List<Coverage> histories) {}

  /**
   * A period whose writes are all archived; both ends are included.
   *
   * @param fromMs 0 for the creation of the cluster
   * @param followsGap whether older changes were left out because of a gap in the archive
   * @param fromUser whether a user named the start. Otherwise it means its first occurrence
   * @param toUser whether a user named the end. Otherwise it means its last occurrence
   */
  public record Period(
      long fromMs, long toMs, boolean followsGap, boolean fromUser, boolean toUser) {
    /** Includes every occurrence of these times, if the clocks were set back. */
    public Period widest() {
      return new Period(fromMs, toMs, followsGap, false, false);
    }
  }

  /**
   * Lists the stores.
   *
   * @param wantedHistories prefixes of ids that choose among the histories of a store
   */
  public ClusterArchive(ShardArchives archives, List<String> wantedHistories) throws IOException {
    this(archives, wantedHistories, Occurrence.ONLY);
  }

  /** The same with a choice for times that a step of the clocks has made unclear. */
  public ClusterArchive(ShardArchives archives, List<String> wantedHistories, Occurrence occurrence)
      throws IOException {
    this.wantedHistories = wantedHistories;
    for (ShardArchives.Shard shard : archives.shards()) {
      RestorePlanner planner = new RestorePlanner(shard.store(), null, occurrence);
      boolean archived = !shard.store().archive().histories().isEmpty();
      if (!archived && shard.removedMs() == NEVER) {
        throw new ArchiveException(
            shard.store().description()
                + " has no archived log: the archive is off, or has not been written yet"
                + " (see: engram snapshot archive)");
      }
      listings.add(new Listing(shard, planner, archived ? planner.coverage() : List.of()));
    }
    for (String id : wantedHistories) {
      if (listings.stream()
          .flatMap(listing -> listing.histories().stream())
          .noneMatch(each -> matches(each, id))) {
        throw new ArchiveException("the store has no history " + id);
      }
    }
  }

  private static boolean matches(Coverage coverage, String id) {
    return coverage.history().toString().startsWith(id)
        || coverage.history().incarnation().toString().startsWith(id);
  }

  /**
   * Returns the period between two times. A missing one extends it as far as it is complete.
   *
   * @throws ArchiveException if the archive does not cover a given time
   */
  public Period period(@Nullable Long fromMs, @Nullable Long toMs) throws IOException {
    long first = 0;
    long gapFree = 0;
    long last = NEVER;
    long lastOfRemoved = 0;
    for (Listing listing : listings) {
      Coverage coverage = choose(listing, fromMs, toMs);
      long removedMs = listing.shard().removedMs();
      first = Math.max(first, Math.min(removedMs, coverage == null ? NEVER : coverage.fromMs()));
      if (coverage != null) {
        gapFree = Math.max(gapFree, Math.min(removedMs, coverage.gapFreeFromMs()));
        last = removedMs == NEVER ? Math.min(last, coverage.toMs()) : last;
        lastOfRemoved = Math.max(lastOfRemoved, coverage.toMs());
      }
    }
    last = last == NEVER ? lastOfRemoved : last;
    if (first == NEVER) {
      throw new ArchiveException("the store has no snapshot that the archived log continues");
    }
    long end = toMs == null ? last : toMs;
    boolean followsGap = fromMs == null && gapFree > first && gapFree - 1 <= end;
    long start = fromMs != null ? fromMs : followsGap ? gapFree : first;
    // The state at a snapshot is known a millisecond before the first write after it.
    if ((end > last && !wasReachedBeforeStep(end)) || start > end + 1) {
      throw notCovered(end > last || fromMs == null ? end : start, first, last);
    }
    if (start < first) {
      throw notCovered(Math.min(start, end), first, last);
    }
    return new Period(start, end, followsGap, fromMs != null, toMs != null);
  }

  /** Whether every shard's clock has shown this time before it was set back. */
  private boolean wasReachedBeforeStep(long ms) throws IOException {
    List<ArchiveClock> clocks = clocks(null, ms);
    boolean reached = !clocks.isEmpty();
    for (ArchiveClock clock : clocks) {
      reached &= clock.reaches(ms);
    }
    return reached;
  }

  /** Describes the archived steps of the clock, on the first shard that has any. */
  public List<String> clockSteps(Period period) throws IOException {
    return clocks(period.fromMs(), period.toMs()).stream()
        .map(ArchiveClock::steps)
        .filter(steps -> !steps.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  private List<ArchiveClock> clocks(@Nullable Long fromMs, long toMs) throws IOException {
    List<ArchiveClock> clocks = new ArrayList<>();
    for (Listing listing : listings) {
      Coverage coverage = choose(listing, fromMs, toMs);
      if (coverage != null && listing.shard().removedMs() == NEVER) {
        clocks.add(listing.planner().clock(coverage.history()));
      }
    }
    return clocks;
  }

  /** Returns the empty period whose plans lead to the state at a time; null means the newest. */
  public Period moment(@Nullable Long timeMs) throws IOException {
    long ms = timeMs != null ? timeMs : period(null, null).toMs();
    Period moment = period(ms + 1, ms);
    return timeMs == null ? moment.widest() : moment;
  }

  private static ArchiveException notCovered(long timeMs, long firstMs, long lastMs) {
    return new ArchiveException(
        "the archive does not cover %s; it reaches from %s to %s%s"
            .formatted(
                Instant.ofEpochMilli(timeMs),
                start(firstMs),
                Instant.ofEpochMilli(lastMs),
                timeMs > lastMs ? " (to archive newer writes: engram snapshot archive)" : ""));
  }

  /** Describes the start of a period. */
  public static String start(long fromMs) {
    return fromMs == 0 ? "the cluster's creation" : Instant.ofEpochMilli(fromMs).toString();
  }

  /** Never guesses between histories: each restored or recreated cluster has its own. */
  private @Nullable Coverage choose(Listing listing, @Nullable Long fromMs, @Nullable Long toMs)
      throws ArchiveException {
    List<Coverage> all = listing.histories();
    List<Coverage> fitting =
        all.stream()
            .filter(each -> wantedHistories.stream().anyMatch(id -> matches(each, id)))
            .toList();
    if (fitting.isEmpty()) {
      fitting =
          all.stream()
              .filter(each -> fromMs == null || fromMs - 1 <= each.toMs())
              .filter(each -> toMs == null || each.fromMs() - 1 <= toMs)
              .toList();
    }
    if (fitting.size() == 1 || all.size() <= 1) {
      return all.isEmpty() ? null : fitting.isEmpty() ? all.getFirst() : fitting.getFirst();
    }
    StringBuilder text = new StringBuilder(listing.shard().store().description());
    text.append(" has several histories, one for each cluster that used it; choose one:");
    for (Coverage each : all) {
      text.append(
          "%n  --history %s (%s, to %s)"
              .formatted(
                  each.history().incarnation(),
                  each.fromMs() == NEVER ? "no snapshot" : "from " + start(each.fromMs()),
                  Instant.ofEpochMilli(each.toMs())));
    }
    throw new ArchiveException(text.toString());
  }

  /** Returns the log of each shard that existed in the period. Fails if one has a gap there. */
  List<ShardLog> logs(Period period) throws IOException {
    List<ShardLog> logs = new ArrayList<>();
    for (Listing listing : listings) {
      Coverage coverage = choose(listing, period.fromMs(), period.toMs());
      if (coverage != null && existedFrom(listing, coverage, period)) {
        logs.add(log(listing, coverage.history(), period));
      }
    }
    return logs;
  }

  private boolean existedFrom(Listing listing, Coverage coverage, Period period)
      throws IOException {
    long removedMs = listing.shard().removedMs();
    if (removedMs != NEVER && period.fromUser()) {
      for (Listing other : listings) {
        Coverage chosen = choose(other, period.fromMs(), period.toMs());
        if (chosen != null && other.shard().removedMs() == NEVER) {
          ArchiveClock removed = listing.planner().clock(coverage.history());
          return !other
              .planner()
              .clock(chosen.history())
              .isAfterRemoval(period.fromMs(), removedMs, removed);
        }
      }
    }
    return removedMs > period.fromMs();
  }

  private static ShardLog log(Listing listing, LogArchive.History history, Period period)
      throws IOException {
    RestorePlanner planner = listing.planner();
    ArchiveClock clock = planner.clock(history);
    long to = period.toUser() ? clock.locate(period.toMs()) : clock.latest(period.toMs());
    long from = to + 1;
    if (period.fromMs() <= period.toMs()) {
      from =
          period.fromUser()
              ? clock.locate(period.fromMs())
              : planner.earliest(history, period.fromMs());
    }
    if (from > to + 1) {
      throw new ArchiveException(
          "the clock was set back, and showed the period's end before its start");
    }
    return new ShardLog(listing.shard().store(), planner.span(history, from, to), from);
  }
}
