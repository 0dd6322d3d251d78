package io.engramdb.snapshot.restore;

import io.engramdb.snapshot.archive.ArchiveException;
import io.engramdb.snapshot.archive.ArchivedRecord;
import io.engramdb.snapshot.archive.LogArchive;
import io.engramdb.snapshot.archive.Segment;
import io.engramdb.snapshot.archive.SegmentHead;
import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.StoreFault;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import io.engramdb.snapshot.store.UnreadableSnapshot;
import io.engramdb.snapshot.time.ClockHistory;
import io.engramdb.snapshot.time.LogTime;
import io.engramdb.snapshot.time.Occurrence;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds what makes the state of a moment: the newest snapshot before it, and the archived log from
 * there on. Histories are never mixed; if several had that moment, the caller must say which one.
 */
public final class RestorePlanner {

  private final SnapshotStore store;
  private final LogArchive archive;
  private final @Nullable String wantedHistory;
  private final Occurrence occurrence;

  /** Heads that were read, by name: a segment never changes. */
  private final Map<String, SegmentHead> heads = new HashMap<>();

  /** If set, the listing that all plans use, although the archive grows meanwhile. */
  private @Nullable List<Line> pinned;

  /** The histories that the last listing has left out. */
  private final List<ColdHistory> cold = new ArrayList<>();

  /**
   * What there is of one history.
   *
   * @param beganEmpty whether the log makes the state alone, from its first record on
   * @param firstLogTime of the first archived write; 0 if there is none
   * @param coldSnapshot one that may precede those which were read
   */
  private record Line(
      LogArchive.History history,
      List<StoredSnapshot> snapshots,
      List<LogArchive.Place> places,
      boolean beganEmpty,
      SegmentHead last,
      long firstLogTime,
      ArchiveClock clock,
      @Nullable UnreadableSnapshot coldSnapshot) {

    long firstIndex() {
      return places.getFirst().firstIndex();
    }

    long beginsLogTime() {
      long snapshotLogTime =
          snapshots.stream().mapToLong(RestorePlanner::logTimeOfState).min().orElse(Long.MAX_VALUE);
      return beganEmpty() && firstLogTime > 0
          ? Math.min(firstLogTime, snapshotLogTime)
          : snapshotLogTime;
    }

    long beginsAt() {
      long snapshotIndex =
          snapshots.isEmpty() ? Long.MAX_VALUE : snapshots.getFirst().manifest().index();
      return beganEmpty ? firstIndex() : snapshotIndex;
    }

    String text() {
      if (beginsAt() == Long.MAX_VALUE) {
        return history + " (no snapshot)";
      }
      return "%s (from %s, index %d, to %s, index %d)"
          .formatted(
              history,
              Instant.ofEpochMilli(clock.lowestMs(beginsLogTime())),
              beginsAt(),
              Instant.ofEpochMilli(last.coveredMs()),
              last.lastIndex());
    }
  }

  /**
   * A planner.
   *
   * @param wantedHistory how the incarnation, or the shard and it, begin in writing; null: any
   */
  public RestorePlanner(SnapshotStore store, @Nullable String wantedHistory) {
    this(store, wantedHistory, Occurrence.ONLY);
  }

  /** The same with a choice for times that a step of the shard's clock has made unclear. */
  public RestorePlanner(
      SnapshotStore store, @Nullable String wantedHistory, Occurrence occurrence) {
    this.occurrence = occurrence;
    this.store = store;
    this.wantedHistory = wantedHistory;
    archive = store.archive();
  }

  /**
   * From when on the state of a snapshot is that of the shard. A state without any write of the
   * shard's own has no time, such as the file that a restored cluster begins with.
   */
  private static long logTimeOfState(StoredSnapshot snapshot) {
    long logTime = snapshot.manifest().logTime();
    return logTime == 0 ? snapshot.manifest().createdMs() : logTime;
  }

