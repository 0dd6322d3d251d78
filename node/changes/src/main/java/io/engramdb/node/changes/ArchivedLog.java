package io.engramdb.node.changes;

import io.engramdb.node.changes.v1.ShardReply.Status;
import io.engramdb.node.feed.CommittedLog;
import io.engramdb.snapshot.archive.ArchivedRecord;
import io.engramdb.snapshot.archive.LogArchive;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.api.TxLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A shard's archive, continued by this node's log if the node belongs to the shard. It blocks. */
final class ArchivedLog implements CommittedLog {
  private static final long FIRST_LOOK_BACK = 1024;

  private final Archives archives;
  private final LogArchive archive;
  private final LogArchive.History history;
  private final @Nullable CommittedLog local;
  private Archives.@Nullable Records current;

  ArchivedLog(
      Archives archives,
      LogArchive archive,
      LogArchive.History history,
      @Nullable CommittedLog local) {
    this.archives = archives;
    this.archive = archive;
    this.history = history;
    this.local = local;
  }

  UUID incarnation() {
    return history.incarnation();
  }

  /** Neither end is known without a listing, so {@link #replay} reports what is missing. */
  @Override
  public long firstIndex() {
    return 0;
  }

  @Override
  public long lastIndex() {
    return Long.MAX_VALUE - 1;
  }

  @Override
  public void replay(long firstIndex, long lastIndex, TxLog.ReplayConsumer consumer)
      throws IOException {
    for (long next = firstIndex; next <= lastIndex; ) {
      if (local != null && next >= local.firstIndex()) {
        local.replay(next, lastIndex, consumer);
        return;
      }
      Archives.Records segment = segmentWith(next);
      for (ArchivedRecord record : segment.from(next)) {
        if (record.index() > lastIndex) {
          break;
        }
        consumer.record(
            record.term(), record.index(), RecordKind.of(record.kind()), record.payload());
      }
      next = segment.head().lastIndex() + 1;
    }
  }

  private Archives.Records segmentWith(long index) throws IOException {
    Archives.Records segment = current;
    if (segment == null || !segment.contains(history, index)) {
      segment = archives.cached(history, index);
    }
    if (segment == null) {
      LogArchive.Place place = placeOf(index);
      segment = place == null ? null : archives.load(archive, place);
    }
    if (segment == null || !segment.contains(history, index)) {
      throw Refusal.missing(index);
    }
    current = segment;
    return segment;
  }

  /** The last segment that begins at or before an index. Stores can only list forwards. */
  private LogArchive.@Nullable Place placeOf(long index) throws IOException {
    List<LogArchive.Place> found = new ArrayList<>();
    for (long back = FIRST_LOOK_BACK; found.isEmpty(); back *= 16) {
      long from = Math.max(0, index - back);
      archive.each(
          history.shard(),
          history.incarnation(),
          from,
          place -> place.firstIndex() <= index && found.add(place));
      if (from == 0) {
        break;
      }
    }
    return found.isEmpty() ? null : found.getLast();
  }

  /** Returns the start of the last segment with a write before a time, or else of the first. */
  long indexBefore(long logTime) throws IOException {
    List<LogArchive.Place> places = archive.list(history.shard(), history.incarnation());
    if (places.isEmpty()) {
      throw new Refusal(Status.MISSING, "nothing is archived");
    }
    int low = 0;
    int high = places.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (archive.head(places.get(middle).name()).lastLogTime() < logTime) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    // Segments of an idle shard only repeat the time of the last write.
    while (low > 0 && archive.head(places.get(low).name()).firstTimeMs() == 0) {
      low--;
    }
    return places.get(low).firstIndex();
  }
}
