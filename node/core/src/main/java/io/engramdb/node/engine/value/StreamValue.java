package io.engramdb.node.engine.value;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.ReferenceWidth;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A stream: entries in the order of their ids, packed in blocks, and groups of consumers.
 *
 * <p>Blocks have the layout and the limits of Redis' stream nodes, so that approximate trimming,
 * which removes whole blocks, removes the same. They stand in an {@link IdIndex} by the id of their
 * first entry. Adding is O(1), an id is found in O(log blocks + entries of a block). Semantics of
 * the counters follow Redis {@code t_stream.c} (Salvatore Sanfilippo, Itamar Haber). Shard thread
 * only.
 */
public final class StreamValue extends Value implements Lendable {
  /**
   * Writing or reading a snapshot copies a block twice, and all pending entries. The memory budget
   * has room for that in ordinary streams. Larger blocks and further pending entries are charged
   * for their copies in advance, so that an accepted stream can always be saved and loaded.
   */
  private static final long ORDINARY_BLOCK_BYTES = 8 << 20;

  private static final long ORDINARY_PENDING = 1 << 18;
  private static final long PENDING_SERIALIZING_BYTES = 128;

  private static final int OWN_BYTES =
      304 + ReferenceWidth.widening(StreamValue.class, TreeMap.class) + IdIndex.WIDENING_BYTES;

  /** Updating {@link #radixTreeNodes} for one block costs as much as counting this many. */
  private static final int COUNTED_BLOCKS_PER_UPDATE = 16;

  /** Bytes of an id as upstream keeps it. */
  private static final int ID_BYTES = 16;

  /** No {@link #lag}: clients may set counters so that -1 is one. */
  public static final long UNKNOWN_LAG = Long.MIN_VALUE;

  /** Size of a block and of the words of an entry at most, whatever the limits say. */
  public static final long MAX_BLOCK_BYTES = 1 << 30;

  private final IdIndex<StreamBlock> blocks = new IdIndex<>();
  private final TreeMap<Bytes, StreamGroup> groups = new TreeMap<>();
  private long length;
  private StreamId lastId = StreamId.MIN;
  private StreamId firstId = StreamId.MIN;
  private StreamId maxDeletedId = StreamId.MIN;
  private long entriesAdded;

  /** What producers sent under ids of their own, if any ever did, or somebody set for how long. */
  private @Nullable IdempotentMessages messages;

  /** Of the tree that upstream has; an empty one is a root. */
  private long radixTreeNodes = 1;

  /** Bytes of blocks. */
  private long contentBytes;

  private long groupBytes;

  private long pendingCount;

  @Nullable ValueLoan loan;

  /** Entries that are not deleted. */
  public long length() {
    return length;
  }

  /** The id of the newest entry ever, or what was set in its place. */
  public StreamId lastId() {
    return lastId;
  }

  /** The id of the oldest entry, 0-0 if there is none. */
  public StreamId firstId() {
    return firstId;
  }

  /** The greatest id that was deleted one by one. */
  public StreamId maxDeletedId() {
    return maxDeletedId;
  }

  /** Entries that were ever added. */
  public long entriesAdded() {
    return entriesAdded;
  }

  /** What producers sent under idempotent ids; null if there is nothing to know of that. */
  public @Nullable IdempotentMessages messages() {
    return messages;
  }

  /** As {@link #messages}, made if need be. */
  public IdempotentMessages ownMessages() {
    IdempotentMessages present = messages;
    if (present == null) {
      present = new IdempotentMessages();
      messages = present;
    }
    return present;
  }

  /**
   * Whether there is something that servers before Redis 8.8 know nothing of: {@link #messages}, or
   * released entries. O(groups).
   */
  public boolean isOfRedis88() {
    if (messages != null) {
      return true;
    }
    for (StreamGroup group : groups.values()) {
      if (group.releasedCount() > 0) {
        return true;
      }
    }
    return false;
  }

  void grown(long bytes) {
    groupBytes += bytes;
  }

  /** Sets counters (XSETID). */
  public void set(StreamId newLastId, long newEntriesAdded, StreamId newMaxDeletedId) {
    lastId = newLastId;
    entriesAdded = newEntriesAdded;
    maxDeletedId = newMaxDeletedId;
  }

  /** Takes a block out of {@link #contentBytes}. The caller changes it and adds it again. */
  private void beginChange(StreamBlock block) {
    if (loan != null) {
      block.saveTo(loan);
    }
    contentBytes -= block.sizeBytes();
  }

  // --- adding