  /** A plan for a moment. */
  public RestorePlan plan(RestoreTarget target) throws IOException {
    Located found = locate(target, target.text());
    return plan(found.line(), found.target(), target.text());
  }

  /** A history, and a target whose time is a log time of that history. */
  private record Located(Line line, RestoreTarget target) {}

  private Located locate(RestoreTarget target, String what) throws IOException {
    List<Line> all = lines();
    for (ColdHistory each : cold) {
      each.requireUnneeded(target);
    }
    List<Located> fitting = new ArrayList<>();
    for (Line line : all) {
      RestoreTarget located = located(line, target);
      if (has(line, located)) {
        fitting.add(new Located(line, located));
      }
    }
    only(all, fitting.stream().map(Located::line).toList(), what);
    return fitting.getFirst();
  }

  /** Replaces a user's time with a {@link LogTime}, which is what the private methods compare. */
  private static RestoreTarget located(Line line, RestoreTarget target) throws IOException {
    return target instanceof RestoreTarget.Time time
        ? new RestoreTarget.Time(line.clock().locate(time.ms()))
        : target;
  }

  /** The log time of a located target; {@link Long#MAX_VALUE} if it is no time. */
  private static long logTimeOf(RestoreTarget located) {
    return located instanceof RestoreTarget.Time time ? time.ms() : Long.MAX_VALUE;
  }

  /** Returns what translates the times of a history. */
  public ArchiveClock clock(LogArchive.History history) throws IOException {
    return lineOf(history).clock();
  }

  private Line lineOf(LogArchive.History history) throws IOException {
    List<Line> all = lines();
    for (ColdHistory each : cold) {
      if (each.history().equals(history)) {
        throw each.failure();
      }
    }
    return only(
        all,
        all.stream().filter(each -> each.history().equals(history)).toList(),
        "history " + history);
  }

  /**
   * The times for which the archive has every write of one history.
   *
   * @param fromMs 0 if the archive has the history from its start; {@link Long#MAX_VALUE} if no
   *     snapshot precedes any of it
   * @param gapFreeFromMs the same for the part after the newest gap
   */
  public record Coverage(LogArchive.History history, long fromMs, long gapFreeFromMs, long toMs) {}

  /** Returns what the archive covers of each history. Later plans use the same listing. */
  public List<Coverage> coverage() throws IOException {
    pinListing();
    return lines().stream()
        .map(
            line ->
                new Coverage(
                    line.history(),
                    line.clock().lowestMs(writesKnownFrom(line, 0)),
                    line.clock().lowestMs(writesKnownFrom(line, line.last().lastGapIndex())),
                    line.last().coveredMs()))
        .toList();
  }

