package io.engramdb.txlog.patch;

import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.jspecify.annotations.Nullable;

/**
 * Where the entries of one segment begin: four bytes for each, instead of the ten objects that
 * Ratis keeps as long as the log has the segment.
 *
 * <p>Of a map it has what {@code LogSegment} uses: to append, to look up, to take the last one off.
 * The newest few are kept as Ratis made them, because they are asked for all the time; an older one
 * is made again when somebody wants it.
 */
final class RecordOffsets extends ConcurrentSkipListMap<Long, Object> {
  private static final long serialVersionUID = 1;

  /** Records kept as objects, a power of two. */
  private static final int RECENT = 64;

  private static final StateMachineLogEntryProto ANY_DATA =
      StateMachineLogEntryProto.getDefaultInstance();

  private final transient @Nullable Object[] recent = new @Nullable Object[RECENT];

  /** Records that are not data of the segment's first term: few. */
  private final transient HashMap<Integer, Object> others = new HashMap<>();

  private int[] offsets = new int[RECENT];
  private int count;
  private long first;
  private long term;

  @Override
  public synchronized int size() {
    return count;
  }

  @Override
  public synchronized boolean isEmpty() {
    return count == 0;
  }

  @Override
  public synchronized @Nullable Object put(Long index, Object record) {
    LogEntryHeader header = SegmentMemory.header(record);
    if (count == 0) {
      first = index;
      term = header.getTerm();
    }
    if (index != first + count) {
      throw new IllegalStateException("record " + index + " behind " + (first + count - 1));
    }
    if (count == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * count);
    }
    if (header.getTerm() == term
        && header.getLogEntryBodyCase() == LogEntryBodyCase.STATEMACHINELOGENTRY) {
      offsets[count] = Math.toIntExact(SegmentMemory.offset(record));
    } else {
      others.put(count, record);
    }
    recent[count & (RECENT - 1)] = record;
    count++;
    return null;
  }

  @Override
  public synchronized @Nullable Object get(Object index) {
    long place = (Long) index - first;
    return place < 0 || place >= count ? null : at((int) place);
  }

  private Object at(int place) {
    Object kept = place >= count - RECENT ? recent[place & (RECENT - 1)] : null;
    if (kept == null) {
      kept = others.get(place);
    }
    return kept != null ? kept : SegmentMemory.record(offsets[place], entryAt(place));
  }

  /** What Ratis reads a record's header from. */
  private LogEntryProto entryAt(int place) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(first + place)
        .setStateMachineLogEntry(ANY_DATA)
        .build();
  }

  @Override
  public synchronized Map.@Nullable Entry<Long, Object> firstEntry() {
    return count == 0 ? null : new SimpleImmutableEntry<>(first, at(0));
  }

  @Override
  public synchronized Map.@Nullable Entry<Long, Object> lastEntry() {
    return count == 0 ? null : new SimpleImmutableEntry<>(first + count - 1, at(count - 1));
  }

  @Override
  public synchronized Map.@Nullable Entry<Long, Object> pollLastEntry() {
    Map.Entry<Long, Object> last = lastEntry();
    if (last != null) {
      count--;
      recent[count & (RECENT - 1)] = null;
      others.remove(count);
    }
    return last;
  }

  @Override
  public synchronized void clear() {
    count = 0;
    offsets = new int[RECENT];
    others.clear();
    Arrays.fill(recent, null);
  }
}