  /** Adds an entry whose id is greater than {@link #lastId}. */
  public void append(StreamId id, StreamFields fields, ValueLimits limits) {
    Invariant.check(id.compareTo(lastId) > 0, "an id that is not behind the last one");
    StreamBlock block = blocks.last();
    if (block != null && block.places() > block.count() && id.compareTo(lastPlace(block)) <= 0) {
      // XSETID has lowered the last id below a deleted entry, which would hide this one.
      List<StreamEntry> entries = entriesOf(block);
      removeBlock(block);
      addBlock(entries);
      block = null;
    }
    if (block != null && isFull(block, fields, limits)) {
      beginChange(block);
      block.close();
      contentBytes += block.sizeBytes();
      block = null;
    }
    if (block == null) {
      block = new StreamBlock(id, fields);
      index(block);
    } else {
      beginChange(block);
    }
    block.append(id, fields);
    if (block.formatBytes() >= blockLimitBytes(limits)) {
      // Closing may copy the block, and only this command has reserved the memory for that.
      block.close();
    }
    contentBytes += block.sizeBytes();
    length++;
    entriesAdded = counted(entriesAdded);
    lastId = id;
    if (length == 1) {
      firstId = id;
    }
  }

  /**
   * Appends a valid node of a file as a block, if the limits would let it be at least half full.
   *
   * @param first the id of the node and of its first entry
   * @param last the id of its last entry. None of its entries may be deleted
   */
  public boolean appendNode(
      StreamId first, StreamId last, byte[] listpack, int size, int elements, ValueLimits limits) {
    if (first.compareTo(lastId) <= 0 || size > ORDINARY_BLOCK_BYTES) {
      return false;
    }
    StreamBlock block =
        new StreamBlock(first.ms(), first.seq(), Listpack.copyOfFormat(listpack, size, elements));
    if (!suitsLimits(block, limits)) {
      return false;
    }
    StreamBlock previous = blocks.last();
    if (previous != null) {
      beginChange(previous);
      previous.close();
      contentBytes += previous.sizeBytes();
    }
    index(block);
    contentBytes += block.sizeBytes();
    firstId = length == 0 ? first : firstId;
    length += block.count();
    entriesAdded += block.count();
    lastId = last;
    return true;
  }

  /** A server decides by the length of an entry's words, so a full block may exceed the limit. */
  private static boolean suitsLimits(StreamBlock block, ValueLimits limits) {
    long maxEntries = limits.streamBlockEntries > 0 ? limits.streamBlockEntries : Long.MAX_VALUE;
    long maxBytes = blockLimitBytes(limits);
    int entries = block.count();
    // Added one by one, entries with long names would each start a block that repeats them.
    long nameBytes = block.firstEntry() - block.pack().first();
    return entries <= maxEntries
        && (entries == 1 || nameBytes <= maxBytes / 8)
        && (entries == 1 || block.formatBytes() <= 2 * maxBytes)
        && (2L * entries >= maxEntries || 2 * block.formatBytes() >= maxBytes);
  }

  /** Adds an absent entry whose id is at most {@link #lastId}, by rebuilding its block. */
  public void insert(StreamId id, StreamFields fields, ValueLimits limits) {
    List<StreamEntry> entries = new ArrayList<>();
    StreamBlock block = blockOf(id);
    if (block != null) {
      entries = entriesOf(block);
      removeBlock(block);
    }
    entries.add(StreamEntry.copyOf(id, fields));
    entries.sort(Comparator.comparing(StreamEntry::id));
    // Halves, unlike a full block and a rest, leave room for the next insertions.
    int half = block != null && isFull(block, fields, limits) ? entries.size() / 2 : 0;
    addBlock(entries.subList(0, half));
    addBlock(entries.subList(half, entries.size()));
    length++;
    entriesAdded = counted(entriesAdded);
    firstId = edge(true);
  }

  private static StreamId lastPlace(StreamBlock block) {
    return block.idAt(block.previousEntry(block.end()));
  }

  private List<StreamEntry> entriesOf(StreamBlock block) {
    return StreamEntry.read(this, block.idAt(block.firstEntry()), lastPlace(block));
  }

  private void addBlock(List<StreamEntry> entries) {
    if (!entries.isEmpty()) {
      StreamBlock block = new StreamBlock(entries.getFirst().id(), entries.getFirst());
      entries.forEach(entry -> block.append(entry.id(), entry));
      block.close();
      index(block);
      contentBytes += block.sizeBytes();
    }
  }

