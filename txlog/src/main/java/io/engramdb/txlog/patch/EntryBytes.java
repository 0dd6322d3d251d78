package io.engramdb.txlog.patch;

import io.engramdb.txlog.patch.EntryChunks.Chunk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Entries of one segment for followers that are a little behind, as bytes: a small entry is ten
 * objects, and the collector copied each of them twice.
 *
 * <p>Of a map it has what {@code LogSegment} uses. The newest entries are kept as they came,
 * because that is where followers and the applying thread read; so are large ones, until they are
 * applied. Without followers entries are given up as they are applied.
 */
final class EntryBytes extends ConcurrentHashMap<TermIndex, LogEntryProto> {
  private static final long serialVersionUID = 1;

  /** Entries kept as objects, a power of two. */
  private static final int RECENT = 64;

  private static final int MAX_SMALL_BYTES = 64 << 10;

  /** A place is chunk, offset and length; none of these is 0 in all its bits. */
  private static final int LENGTH_BITS = 20;

  private static final int OFFSET_BITS = Integer.numberOfTrailingZeros(EntryChunks.CHUNK_BYTES);

  private final transient @Nullable LogEntryProto[] recent = new @Nullable LogEntryProto[RECENT];

  /** By index: large ones, and those that did not follow the last one. */
  private final transient HashMap<Long, LogEntryProto> whole = new HashMap<>();

  /** Large ones that are applied. */
  private final transient PackedEntries packed;

  private final transient EntryChunks room;

  /** Full ones, null where all entries are gone, and the one that is being filled. */
  private final transient ArrayList<@Nullable Chunk> chunks = new ArrayList<>();

  /** Of the entries from {@link #first} on; 0 where there are no bytes. */
  private long[] places = new long[RECENT];

  private int placeCount;
  private long first;

  /** All entries before were given up, or never came. */
  private long oldest;

  private int held;

  EntryBytes(EntryChunks room) {
    this.room = room;
    packed = new PackedEntries(room);
  }

  /** Moves an applied entry off the heap, if it is still there. */
  synchronized void pack(long index) {
    LogEntryProto entry = whole.get(index);
    if (entry != null) {
      packed.add(entry);
      whole.remove(index);
    }
  }

  @Override
  public synchronized boolean isEmpty() {
    return held == 0;
  }

  @Override
  public synchronized int size() {
    return held;
  }

  @Override
  public synchronized @Nullable LogEntryProto get(Object key) {
    TermIndex wanted = (TermIndex) key;
    LogEntryProto entry = at(wanted.getIndex());
    if (entry == null) {
      room.missed(wanted.getIndex());
    }
    return entry != null && entry.getTerm() == wanted.getTerm() ? entry : null;
  }

  private @Nullable LogEntryProto at(long index) {
    LogEntryProto kept = recent[slot(index)];
    if (kept != null && kept.getIndex() == index) {
      return kept;
    }
    long place = hasPlace(index) ? places[(int) (index - first)] : 0;
    if (place != 0) {
      return read(place);
    }
    LogEntryProto large = whole.get(index);
    return large != null ? large : packed.get(index);
  }

  private static int slot(long index) {
    return (int) index & (RECENT - 1);
  }

  private boolean hasPlace(long index) {
    return index >= first && index < first + placeCount;
  }

  @Override
  public synchronized @Nullable LogEntryProto put(TermIndex key, LogEntryProto entry) {
    long index = key.getIndex();
    LogEntryProto previous = placeCount > 0 && index == first + placeCount ? null : take(index);
    forget(room.forgottenIndex());
    if (held == 0) {
      clear();
      first = index;
      oldest = index;
    }
    if (index == first + placeCount) {
      if (placeCount == places.length) {
        places = Arrays.copyOf(places, 2 * placeCount);
      }
      places[placeCount++] = 0;
    }
    if (hasPlace(index) && entry.getSerializedSize() <= MAX_SMALL_BYTES) {
      places[(int) (index - first)] = write(entry);
      recent[slot(index)] = entry;
    } else {
      whole.put(index, entry);
    }
    held++;
    return previous;
  }

  @Override
  public synchronized @Nullable LogEntryProto remove(Object key) {
    return get(key) == null ? null : take(((TermIndex) key).getIndex());
  }

  private @Nullable LogEntryProto take(long index) {
    LogEntryProto entry = at(index);
    if (entry == null) {
      return null;
    }
    drop(index);
    if (hasPlace(index) && index == first + placeCount - 1) {
      placeCount--;
    }
    return entry;
  }

  /** Removes an entry if it is there, and with the last one of a full chunk the chunk. */
  private void drop(long index) {
    LogEntryProto kept = recent[slot(index)];
    if (kept != null && kept.getIndex() == index) {
      recent[slot(index)] = null;
    }
    long place = hasPlace(index) ? places[(int) (index - first)] : 0;
    if (place == 0) {
      held -= whole.remove(index) != null || packed.remove(index) ? 1 : 0;
      return;
    }
    places[(int) (index - first)] = 0;
    held--;
    int number = (int) (place >>> OFFSET_BITS + LENGTH_BITS);
    Chunk chunk = chunkAt(number);
    chunk.entries--;
    if (chunk.entries == 0 && number < chunks.size() - 1) {
      chunks.set(number, null);
      room.giveBack(chunk);
    }
  }

  private Chunk chunkAt(int number) {
    return Objects.requireNonNull(chunks.get(number));
  }

  /** Gives up the oldest entries. */
  private void forget(long upTo) {
    for (; oldest <= upTo && hasPlace(oldest); oldest++) {
      drop(oldest);
    }
  }

  @Override
  public synchronized void clear() {
    Arrays.fill(recent, null);
    whole.clear();
    packed.clear();
    for (Chunk chunk : chunks) {
      if (chunk != null) {
        room.giveBack(chunk);
      }
    }
    chunks.clear();
    if (places.length > RECENT) {
      places = new long[RECENT];
    }
    placeCount = 0;
    held = 0;
  }

  private long write(LogEntryProto entry) {
    int length = entry.getSerializedSize();
    Chunk chunk = roomFor(length);
    int offset = chunk.bytes.position();
    CodedOutputStream out = CodedOutputStream.newInstance(chunk.bytes.slice(offset, length));
    try {
      entry.writeTo(out);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("an entry has another size than it says", e);
    }
    chunk.bytes.position(offset + length);
    chunk.entries++;
    return ((long) chunks.size() - 1 << OFFSET_BITS | offset) << LENGTH_BITS | length;
  }

  private Chunk roomFor(int length) {
    Chunk last = chunks.isEmpty() ? null : chunks.getLast();
    if (last != null && last.entries == 0) {
      last.bytes.clear();
    }
    if (last == null || last.bytes.remaining() < length) {
      last = room.take();
      chunks.add(last);
    }
    return last;
  }

  private LogEntryProto read(long place) {
    int length = (int) place & (1 << LENGTH_BITS) - 1;
    int offset = (int) (place >>> LENGTH_BITS) & (1 << OFFSET_BITS) - 1;
    ByteBuffer chunk = chunkAt((int) (place >>> OFFSET_BITS + LENGTH_BITS)).bytes;
    try {
      return LogEntryProto.parser().parseFrom(chunk.slice(offset, length));
    } catch (IOException e) {
      throw new UncheckedIOException("an entry can't be read again", e);
    }
  }
}
