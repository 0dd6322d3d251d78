package io.engramdb.snapshot.restore;

import io.engramdb.snapshot.archive.LogArchive;
import io.engramdb.snapshot.archive.SegmentHead;
import io.engramdb.snapshot.store.StoredSnapshot;
import io.engramdb.snapshot.time.Eras;
import java.io.IOException;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** Looks up the times of one history's records by bisecting its segments. */
@NullMarked
final class ArchivedTimes implements Eras.Records {
  /** Reads the head of a segment. */
  interface Heads {
    SegmentHead of(LogArchive.Place place) throws IOException;
  }

  private final LogArchive archive;
  private final List<LogArchive.Place> places;
  private final Heads heads;

  /** The times of snapshots, which stand for the records that precede the archive or a gap. */
  private final NavigableSet<Long> snapshotTimes = new TreeSet<>();

  ArchivedTimes(
      LogArchive archive,
      List<LogArchive.Place> places,
      List<StoredSnapshot> snapshots,
      Heads heads) {
    this.archive = archive;
    this.places = places;
    this.heads = heads;
    snapshots.forEach(each -> snapshotTimes.add(each.manifest().logTime()));
  }

  @Override
  public long lastBefore(long logTime) throws IOException {
    return Objects.requireNonNullElse(around(logTime).lower(logTime), Eras.NONE);
  }

  @Override
  public long firstFrom(long logTime) throws IOException {
    return Objects.requireNonNullElse(around(logTime).ceiling(logTime), Eras.NONE);
  }

  @Override
  public long termAt(long logTime) throws IOException {
    long[] term = {Eras.NONE};
    archive
        .read(bisect(logTime, new TreeSet<>()).name())
        .read(
            record -> {
              if (term[0] == Eras.NONE && record.logTime() == logTime) {
                term[0] = record.term();
              }
            });
    return term[0];
  }

  /** Returns some times, which include the two nearest ones. */
  private NavigableSet<Long> around(long logTime) throws IOException {
    NavigableSet<Long> times = new TreeSet<>(snapshotTimes);
    SegmentHead head = bisect(logTime, times);
    times.add(head.firstLogTime());
    times.add(head.lastLogTime());
    if (head.firstLogTime() < logTime && logTime <= head.lastLogTime()) {
      archive.read(head.name()).read(record -> times.add(record.logTime()));
    }
    return times;
  }

  /** Finds the first segment that reaches the time, and adds the ends of those that it passes. */
  private SegmentHead bisect(long logTime, NavigableSet<Long> times) throws IOException {
    int low = 0;
    int high = places.size() - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      long last = heads.of(places.get(middle)).lastLogTime();
      times.add(last);
      if (last < logTime) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return heads.of(places.get(low));
  }
}