  private static boolean isFull(StreamBlock block, StreamFields fields, ValueLimits limits) {
    long added = 0;
    for (int i = 0; i < 2 * fields.pairs(); i++) {
      added += fields.word(i).length();
    }
    return block.formatBytes() + added >= blockLimitBytes(limits)
        || (limits.streamBlockEntries > 0 && block.places() >= limits.streamBlockEntries);
  }

  private static long blockLimitBytes(ValueLimits limits) {
    long limit = limits.streamBlockBytes;
    return limit == 0 || limit > MAX_BLOCK_BYTES ? MAX_BLOCK_BYTES : limit;
  }

  // --- reading

  /** Shows entries from one id to another, both included, {@code limit} at most; 0 for all. */
  public long visitRange(StreamId from, StreamId to, long limit, StreamVisitor visitor) {
    long seen = 0;
    StreamBlock block = blockOf(from);
    while (block != null) {
      for (int at = block.firstCandidate(); at < block.end(); at = block.nextEntry(at)) {
        long ms = block.msAt(at);
        long seq = block.seqAt(at);
        if (StreamId.compare(ms, seq, to.ms(), to.seq()) > 0) {
          return seen;
        }
        if (block.isDeleted(at) || StreamId.compare(ms, seq, from.ms(), from.seq()) < 0) {
          continue;
        }
        if (!block.visit(at, visitor)) {
          return seen;
        }
        if (++seen == limit) {
          return seen;
        }
      }
      block = blocks.after(block);
    }
    return seen;
  }

  /** As {@link #visitRange} from the greater to the smaller id. */
  public long visitRangeBackwards(StreamId from, StreamId to, long limit, StreamVisitor visitor) {
    long seen = 0;
    StreamBlock block = blocks.floor(from.ms(), from.seq());
    while (block != null) {
      int at = block.previousEntry(block.end());
      while (at >= 0) {
        long ms = block.msAt(at);
        long seq = block.seqAt(at);
        if (StreamId.compare(ms, seq, to.ms(), to.seq()) < 0) {
          return seen;
        }
        if (!block.isDeleted(at) && StreamId.compare(ms, seq, from.ms(), from.seq()) <= 0) {
          if (!block.visit(at, visitor)) {
            return seen;
          }
          if (++seen == limit) {
            return seen;
          }
        }
        at = block.previousEntry(at);
      }
      block = blocks.before(block);
    }
    return seen;
  }

  /** The block in which an id stands if it is there, or the first behind it. */
  private @Nullable StreamBlock blockOf(StreamId id) {
    StreamBlock block = blocks.floor(id.ms(), id.seq());
    return block != null ? block : blocks.first();
  }

  /** Place of an entry in its block, or -1. */
  private static int find(StreamBlock block, StreamId id) {
    for (int at = block.firstCandidate(); at < block.end(); at = block.nextEntry(at)) {
      int order = StreamId.compare(block.msAt(at), block.seqAt(at), id.ms(), id.seq());
      if (order >= 0) {
        return order == 0 && !block.isDeleted(at) ? at : -1;
      }
    }
    return -1;
  }

  public boolean contains(StreamId id) {
    StreamBlock block = blocks.floor(id.ms(), id.seq());
    return block != null && find(block, id) >= 0;
  }

  /** The id of the newest entry that is there; 0-0 if there is none. */
  public StreamId newestId() {
    return length == 0 ? StreamId.MIN : edge(false);
  }

  /** The greatest id of an entry up to this one; 0-0 if there is none. */
  public StreamId floorId(StreamId id) {
    EdgeId found = new EdgeId();
    visitRangeBackwards(id, StreamId.MIN, 1, found);
    return found.id;
  }

  /** The ids of at most that many entries, from an id on. */
  public List<StreamId> ids(StreamId from, long limit) {
    return ids(from, StreamId.MAX, limit);
  }

  /** The ids of at most that many entries from one id to another, both included. */
  public List<StreamId> ids(StreamId from, StreamId to, long limit) {
    List<StreamId> ids = new ArrayList<>();
    for (StreamBlock block = blockOf(from); block != null; block = blocks.after(block)) {
      for (int at = block.firstCandidate(); at < block.end(); at = block.nextEntry(at)) {
        if (ids.size() == limit || block.idAt(at).compareTo(to) > 0) {
          return ids;
        }
        if (!block.isDeleted(at) && block.idAt(at).compareTo(from) >= 0) {
          ids.add(block.idAt(at));
        }
      }
    }
    return ids;
  }