  private static long writesKnownFrom(Line line, long gapIndex) {
    if (line.beganEmpty() && gapIndex <= 0) {
      return 0;
    }
    return line.snapshots().stream()
        .filter(each -> firstBehind(each) >= gapIndex)
        .mapToLong(each -> logTimeOfState(each) + 1)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Plans to read all writes of a period that lies within the history's {@link Coverage}. */
  public RestorePlan period(LogArchive.History history, long fromMs, long toMs) throws IOException {
    ArchiveClock clock = clock(history);
    return span(history, clock.locate(fromMs - 1) + 1, clock.locate(toMs));
  }

  /** The same between two log times. */
  public RestorePlan span(LogArchive.History history, long from, long to) throws IOException {
    String words = new RestoreTarget.Time(LogTime.ms(to)).text();
    Line line = lineOf(history);
    if (from < writesKnownFrom(line, 0)) {
      throw new ArchiveException(words + " precedes " + line.text());
    }
    return plan(line, new RestoreTarget.Time(from - 1), new RestoreTarget.Time(to), words);
  }

  /** Returns the first log time from which a history has all writes, and none before a time. */
  public long earliest(LogArchive.History history, long ms) throws IOException {
    Line line = lineOf(history);
    long gapFree = writesKnownFrom(line, line.last().lastGapIndex());
    long known = ms >= line.clock().lowestMs(gapFree) ? gapFree : writesKnownFrom(line, 0);
    return Math.max(known, line.clock().earliest(ms));
  }

  private static boolean has(Line line, RestoreTarget target) {
    boolean mayBeginEarlier = line.coldSnapshot() != null;
    return switch (target) {
      case RestoreTarget.Time time ->
          (mayBeginEarlier || line.beginsLogTime() <= time.ms())
              && time.ms() <= line.last().coveredLogTime();
      case RestoreTarget.Index index ->
          (mayBeginEarlier || line.beginsAt() <= index.index())
              && index.index() <= line.last().lastIndex();
      case RestoreTarget.Newest newest -> mayBeginEarlier || line.beginsAt() < Long.MAX_VALUE;
    };
  }

  /**
   * A plan for the moment before something that happened, the last time if it happened often.
   *
   * @param what in words
   * @param untilMs what happened later is not looked at; {@link Long#MAX_VALUE}: as far as the
   *     archive reaches
   */
  public RestorePlan before(RecordSearch search, String what, long untilMs) throws IOException {
    Located end = locateEnd(what, untilMs);
    Line line = end.line();
    Instant until =
        Instant.ofEpochMilli(untilMs == Long.MAX_VALUE ? line.last().coveredMs() : untilMs);
    Match found = last(end, search, 0);
    if (found == null) {
      throw new ArchiveException("no " + what + " until " + until + " in " + line.text());
    }
    return plan(
        line,
        new RestoreTarget.Index(found.index() - 1),
        "before %s at index %d, the last until %s".formatted(what, found.index(), until));
  }

  /** The first index and the time of an atomic batch that a search found. */
  record Match(long index, long logTime, ArchiveClock clock) {
    long timeMs() {
      return LogTime.ms(logTime);
    }

    long correctedMs() {
      return clock.correctedMs(logTime);
    }
  }

  /** The last match until a time; the log before {@code sinceMs} need not be searched. */
  @Nullable Match lastMatch(RecordSearch search, String what, long sinceMs, long untilMs)
      throws IOException {
    return last(locateEnd(what, untilMs), search, sinceMs);
  }

  /** A plan that ends before a match of {@link #lastMatch}. */
  RestorePlan beforeMatch(Match match, String what, long untilMs) throws IOException {
    return plan(
        locateEnd(what, untilMs).line(),
        new RestoreTarget.Index(match.index() - 1),
        "before %s at index %d, %s"
            .formatted(what, match.index(), Instant.ofEpochMilli(match.timeMs())));
  }

  /** Whether the archive proves that the shard had no data yet: it may have been added later. */
  public boolean wasEmptyAt(long ms) throws IOException {
    boolean empty = true;
    for (Line line : lines()) {
      empty &=
          line.beganEmpty()
              && line.last().lastGapIndex() <= 0
              && precedesAllWrites(line, line.clock().locate(ms));
    }
    return empty && cold.isEmpty();
  }

  private static boolean precedesAllWrites(Line line, long logTime) {
    return logTime <= line.last().coveredLogTime()
        && (line.firstLogTime() == 0 || logTime < line.firstLogTime());
  }

  /** Whether some history has every write up to this time. */
  boolean reaches(long ms) throws IOException {
    boolean reaches = false;
    for (Line line : lines()) {
      reaches |= line.clock().reaches(ms);
    }
    return reaches;
  }

  /** Every write acknowledged before this time is archived. */
  long coveredMs() throws IOException {
    return lines().stream().mapToLong(line -> line.last().coveredMs()).max().orElseThrow();
  }

  /** The clock of the history that reaches furthest. */
  ArchiveClock clock() throws IOException {
    return Collections.max(lines(), Comparator.comparingLong(line -> line.last().coveredMs()))
        .clock();
  }

  String description() {
    return store.description();
  }

  /** What an archive has not heard of yet could be the last time. */
  private Located locateEnd(String what, long untilMs) throws IOException {
    RestoreTarget end =
        untilMs == Long.MAX_VALUE ? new RestoreTarget.Newest() : new RestoreTarget.Time(untilMs);
    return locate(end, "before " + what);
  }

  private @Nullable Match last(Located until, RecordSearch search, long sinceMs)
      throws IOException {
    Line line = until.line();
    long sinceLogTime = line.clock().earliest(sinceMs);
    long untilLogTime = logTimeOf(until.target());
    List<Long> starts = new ArrayList<>();
    if (line.beganEmpty()) {
      starts.add(line.firstIndex());
    }
    for (StoredSnapshot each : line.snapshots()) {
      if (logTimeOfState(each) < sinceLogTime) {
        starts.clear();
      }
      starts.add(firstBehind(each));
    }
    long end = line.last().lastIndex();
    for (int i = starts.size() - 1; i >= 0; i--) {
      Match found = lastIn(line, starts.get(i), end, search, untilLogTime);
      if (found != null) {
        return found;
      }
      end = Math.min(end, starts.get(i) - 1);
    }
    return null;
  }

  private @Nullable Match lastIn(
      Line line, long from, long to, RecordSearch search, long untilLogTime) throws IOException {
    @Nullable Match[] found = {null};
    search.restart();
    for (SegmentHead each : segments(line, from, to, untilLogTime)) {
      archive
          .read(each.name())
          .read(
              record -> {
                if (record.index() >= from
                    && record.index() <= to
                    && isUntil(record, untilLogTime)) {
                  long at = search.look(record);
                  found[0] = at >= 0 ? new Match(at, record.logTime(), line.clock()) : found[0];
                }
              });
    }
    return found[0];
  }

  private static boolean isUntil(ArchivedRecord record, long untilLogTime) {
    return record.logTime() != 0 && record.logTime() <= untilLogTime;
  }

  /**
   * A plan from one snapshot to the position of a later one of the same history.
   *
   * @throws ArchiveException if the archived log between them has a gap
   */
  public RestorePlan between(StoredSnapshot from, StoredSnapshot to) throws IOException {
    LogArchive.History history =
        new LogArchive.History(from.manifest().shard(), from.manifest().incarnation());
    List<LogArchive.Place> places = archive.list(history.shard(), history.incarnation());
    Line line = places.isEmpty() ? null : line(history, places, List.of(), List.of());
    if (line == null || line.last().lastIndex() < to.manifest().index()) {
      throw new ArchiveException(
          "the log up to index " + to.manifest().index() + " is not archived");
    }
    long lastIndex = to.manifest().index();
    return new RestorePlan(
        history,
        "up to snapshot " + to.path(),
        from,
        segments(line, firstBehind(from), lastIndex, Long.MAX_VALUE),
        lastIndex,
        to.manifest().timeMs());
  }

  // --- what there is

  /** Lists the store once, for all further plans. */
  void pinListing() throws IOException {
    pinned = lines();
  }

  private List<Line> lines() throws IOException {
    if (pinned != null) {
      return pinned;
    }
    List<UnreadableSnapshot> unreadable = new ArrayList<>();
    List<StoredSnapshot> snapshots = store.list("", unreadable::add);
    unreadable.forEach(store::report);
    cold.clear();
    List<Line> lines = new ArrayList<>();
    for (LogArchive.History each : archive.histories()) {
      if (wantedHistory == null
          || each.incarnation().toString().startsWith(wantedHistory)
          || each.toString().startsWith(wantedHistory)) {
        addLine(each, snapshots, unreadable, lines);
      }
    }
    if (lines.isEmpty() && !cold.isEmpty()) {
      throw cold.getFirst().failure();
    }
    if (lines.isEmpty()) {
      throw new ArchiveException(
          "there is no archived log in "
              + store.description()
              + (wantedHistory == null ? "" : " of history " + wantedHistory));
    }
    cold.forEach(ColdHistory::warn);
    return lines;
  }

  private void addLine(
      LogArchive.History history,
      List<StoredSnapshot> snapshots,
      List<UnreadableSnapshot> unreadable,
      List<Line> lines)
      throws IOException {
    List<LogArchive.Place> places = archive.list(history.shard(), history.incarnation());
    if (places.isEmpty()) {
      return;
    }
    List<UnreadableSnapshot> lost =
        unreadable.stream().filter(each -> each.belongsTo(history)).toList();
    try {
      lines.add(line(history, places, snapshots, lost));
    } catch (StoreException e) {
      if (e.fault() != StoreFault.COLD) {
        throw e;
      }
      cold.add(new ColdHistory(history, places.getLast().modifiedMs(), e));
    }
  }

  private Line line(
      LogArchive.History history,
      List<LogArchive.Place> places,
      List<StoredSnapshot> snapshots,
      List<UnreadableSnapshot> unreadable)
      throws IOException {
    long firstIndex = places.getFirst().firstIndex();
    List<StoredSnapshot> own =
        snapshots.stream()
            .filter(each -> each.manifest().shard().equals(history.shard()))
            .filter(each -> each.manifest().incarnation().equals(history.incarnation()))
            .filter(each -> firstIndex <= firstBehind(each))
            .sorted(Comparator.comparing(each -> each.manifest().index()))
            .toList();
    SegmentHead last = head(places.getLast());
    ClockHistory steps =
        own.stream()
            .map(each -> each.manifest().clock())
            .reduce(ClockHistory.NONE, ClockHistory::newer);
    ArchiveClock clock =
        new ArchiveClock(
            new ArchivedTimes(archive, places, own, this::head), steps, last, occurrence);
    boolean seeded =
        own.stream().anyMatch(each -> each.manifest().index() < 0)
            || unreadable.stream().anyMatch(UnreadableSnapshot::isSeed);
    SegmentHead first = headUnlessCold(places.getFirst());
    // A plan that relies on a cold first segment fails when it reads that.
    boolean beganEmpty =
        !seeded && firstIndex <= 1 && (first == null || first.recordsBefore() == 0);
    UnreadableSnapshot coldSnapshot =
        unreadable.stream().filter(UnreadableSnapshot::cold).findFirst().orElse(null);
    return new Line(
        history, own, places, beganEmpty, last, firstLogTime(places), clock, coldSnapshot);
  }

  private @Nullable SegmentHead headUnlessCold(LogArchive.Place place) throws IOException {
    try {
      return head(place);
    } catch (StoreException e) {
      if (e.fault() != StoreFault.COLD) {
        throw e;
      }
      return null;
    }
  }

  /** Each is a request to the store, and a search is followed by a plan over the same ones. */
  private SegmentHead head(LogArchive.Place place) throws IOException {
    SegmentHead known = heads.get(place.name());
    if (known == null) {
      known = archive.head(place.name());
      heads.put(place.name(), known);
    }
    return known;
  }

  /** Time of the first archived write; 0 if there is none, and the least time if it is cold. */
  private long firstLogTime(List<LogArchive.Place> places) throws IOException {
    for (LogArchive.Place each : places) {
      SegmentHead head = headUnlessCold(each);
      long firstLogTime = head == null ? 1 : head.firstLogTime();
      if (firstLogTime > 0) {
        return firstLogTime;
      }
    }
    return 0;
  }

  /** What a shard begins with stands before the first entry of any log, be that 0 or 1. */
  private static long firstBehind(StoredSnapshot snapshot) {
    return Math.max(1, snapshot.manifest().index() + 1);
  }

  private Line only(List<Line> all, List<Line> fitting, String what) throws ArchiveException {
    if (fitting.size() == 1) {
      return fitting.getFirst();
    }
    boolean none = fitting.isEmpty();
    throw new ArchiveException(
        "%s can't be restored from %s: %s %s"
            .formatted(
                what,
                store.description(),
                none ? "there is" : "choose one history of",
                (none ? all : fitting).stream().map(Line::text).collect(Collectors.joining(", "))));
  }

  // --- the plan

  private RestorePlan plan(Line line, RestoreTarget target, String words) throws IOException {
    return plan(line, target, target, words);
  }

  private RestorePlan plan(Line line, RestoreTarget start, RestoreTarget target, String words)
      throws IOException {
    StoredSnapshot base = null;
    for (StoredSnapshot each : line.snapshots()) {
      boolean before =
          switch (start) {
            case RestoreTarget.Time time -> logTimeOfState(each) <= time.ms();
            case RestoreTarget.Index index -> each.manifest().index() <= index.index();
            case RestoreTarget.Newest newest -> true;
          };
      base = before ? each : base;
    }
    UnreadableSnapshot coldSnapshot = line.coldSnapshot();
    if (base == null && !line.beganEmpty() && coldSnapshot != null) {
      throw new ArchiveException(words + " needs an older snapshot: " + coldSnapshot.reason());
    }
    long from =
        base == null || base.manifest().index() < 0
            ? line.firstIndex()
            : base.manifest().index() + 1;
    long toIndex = target instanceof RestoreTarget.Index index ? index.index() : Long.MAX_VALUE;
    long toLogTime = logTimeOf(target);
    List<SegmentHead> segments =
        segments(line, from, Math.min(toIndex, line.last().lastIndex()), toLogTime);
    long lastIndex = from - 1;
    long lastLogTime = base == null ? 0 : base.manifest().logTime();
    for (SegmentHead each : segments) {
      boolean whole = each.lastIndex() <= toIndex && each.lastLogTime() <= toLogTime;
      long[] end =
          whole ? new long[] {each.lastIndex(), each.lastLogTime()} : end(each, toIndex, toLogTime);
      lastIndex = Math.max(lastIndex, end[0]);
      lastLogTime = Math.max(lastLogTime, end[1]);
    }
    return new RestorePlan(
        line.history(), words, base, segments, lastIndex, LogTime.ms(lastLogTime));
  }

  /** Index and time of the newest record of a segment that counts. */
  private long[] end(SegmentHead head, long toIndex, long toLogTime) throws IOException {
    long[] end = {Math.min(head.lastIndex(), toIndex), 0};
    Segment segment = archive.read(head.name());
    segment.read(
        record -> {
          if (record.index() > end[0]) {
            return;
          }
          if (record.logTime() > toLogTime) {
            end[0] = record.index() - 1;
          } else {
            end[1] = Math.max(end[1], record.logTime());
          }
        });
    return end;
  }

  /** The segments that hold a part of the log, and perhaps more. */
  private List<SegmentHead> segments(Line line, long from, long to, long untilLogTime)
      throws IOException {
    List<SegmentHead> chosen = new ArrayList<>();
    long expected = from;
    for (int i = 0; i < line.places().size() && expected <= to; i++) {
      boolean more = i + 1 < line.places().size();
      if (more && line.places().get(i + 1).firstIndex() <= expected) {
        continue;
      }
      SegmentHead head = head(line.places().get(i));
      if (head.lastIndex() < expected) {
        continue;
      }
      if (head.firstIndex() > expected) {
        throw gap(line, expected, head.firstIndex());
      }
      chosen.add(head);
      expected = head.lastIndex() + 1;
      if (head.lastLogTime() > untilLogTime) {
        return chosen;
      }
    }
    if (expected <= to) {
      throw gap(line, expected, to + 1);
    }
    return chosen;
  }

  private static ArchiveException gap(Line line, long from, long to) {
    return new ArchiveException(
        "the archived log of %s has a gap: indexes %d to %d are missing"
            .formatted(line.history(), from, to - 1));
  }
}
