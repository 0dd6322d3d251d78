package io.engramdb.txlog.patch;

import static io.engramdb.txlog.patch.RatisFields.SEGMENTED;
import static io.engramdb.txlog.patch.RatisFields.field;
import static io.engramdb.txlog.patch.RatisFields.get;
import static io.engramdb.txlog.patch.RatisFields.getOrNull;
import static io.engramdb.txlog.patch.RatisFields.set;
import static io.engramdb.txlog.patch.RatisFields.type;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.BiWeakValueCache;
import org.jspecify.annotations.Nullable;

/**
 * Makes Ratis' picture of the log in memory small.
 *
 * <p>For each entry of the whole log, on every member, Ratis 3.3.1 keeps ten objects with 250
 * bytes, and ten more with the entry itself while its segment is cached. With small records that
 * was more heap than the log takes on disk, and most of what young collections had to copy. There
 * is no option for it, so the maps in question are exchanged for {@link RecordOffsets} and {@link
 * EntryBytes}, under the log's own lock. What is looked for must be there: a version of Ratis in
 * which it has changed does not start, rather than fill the memory.
 */
public final class SegmentMemory {
  private static final Field CACHE = field(SEGMENTED + "SegmentedRaftLog", "cache");
  private static final Field EVICTION = field(SEGMENTED + "SegmentedRaftLog", "cacheEviction");
  private static final Field OPEN = field(SEGMENTED + "SegmentedRaftLogCache", "openSegment");
  private static final Field CLOSED = field(SEGMENTED + "SegmentedRaftLogCache", "closedSegments");
  private static final Field SEGMENTS =
      field(SEGMENTED + "SegmentedRaftLogCache$LogSegmentList", "segments");
  private static final Field RECORDS = field(SEGMENTED + "LogSegment", "records");
  private static final Field RECORDS_MAP = field(SEGMENTED + "LogSegment$Records", "map");
  private static final Field ENTRIES = field(SEGMENTED + "LogSegment", "entryCache");

  private static final Class<?> RECORD = type(SEGMENTED + "LogSegment$LogRecord");
  private static final MethodHandle OFFSET_OF =
      method("getOffset", MethodType.methodType(long.class));
  private static final MethodHandle HEADER_OF =
      method("getLogEntryHeader", MethodType.methodType(LogEntryHeader.class));
  private static final MethodHandle NEW_RECORD = constructor();

  private final RaftLogBase log;
  private final Object cache;
  private final EntryChunks room = new EntryChunks();
  private final StartupSegments startup = new StartupSegments();

  /** The open segment that was seen last; its maps are ours. */
  private @Nullable Object seen;

  public SegmentMemory(RaftLog log) {
    this.log = (RaftLogBase) log;
    this.cache = get(CACHE, log);
    try (AutoCloseableLock lock = this.log.writeLock()) {
      look();
      for (Object closed : (List<?>) get(SEGMENTS, get(CLOSED, cache))) {
        var last = ((RecordOffsets) get(RECORDS_MAP, get(RECORDS, closed))).lastEntry();
        if (last != null) {
          startup.add(last.getKey(), (EntryBytes) get(ENTRIES, closed));
        }
      }
    }
  }

  /** To be called again and again: looks whether a new segment was begun. One thread at a time. */
  public void look() {
    if (seen != null && seen == getOrNull(OPEN, cache)) {
      return;
    }
    try (AutoCloseableLock lock = log.writeLock()) {
      seen = getOrNull(OPEN, cache);
      if (seen != null) {
        shrink(seen);
      }
      // Several may have been begun and ended since the last look.
      List<?> closed = (List<?>) get(SEGMENTS, get(CLOSED, cache));
      int last = closed.size() - 1;
      while (last >= 0 && shrink(closed.get(last))) {
        last--;
      }
    }
  }

  /** A log with followers has applied this entry. On the thread that calls {@link #look}. */
  public void applied(long index) {
    startup.applied(index);
    if (seen != null && get(ENTRIES, seen) instanceof EntryBytes entries) {
      entries.pack(index);
    }
  }

  /** A log that nobody follows has applied the entries up to this index. */
  public void appliedAlone(long index) {
    room.forget(index);
  }

  /**
   * Ends the thread that throws entries out of memory; to be called before the log is closed. Ratis
   * waits for that thread while it holds the lock which the thread may be waiting for.
   */
  public void close() {
    ((AwaitToRun) get(EVICTION, log)).close();
  }

  /**
   * Exchanges the maps of a segment.
   *
   * @return false if that was done before
   */
  private boolean shrink(Object segment) {
    Object records = get(RECORDS, segment);
    if (get(RECORDS_MAP, records) instanceof RecordOffsets) {
      return false;
    }
    RecordOffsets offsets = new RecordOffsets();
    ((Map<?, ?>) get(RECORDS_MAP, records)).forEach((i, record) -> offsets.put((Long) i, record));
    EntryBytes entries = new EntryBytes(room);
    ((Map<?, ?>) get(ENTRIES, segment))
        .values().stream()
            .map(LogEntryProto.class::cast)
            .sorted(Comparator.comparingLong(LogEntryProto::getIndex))
            .forEach(entry -> entries.put(TermIndex.valueOf(entry), entry));
    set(RECORDS_MAP, records, offsets);
    set(ENTRIES, segment, entries);
    return true;
  }

  /** Where a record of Ratis begins in its file. */
  static long offset(Object record) {
    try {
      return (long) OFFSET_OF.invokeExact(record);
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }

  static LogEntryHeader header(Object record) {
    try {
      return (LogEntryHeader) HEADER_OF.invokeExact(record);
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }

  static Object record(long offset, LogEntryProto entry) {
    try {
      return (Object) NEW_RECORD.invokeExact(offset, entry);
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Ratis remembers each pair of term and index that it makes, so that equal ones are one object:
   * three more objects for each entry, one of them a weak reference. From now on it does not; to be
   * called before a log is read.
   */
  static void forgetPositions() {
    Object positions = get(field(TermIndex.class.getName() + "$Impl", "CACHE"), null);
    set(
        field(BiWeakValueCache.class.getName(), "map"),
        positions,
        new Forgetful<>(new Forgetful<>(null)));
  }

  /** A map that holds nothing: what is missing is made each time. */
  private static final class Forgetful<K, V> extends ConcurrentHashMap<K, V> {
    private static final long serialVersionUID = 1;

    private final transient @Nullable V always;

    Forgetful(@Nullable V always) {
      this.always = always;
    }

    @Override
    public V computeIfAbsent(K key, Function<? super K, ? extends V> make) {
      return always != null ? always : make.apply(key);
    }
  }

  private static MethodHandle method(String name, MethodType type) {
    try {
      return MethodHandles.privateLookupIn(RECORD, MethodHandles.lookup())
          .findVirtual(RECORD, name, type)
          .asType(type.insertParameterTypes(0, Object.class));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("another version of Ratis?", e);
    }
  }

  private static MethodHandle constructor() {
    MethodType type = MethodType.methodType(void.class, long.class, LogEntryProto.class);
    try {
      return MethodHandles.privateLookupIn(RECORD, MethodHandles.lookup())
          .findConstructor(RECORD, type)
          .asType(type.changeReturnType(Object.class));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("another version of Ratis?", e);
    }
  }
}