  /** The number of entries after an id. O(their blocks). */
  public long countAfter(StreamId id) {
    StreamBlock first = id.compareTo(firstId) < 0 ? null : blocks.floor(id.ms(), id.seq());
    if (first == null) {
      return length;
    }
    long count = id.equals(StreamId.MAX) ? 0 : first.count() - first.countBefore(id.next());
    for (StreamBlock block = blocks.after(first); block != null; block = blocks.after(block)) {
      count += block.count();
    }
    return count;
  }

  private StreamId edge(boolean first) {
    EdgeId found = new EdgeId();
    if (first) {
      visitRange(StreamId.MIN, StreamId.MAX, 1, found);
    } else {
      visitRangeBackwards(StreamId.MAX, StreamId.MIN, 1, found);
    }
    return found.id;
  }

  private static final class EdgeId implements StreamVisitor {
    private StreamId id = StreamId.MIN;

    @Override
    public boolean entry(long ms, long seq, int pairs) {
      id = new StreamId(ms, seq);
      return false;
    }

    @Override
    public boolean text(byte[] array, int offset, int length) {
      return true;
    }

    @Override
    public boolean integer(long value) {
      return true;
    }
  }

  // --- removing

  /** Deletes one entry; false if it is not there. */
  public boolean delete(StreamId id) {
    boolean deleted = remove(id);
    if (deleted && id.compareTo(maxDeletedId) > 0) {
      maxDeletedId = id;
    }
    return deleted;
  }

  private boolean remove(StreamId id) {
    StreamBlock block = blocks.floor(id.ms(), id.seq());
    int place = block == null ? -1 : find(block, id);
    if (block == null || place < 0) {
      return false;
    }
    if (block.count() == 1) {
      removeBlock(block);
    } else {
      beginChange(block);
      block.delete(place);
      contentBytes += block.sizeBytes();
    }
    length--;
    if (length == 0) {
      firstId = StreamId.MIN;
    } else if (id.equals(firstId)) {
      firstId = edge(true);
    }
    return true;
  }

  private void removeBlock(StreamBlock block) {
    contentBytes -= block.sizeBytes();
    unindex(block);
  }

  /** Whether {@link #trim} would remove anything; the references do not matter. */
  public boolean wouldTrim(StreamTrim trim) {
    StreamBlock block = blocks.first();
    if (block == null) {
      return false;
    }
    if (trim.limit() > 0 && block.count() > trim.limit()) {
      return false;
    }
    return goesWhole(block, trim) || (!trim.approximate() && isNeeded(firstId, trim));
  }

  private boolean goesWhole(StreamBlock block, StreamTrim trim) {
    return trim.minId() == null
        ? length > trim.maxLength() && length - block.count() >= trim.maxLength()
        : block.idAt(block.previousEntry(block.end())).compareTo(trim.minId()) < 0;
  }

  /** Whether an entry at the front has to go. */
  private boolean isNeeded(StreamId id, StreamTrim trim) {
    return trim.minId() == null ? length > trim.maxLength() : id.compareTo(trim.minId()) < 0;
  }

  /** How many entries {@link #trim} would remove. */
  public long trimmedCount(StreamTrim trim) {
    long removed = 0;
    for (StreamBlock block = blocks.first(); block != null; block = blocks.after(block)) {
      if (trim.limit() > 0 && removed + block.count() > trim.limit()) {
        break;
      }
      long excess = length - removed - trim.maxLength();
      StreamId minId = trim.minId();
      boolean whole = minId == null ? excess >= block.count() : goesWhole(block, trim);
      if (!whole) {
        long within = minId == null ? Math.max(0, excess) : block.countBefore(minId);
        return trim.approximate() ? removed : removed + within;
      }
      removed += block.count();
    }
    return removed;
  }

  /** Removes entries from the front; returns how many. */
  public long trim(StreamTrim trim) {
    long removed = 0;
    int wholeBlocks = 0;
    StreamBlock partial = null;
    for (StreamBlock block : blocks) {
      int entries = block.count();
      if (trim.limit() > 0 && removed + entries > trim.limit()) {
        break;
      }
      if (!goesWhole(block, trim)) {
        partial = trim.approximate() ? null : block;
        break;
      }
      contentBytes -= block.sizeBytes();
      length -= entries;
      removed += entries;
      wholeBlocks++;
    }
    unindexFirst(wholeBlocks);
    if (partial != null) {
      removed += trimWithin(partial, trim);
    }
    if (removed > 0) {
      firstId = length == 0 ? StreamId.MIN : edge(true);
    }
    return removed;
  }

  private void unindexFirst(int count) {
    if (loan == null && count > blocks.size() / COUNTED_BLOCKS_PER_UPDATE) {
      blocks.removeFirst(count);
      radixTreeNodes = countedNodes();
      return;
    }
    for (int i = 0; i < count; i++) {
      unindex(Objects.requireNonNull(blocks.first()));
    }
  }

  /**
   * What {@link #trim} would remove where it matters what groups refer to. Also where it may be
   * approximate, entries go one by one; but it ends with the first block that need not go whole, as
   * upstream.
   */
  public List<StreamId> trimmable(StreamTrim trim) {
    return trimmable(trim, Integer.MAX_VALUE);
  }

  /** Whether {@link #trimmable} would find anything. */
  public boolean hasTrimmable(StreamTrim trim) {
    return !trimmable(trim, 1).isEmpty();
  }

  private List<StreamId> trimmable(StreamTrim trim, int enough) {
    List<StreamId> goes = new ArrayList<>();
    boolean goesOn = true;
    StreamBlock block = blocks.first();
    while (goesOn && block != null && goes.size() < enough) {
      int entries = block.count();
      if (trim.limit() > 0 && goes.size() + entries > trim.limit()) {
        break;
      }
      boolean whole =
          trim.minId() == null
              ? length - goes.size() - entries >= trim.maxLength()
              : block.idAt(block.previousEntry(block.end())).compareTo(trim.minId()) < 0;
      addTrimmable(block, trim, goes);
      goesOn = whole && !(trim.references() == References.RESPECT && isUnread(block));
      block = blocks.after(block);
    }
    return goes;
  }

  /** Whether a group has yet to read this block, and so all later ones. */
  private boolean isUnread(StreamBlock block) {
    for (StreamGroup group : groups.values()) {
      if (StreamId.compare(block.ms, block.seq, group.lastId.ms(), group.lastId.seq()) > 0) {
        return true;
      }
    }
    return false;
  }

  private void addTrimmable(StreamBlock block, StreamTrim trim, List<StreamId> goes) {
    for (int at = block.firstCandidate(); at < block.end(); at = block.nextEntry(at)) {
      StreamId id = block.idAt(at);
      boolean isNeeded =
          trim.minId() == null
              ? length - goes.size() > trim.maxLength()
              : id.compareTo(trim.minId()) < 0;
      if (!isNeeded) {
        return;
      }
      boolean stays = trim.references() == References.RESPECT && isReferenced(id);
      if (!stays && !block.isDeleted(at)) {
        goes.add(id);
      }
    }
  }

  /** Removes entries as {@link #trim} does. They must be present, and their ids must ascend. */
  public void removeAll(List<StreamId> ids) {
    for (int from = 0; from < ids.size(); ) {
      from += removeFromBlock(ids, from);
    }
    firstId = length == 0 ? StreamId.MIN : edge(true);
  }

  /** As {@link #removeAll}, but the entries count as deleted one by one. */
  public void deleteAll(List<StreamId> ids) {
    removeAll(ids);
    maxDeletedId = ids.isEmpty() ? maxDeletedId : StreamId.max(maxDeletedId, ids.getLast());
  }

  /** Removes the ids from that index on which share its block, and returns their number. */
  private int removeFromBlock(List<StreamId> ids, int from) {
    StreamBlock block = Objects.requireNonNull(blockOf(ids.get(from)));
    int removed = block.count();
    if (removed <= ids.size() - from && blockOf(ids.get(from + removed - 1)) == block) {
      removeBlock(block);
    } else {
      beginChange(block);
      removed = block.deleteAll(ids.subList(from, ids.size()));
      Invariant.check(removed > 0, "an entry to remove is absent");
      contentBytes += block.sizeBytes();
    }
    length -= removed;
    return removed;
  }

  /** Whether any group has pending entries. */
  public boolean hasPending() {
    return pendingCount > 0;
  }

  private int trimWithin(StreamBlock block, StreamTrim trim) {
    beginChange(block);
    int removed = 0;
    for (int at = block.firstCandidate(); at < block.end(); at = block.nextEntry(at)) {
      if (!isNeeded(block.idAt(at), trim)) {
        break;
      }
      if (!block.isDeleted(at)) {
        block.mark(at);
        length--;
        removed++;
      }
    }
    if (removed == block.count()) {
      unindex(block);
      return removed;
    }
    block.countDeleted(removed);
    contentBytes += block.sizeBytes();
    return removed;
  }

  // --- groups

  /** In the order of their names. */
  public Collection<StreamGroup> groups() {
    return groups.values();
  }

  public @Nullable StreamGroup group(Bytes name) {
    return groups.get(name);
  }

  /** Adds a group that is not there. */
  public StreamGroup addGroup(Bytes name, StreamId from, long entriesRead) {
    StreamGroup group = new StreamGroup(this, name, from, entriesRead);
    link(group);
    return group;
  }

  private void link(StreamGroup group) {
    if (loan != null) {
      loan.record(() -> removeGroup(group), () -> link(group));
    }
    groups.put(group.name(), group);
    pendingCount += group.pendingCount();
    groupBytes += group.sizeBytes();
  }

  public void removeGroup(StreamGroup group) {
    if (loan != null) {
      loan.record(() -> link(group), () -> removeGroup(group));
    }
    groups.remove(group.name());
    pendingCount -= group.pendingCount();
    groupBytes -= group.sizeBytes();
  }

  /** Whether a group has that entry pending or has not read so far; it need not be there. */
  public boolean isReferenced(StreamId id) {
    for (StreamGroup group : groups.values()) {
      if (id.compareTo(group.lastId) > 0 || group.pending(id) != null) {
        return true;
      }
    }
    return false;
  }

  /** An entry was delivered to a group for the first time: the group has read that far. */
  public void advance(StreamGroup group, StreamId id) {
    long read = group.entriesRead;
    boolean isInside = group.lastId.compareTo(firstId) >= 0;
    if (group.entriesRead != StreamGroup.UNKNOWN && isInside && !hasGapFrom(group.lastId)) {
      read = counted(read);
    } else if (entriesAdded > 0) {
      read = entriesUpTo(id);
    }
    group.moveTo(id, read);
  }

  /** One more; clients may have set a counter to the end of its range, where it stays. */
  private static long counted(long count) {
    return count == Long.MAX_VALUE ? count : count + 1;
  }

  /** Entries that a group has not read yet; {@link #UNKNOWN_LAG} if it can't be told. */
  public long lag(StreamGroup group) {
    if (entriesAdded == 0 || length == 0) {
      return 0;
    }
    if (group.lastId.compareTo(firstId) < 0 && maxDeletedId.compareTo(firstId) < 0) {
      return length;
    }
    if (group.entriesRead != StreamGroup.UNKNOWN && !hasGapFrom(group.lastId)) {
      return entriesAdded - group.entriesRead;
    }
    long read = entriesUpTo(group.lastId);
    return read == StreamGroup.UNKNOWN ? UNKNOWN_LAG : entriesAdded - read;
  }

  /** Whether an entry at or behind that id was deleted out of the middle. */
  private boolean hasGapFrom(StreamId id) {
    return length > 0
        && !maxDeletedId.isZero()
        && maxDeletedId.compareTo(firstId) >= 0
        && id.compareTo(maxDeletedId) <= 0;
  }

  /** Entries that were ever added up to that id, itself included, if that can be told. */
  private long entriesUpTo(StreamId id) {
    if (entriesAdded == 0) {
      return 0;
    }
    if (length == 0 && id.compareTo(lastId) <= 0) {
      return entriesAdded;
    }
    int toLast = id.compareTo(lastId);
    if (toLast == 0) {
      return entriesAdded;
    }
    if (toLast > 0) {
      return StreamGroup.UNKNOWN;
    }
    int toFirst = id.compareTo(firstId);
    if (maxDeletedId.isZero() || maxDeletedId.compareTo(firstId) < 0) {
      if (toFirst < 0) {
        return entriesAdded - length;
      }
      if (toFirst == 0) {
        return entriesAdded - length + 1;
      }
    }
    return StreamGroup.UNKNOWN;
  }

  // --- as a value

  @Override
  public void attach(@Nullable ValueLoan newLoan) {
    loan = newLoan;
    if (messages != null) {
      messages.loan = newLoan;
    }
  }

  @Override
  public Runnable capture() {
    long oldLength = length;
    StreamId oldFirstId = firstId;
    StreamId oldLastId = lastId;
    StreamId oldMaxDeletedId = maxDeletedId;
    long oldEntriesAdded = entriesAdded;
    long oldRadixTreeNodes = radixTreeNodes;
    long oldContentBytes = contentBytes;
    IdempotentMessages oldMessages = messages;
    return () -> {
      length = oldLength;
      firstId = oldFirstId;
      lastId = oldLastId;
      maxDeletedId = oldMaxDeletedId;
      entriesAdded = oldEntriesAdded;
      radixTreeNodes = oldRadixTreeNodes;
      contentBytes = oldContentBytes;
      messages = oldMessages;
    };
  }

  /** Blocks, which upstream keeps as the keys of a radix tree. */
  public int blockCount() {
    return blocks.size();
  }

  Iterable<StreamBlock> blocks() {
    return blocks;
  }

  private void index(StreamBlock block) {
    if (loan != null) {
      loan.record(() -> blocks.remove(block), () -> blocks.add(block));
    }

    radixTreeNodes += nodesFor(block);
    blocks.add(block);
  }

  private void unindex(StreamBlock block) {
    if (loan != null) {
      loan.record(() -> blocks.add(block), () -> blocks.remove(block));
    }

    blocks.remove(block);
    radixTreeNodes -= nodesFor(block);
  }

  /**
   * Nodes that the radix tree of upstream would have for the ids of the blocks: one for each key,
   * one for each place where keys part, and one for each run of bytes without a choice in between.
   */
  public long radixTreeNodes() {
    return radixTreeNodes;
  }

  /** Nodes that the id of a block which is not there would add to that tree. O(log blocks). */
  private int nodesFor(StreamBlock block) {
    StreamBlock left = blocks.floor(block.ms, block.seq);
    StreamBlock right = blocks.ceiling(block.ms, block.seq);
    if (left == null && right == null) {
      return chain(-1, ID_BYTES);
    }
    int parting = Math.max(common(left, block), common(block, right));
    int ofItsOwn = 1 + chain(parting, ID_BYTES);
    // All that begin with the bytes which it shares with a neighbour.
    long msMask = parting >= 8 ? -1 : parting == 0 ? 0 : -1L << (64 - 8 * parting);
    long seqMask = parting <= 8 ? 0 : -1L << (128 - 8 * parting);
    StreamBlock first = blocks.ceiling(block.ms & msMask, block.seq & seqMask);
    StreamBlock last = blocks.floor(block.ms | ~msMask, block.seq | ~seqMask);
    Invariant.check(first != null && last != null, "no block shares %d bytes", parting);
    int inner = first == last ? ID_BYTES : commonBytes(first, last);
    if (inner == parting) {
      return ofItsOwn;
    }
    int outer = Math.max(common(blocks.before(first), first), common(last, blocks.after(last)));
    return ofItsOwn + 1 + chain(outer, parting) + chain(parting, inner) - chain(outer, inner);
  }

  private static int common(@Nullable StreamBlock first, @Nullable StreamBlock second) {
    return first == null || second == null ? -1 : commonBytes(first, second);
  }

  /** The same as {@link #radixTreeNodes}, counted. O(blocks). */
  private long countedNodes() {
    Iterator<StreamBlock> walk = blocks.iterator();
    if (!walk.hasNext()) {
      return 1;
    }
    StreamBlock block = walk.next();
    long nodes = 0;
    int[] open = new int[ID_BYTES + 1];
    int openCount = 0;
    int before = -1;
    while (block != null) {
      StreamBlock next = walk.hasNext() ? walk.next() : null;
      int common = next == null ? -1 : commonBytes(block, next);
      // The way to this key begins at the deepest place where it parts from a neighbour.
      nodes += 1 + chain(Math.max(before, common), ID_BYTES);
      while (openCount > 0 && open[openCount - 1] > common) {
        int depth = open[--openCount];
        int outer = openCount > 0 ? open[openCount - 1] : -1;
        nodes += 1 + chain(Math.max(common, outer), depth);
      }
      if (common >= 0 && (openCount == 0 || open[openCount - 1] < common)) {
        open[openCount++] = common;
      }
      before = common;
      block = next;
    }
    return nodes;
  }

  /** Whether bytes without a choice lie between the node that parts at one depth and the next. */
  private static int chain(int parting, int depth) {
    return depth - (parting + 1) > 0 ? 1 : 0;
  }

  private static int commonBytes(StreamBlock first, StreamBlock second) {
    long differing = first.ms ^ second.ms;
    return differing != 0
        ? Long.numberOfLeadingZeros(differing) / 8
        : 8 + Long.numberOfLeadingZeros(first.seq ^ second.seq) / 8;
  }

  @Override
  public ValueType type() {
    return ValueType.STREAM;
  }

  @Override
  public String encoding() {
    return "stream";
  }

  @Override
  public long sizeBytes() {
    long serializing = Math.max(0, pendingCount - ORDINARY_PENDING) * PENDING_SERIALIZING_BYTES;
    return OWN_BYTES
        + contentBytes
        + groupBytes
        + serializing
        + (messages == null ? 0 : messages.sizeBytes());
  }

  /** The entries of all blocks that begin before an id: at least as many as precede it. */
  public long countUpToBlockOf(StreamId id) {
    long entries = 0;
    for (StreamBlock block = blocks.first();
        block != null && block.idAt(block.firstEntry()).compareTo(id) < 0;
        block = blocks.after(block)) {
      entries += block.count();
    }
    return entries;
  }

  /** What a block of that size counts for; see {@link #ORDINARY_BLOCK_BYTES}. */
  public static long weighBlock(long bytes) {
    return bytes > ORDINARY_BLOCK_BYTES ? 2 * bytes : bytes;
  }

  /** The size of the largest block that counts twice, or 0 if there is none. O(blocks). */
  public long largestOversizedBlockBytes() {
    long largest = 0;
    for (StreamBlock block : blocks) {
      largest = Math.max(largest, block.formatBytes());
    }
    return largest > ORDINARY_BLOCK_BYTES ? largest : 0;
  }

  /** The groups have that many pending entries more, or fewer if it is negative. */
  void pendingAdded(long entries) {
    pendingCount += entries;
    grown(entries * PendingEntry.SIZE_BYTES);
  }

  @Override
  public int elementCount() {
    return Math.max(1, blocks.size());
  }

  @Override
  public Value copy() {
    StreamValue copy = new StreamValue();
    for (StreamBlock block : blocks) {
      StreamBlock twin = block.copy();
      copy.blocks.add(twin);
      copy.contentBytes += twin.sizeBytes();
    }
    copy.radixTreeNodes = radixTreeNodes;
    copy.length = length;
    copy.firstId = firstId;
    copy.set(lastId, entriesAdded, maxDeletedId);
    groups.values().forEach(group -> group.copyInto(copy));
    copy.messages = messages == null ? null : messages.copy();
    return copy;
  }

  @Override
  public void forEachSharedArray(Consumer<byte[]> action) {
    for (StreamBlock block : blocks) {
      action.accept(block.array());
    }
  }

  @Override
  public void validate() {
    blocks.validate();
    long entries = 0;
    long bytes = 0;
    for (StreamBlock block = blocks.first(); block != null; block = blocks.after(block)) {
      block.validate();
      entries += block.count();
      bytes += block.sizeBytes();
    }
    for (StreamGroup group : groups.values()) {
      group.validate();
      bytes += group.sizeBytes();
    }
    if (messages != null) {
      messages.validate();
    }
    long nodes = countedNodes();
    Invariant.check(nodes == radixTreeNodes, "%d nodes, counted %d", radixTreeNodes, nodes);
    Invariant.check(entries == length, "%d entries, counted %d", entries, length);
    long counted = contentBytes + groupBytes;
    Invariant.check(bytes == counted, "%d bytes, counted %d", bytes, counted);
    StreamId first = length == 0 ? StreamId.MIN : edge(true);
    Invariant.check(first.equals(firstId), "another first entry than remembered");
    Invariant.check(newestId().compareTo(lastId) <= 0, "an entry behind the last id");
  }

  /** The seen times of consumers and the count of duplicates change without an edit. */
  @Override
  public boolean changesWithoutEdit() {
    return !groups.isEmpty() || messages != null;
  }

  @Override
  void writeTo(ValueOutput out) {
    out.id(firstId);
    out.id(lastId);
    out.number(entriesAdded);
    out.id(maxDeletedId);
    out.number(blocks.size());
    for (StreamBlock block = blocks.first(); block != null; block = blocks.after(block)) {
      block.writeTo(out);
    }
    out.number(groups.size());
    groups.values().forEach(group -> group.writeTo(out));
    out.flag(messages != null);
    if (messages != null) {
      messages.writeTo(out);
    }
  }

  static StreamValue readFrom(ValueInput in) {
    StreamValue stream = new StreamValue();
    stream.firstId = in.id();
    stream.set(in.id(), in.number(), in.id());
    for (int left = in.count(); left > 0; left--) {
      StreamBlock block = StreamBlock.readFrom(in);
      stream.index(block);
      stream.length += block.count();
      stream.contentBytes += block.sizeBytes();
    }
    for (int left = in.count(); left > 0; left--) {
      StreamGroup.readInto(stream, in);
    }
    stream.messages = in.flag() ? IdempotentMessages.readFrom(in) : null;
    return stream;
  }
}
