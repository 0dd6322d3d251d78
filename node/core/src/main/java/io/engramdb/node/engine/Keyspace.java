package io.engramdb.node.engine;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.Keyspaces.SlotFunction;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.engine.records.Records;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.DecimalLong;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One logical database: keys, values, expiry.
 *
 * <p>Every look-up tells the {@link KeyspaceObserver} and applies the {@link ExpiryMode}, so a
 * command gets both right by using this class at all. The order for a change is: look up, {@link
 * #edit}, change the value. {@link #put}, {@link #remove} and {@link #expireAt} do the second step
 * themselves. Shard thread only.
 *
 * <p>During and after a slot move the database holds keys of slots that the shard does not own.
 * They are <em>hidden</em>: the methods that count or list keys for clients skip them.
 */
public final class Keyspace {

  /** How many times as large the next table is. */
  private static final int GROWTH = 2;

  private final Keyspaces owner;
  private final int index;
  private final @Nullable SlotFunction slotOf;
  private KeyTable keys = new KeyTable();
  private final EditedEntries edited = new EditedEntries();

  /** What {@link #findOne} answers. */
  private final Entry one = new Entry();

  private final VisibleKeySampler visibleKeys = new VisibleKeySampler(this::isHidden);

  private SlotCounts perSlot;
  private long expirySumMs;

  /** What the {@link #edited} values weighed before their change. */
  private long editedBytes;

  /** Digits of a number on its way into a string. */
  private final byte[] digits = new byte[DecimalLong.MAX_LONG_DIGITS];

  Keyspace(Keyspaces owner, int index, @Nullable SlotFunction slotOf) {
    this.owner = owner;
    this.index = index;
    this.slotOf = slotOf;
    this.perSlot = new SlotCounts(slotOf);
    keys.open.onFirst(this::requestEndOfCommand);
  }

  /** Number of this database. */
  public int index() {
    return index;
  }

  /** Keys, those included whose time has passed but which nobody has met yet. */
  public int size() {
    return keys.size();
  }

  /** Visible keys, as part of a command: the reply waits for uncommitted changes. */
  public int countKeys() {
    owner.observer().touchedAll(index);
    return (int) (keys.size() - hidden(perSlot.keys));
  }

  /** The statistics of the visible keys. */
  public KeyCounts visibleCounts() {
    return new KeyCounts(
        keys.size() - hidden(perSlot.keys),
        expiringCount() - hidden(perSlot.expiring),
        expiringHashCount() - hidden(perSlot.expiringHashes),
        averageTimeToLiveMs());
  }

  /** Includes hidden keys. */
  public KeySizes sizes() {
    return keys.sizes;
  }

  public int expiringCount() {
    return keys.expiries.size();
  }

  /** Hashes with fields that expire. */
  public int expiringHashCount() {
    return keys.fieldExpiries.size();
  }

  /** Average time to live of visible expiring keys in milliseconds, 0 if none. */
  public long averageTimeToLiveMs() {
    long count = expiringCount() - hidden(perSlot.expiring);
    long sumMs = expirySumMs - hidden(perSlot.expirySumMs);
    return count == 0 ? 0 : Math.max(0, sumMs / count - owner.nowMs());
  }

  // --- look up

  /** The entry of a key, or null; counts as an access and in the hit statistics. */
  public @Nullable Entry read(byte[] buffer, int offset, int length) {
    return noteRead(find(buffer, offset, length), buffer, offset, length);
  }

  /** As {@link #read}, for commands on one key: the entry is another one after the next call. */
  public @Nullable Entry readOne(byte[] buffer, int offset, int length) {
    return noteRead(findOne(buffer, offset, length), buffer, offset, length);
  }

  private @Nullable Entry noteRead(@Nullable Entry entry, byte[] buffer, int offset, int length) {
    if (entry == null) {
      missed(buffer, offset, length);
      return null;
    }
    owner.stats().hits++;
    if (keys.cold != null) {
      keys.cold.noteRead(entry);
    }
    if (owner.tracksAccess()) {
      entry.setAccess(owner.access().read(entry.access(), owner.nowMs()));
      if (owner.accessListener() instanceof AccessListener listener) {
        listener.read(index, entry);
      }
    }
    return entry;
  }

  /** As {@link #read}, but does not refresh the idle time; for TYPE, TTL, EXISTS, OBJECT. */
  public @Nullable Entry peek(byte[] buffer, int offset, int length) {
    Entry entry = find(buffer, offset, length);
    if (entry == null) {
      missed(buffer, offset, length);
    } else {
      owner.stats().hits++;
    }
    return entry;
  }

  private void missed(byte[] buffer, int offset, int length) {
    owner.stats().misses++;
    owner.observer().missed(index, buffer, offset, length);
  }

  /** Seconds for which nobody has used an entry; means nothing where accesses are counted. */
  public long idleSeconds(Entry entry) {
    return owner.access().idleSeconds(entry.access(), owner.nowMs());
  }

  /** How often an entry is used, 0 to 255; means nothing where accesses are timed. */
  public int frequency(Entry entry) {
    return owner.access().count(entry.access(), owner.nowMs());
  }

  /** Counts a read that was answered from a copy of the entry. */
  public void noteReadOfCopy(Entry entry) {
    entry.setAccess(owner.access().read(entry.access(), owner.nowMs()));
  }

  /** Makes an entry look as if nobody had used it for so long. */
  public void setIdleSeconds(Entry entry, long seconds) {
    if (!owner.access().policy.countsAccesses()) {
      entry.setAccess(owner.access().idleFor(seconds, owner.nowMs()));
    }
  }

  /** Makes an entry look as if it had been used as often as this count says, 0 to 255. */
  public void setFrequency(Entry entry, int count) {
    if (owner.access().policy.countsAccesses()) {
      entry.setAccess(owner.access().counted(count, owner.nowMs()));
    }
  }

  /** An order by the last write must also hold on replicas, and under CLIENT NO-TOUCH. */
  private void accessed(Entry entry) {
    if (owner.tracksAccess() || owner.access().policy.ignoresReads()) {
      entry.setAccess(owner.access().accessed(entry.access(), owner.nowMs()));
    }
  }

  private void noteExpiryChange(Entry entry) {
    owner.changeCount++;
    if (owner.access().policy.ignoresReads()) {
      accessed(entry);
    }
  }

  /** The entry of a key, or null; does not refresh its idle time nor count in the statistics. */
  public @Nullable Entry find(byte[] buffer, int offset, int length) {
    Entry entry = keys.find(touch(buffer, offset, length), buffer, offset, length);
    return entry == null || !entry.hasTimes() ? entry : current(entry);
  }

  /** As {@link #find}, for commands on one key: the entry is another one after the next call. */
  public @Nullable Entry findOne(byte[] buffer, int offset, int length) {
    Entry entry = keys.find(touch(buffer, offset, length), buffer, offset, length, one);
    return entry == null || !entry.hasTimes() ? entry : current(entry);
  }

  private int touch(byte[] buffer, int offset, int length) {
    int hash = ByteHash.of(buffer, offset, length);
    owner.observer().touched(index, hash);
    return hash;
  }

  /** What a look-up shows of an entry that expires, or of whose hash fields do. */
  private @Nullable Entry current(Entry entry) {
    if (entry.expires() && isPast(entry)) {
      return met(entry);
    }
    return entry.fieldsExpire() ? currentFields(entry) : entry;
  }

  /** Removes or hides expired fields. For a cold hash, that waits until its value is loaded. */
  @Nullable Entry currentFields(Entry entry) {
    if (entry.isCold()) {
      return hasOnlyPastFields(entry) ? met(entry) : entry;
    }
    HashValue hash = (HashValue) entry.value();
    if (owner.expiryMode() == ExpiryMode.REPLICA_READ) {
      owner.stats().hiddenExpired += hash.nextExpiryMs() <= owner.nowMs() ? 1 : 0;
      hash.showAsOf(owner.nowMs());
      return hash.isAllDue(owner.nowMs()) ? null : entry;
    }
    hash.showAll();
    if (owner.expiryMode() == ExpiryMode.PRIMARY
        && hash.nextExpiryMs() <= owner.nowMs()
        && !owner.isPinned(index, entry)) {
      // All at once: what follows must neither see them nor leave them to a replica.
      return expireFields(entry, Integer.MAX_VALUE) ? entry : null;
    }
    return entry;
  }

  /** As {@link #find(byte[], int, int)} for a whole array. */
  public @Nullable Entry find(byte[] key) {
    return find(key, 0, key.length);
  }

  /** Whether a key is there, whatever its expiry; nobody hears of the look-up. */
  public boolean holds(byte[] key) {
    return present(key) != null;
  }

  private @Nullable Entry present(byte[] key) {
    return keys.find(ByteHash.of(key, 0, key.length), key, 0, key.length);
  }

  /** Type of what a key holds, or null, as {@link #holds}. */
  public @Nullable ValueType typeOf(byte[] key) {
    Entry entry = present(key);
    return entry == null ? null : entry.type();
  }

  /** The entry of a key, whatever its expiry; nothing happens to it and no event is told. */
  public @Nullable Entry inspect(byte[] key) {
    int hash = ByteHash.of(key, 0, key.length);
    owner.observer().touched(index, hash);
    return keys.find(hash, key, 0, key.length);
  }

  /** Visits every key as {@link #inspect} does; the visitor must not change the database. */
  public void inspectAll(Consumer<? super Entry> visitor) {
    owner.observer().touchedAll(index);
    keys.forEach(visitor);
  }

  /** The index of a type's values; null until the database has held one. */
  public @Nullable ValueIndex valueIndex(String typeName) {
    return keys.valueIndexes.find(typeName);
  }

  /** The keys whose reads may show something of this entry; see {@link LinkedValue}. */
  public List<byte[]> linkedKeys(Entry entry) {
    return keys.valueIndexes.linkedKeys(entry);
  }

  /** Says why the keys of these slots cannot leave the shard without the others, or null. */
  public @Nullable String refuseMove(SlotSet slots) {
    return keys.valueIndexes.refuseMove(key -> slots.contains(slotOf(key, 0, key.length)));
  }

  /** Buckets of the table of keys. */
  public long bucketCount() {
    return keys.bucketCount();
  }

  /** Announces that clients may wait for what was just put into this value. */
  public void signal(Entry entry) {
    owner.observer().ready(index, entry);
  }

  /**
   * Reads what a look-up of keys with these hashes will read, all at once: the processor waits for
   * memory once instead of once for each key. Nobody hears of it.
   */
  public void preload(int[] hashes, int count) {
    keys.preload(hashes, count);
  }

  /** As {@link #preload}, of elements of the collection with that key and hash. */
  public void preloadElements(
      int hash, byte[] array, int offset, int length, int[] elementHashes, int count) {
    Entry entry = keys.find(hash, array, offset, length);
    if (entry != null) {
      entry.preloadElements(elementHashes, count);
    }
  }

  /** Whether an entry is there for nobody. */
  private boolean isGone(Entry entry) {
    return entry.hasTimes() && (entry.expires() && isPast(entry) || hasOnlyPastFields(entry));
  }

  private boolean hasOnlyPastFields(Entry entry) {
    return entry.fieldsExpire()
        && owner.expiryMode() != ExpiryMode.REPLAY
        && entry.allFieldsAreDue(owner.nowMs())
        && !owner.isPinned(index, entry);
  }

  private boolean isPast(Entry entry) {
    return owner.expiryMode() != ExpiryMode.REPLAY
        && owner.nowMs() >= expireAtMs(entry)
        && !owner.isPinned(index, entry);
  }

  /** Deals with an entry whose time has passed: never visible to the caller. */
  private @Nullable Entry met(Entry entry) {
    if (owner.expiryMode() == ExpiryMode.PRIMARY) {
      if (entry.expires() && isPast(entry)) {
        expire(entry);
      } else {
        expireFields(entry, Integer.MAX_VALUE);
      }
    } else {
      owner.stats().hiddenExpired++;
    }
    return null;
  }

  private void expire(Entry entry) {
    // Logged by the observer, so it must not count as a change of the command that met the key.
    long changesBefore = owner.changeCount;
    owner.observer().expired(index, entry.key());
    remove(entry);
    owner.changeCount = changesBefore;
    owner.stats().expiredKeys++;
    owner.expiryHolds().noteExpiry();
  }

  /**
   * Removes fields whose time has passed, and the hash if none is left.
   *
   * @param limit how many at most; a hash of which none is left is removed as a whole
   * @return false if the hash is gone
   */
  private boolean expireFields(Entry entry, int limit) {
    owner.expiryHolds().noteExpiry();
    long nowMs = owner.nowMs();
    // As with keys, it must not count as a change of the command that met them.
    long changesBefore = owner.changeCount;
    if (entry.allFieldsAreDue(nowMs)) {
      owner.stats().expiredFields += entry.fieldCount();
      owner.observer().fieldsExpired(index, entry.key(), List.of(), true);
      remove(entry);
      owner.changeCount = changesBefore;
      return false;
    }
    HashValue hash = (HashValue) (entry.isCold() ? keys.cold().load(entry) : entry.value());
    List<byte[]> names = hash.dueFields(nowMs, limit);
    owner.stats().expiredFields += names.size();
    owner.observer().fieldsExpired(index, entry.key(), names, false);
    changing(entry);
    editing(hash);
    boolean isWeighed = !edited.contains(entry);
    if (isWeighed) {
      keys.discharge(entry);
    }
    hash.showAll();
    for (byte[] name : names) {
      hash.remove(ByteRange.of(name));
    }
    if (isWeighed) {
      keys.charge(entry);
    }
    indexFields(entry);
    return true;
  }

  /** Notes when the next field of an entry's hash expires, if any. */
  private void indexFields(Entry entry) {
    HashValue hash = entry.hashValue();
    if (hash != null) {
      long nextMs = hash.nextExpiryMs();
      if (nextMs != Long.MAX_VALUE) {
        if (!entry.fieldsExpire()) {
          perSlot.addExpiringHash(entry, 1);
        }
        keys.fieldExpiries.update(entry.address(), nextMs);
      } else {
        forgetFields(entry);
      }
    }
  }

  /** To be called before a value goes. */
  private void forgetFields(Entry entry) {
    if (entry.fieldsExpire()) {
      perSlot.addExpiringHash(entry, -1);
      keys.fieldExpiries.remove(entry.address());
    }
  }

  // --- change

  /** Whoever must know what was before is told first. */
  private void changing(Entry entry) {
    saveFirst(entry);
    owner.observer().changing(index, entry);
  }

  private void saveFirst(Entry entry) {
    SnapshotWalk walk = owner.walk;
    if (walk != null && entry.mark() != owner.mark) {
      walk.saveFirst(keys, entry);
    }
    if (owner.undoLog != null) {
      owner.undoLog.changing(this, entry);
    }
  }

  private void editing(@Nullable Object value) {
    if (owner.undoLog != null) {
      owner.undoLog.editing(value);
    }
  }

  /** The entry is about to lose its object. */
  void releasing(Entry entry) {
    if (owner.undoLog != null) {
      owner.undoLog.accounting(entry, 0);
    }
  }

  /** The table of keys as it is now; a snapshot goes on with it whatever becomes of it here. */
  KeyTable table() {
    return keys;
  }

  /**
   * Adds a key that is known to be absent, or exchanges the value of a present one and forgets its
   * expiry.
   *
   * @return the entry, with no expiry
   */
  public Entry put(byte[] buffer, int offset, int length, Value value) {
    Entry present = find(buffer, offset, length);
    if (present == null) {
      return add(buffer, offset, length, value);
    }
    replace(present, value);
    clearExpiry(present);
    return present;
  }

  /** Adds a key that the caller has just looked up and not found. */
  public Entry add(byte[] buffer, int offset, int length, Value value) {
    Entry entry = prepare(buffer, offset, length, value);
    owner.markUsed(index);
    keys.add(entry, mayGrow());
    entry.keepOpen(value);
    if (owner.undoLog != null) {
      owner.undoLog.added(index, entry);
    }
    owner.observer().added(index, entry);
    changing(entry);
    owner.observer().ready(index, entry);
    return entry;
  }

  /** The next table is twice as large: where that would cost keys their place, it has to wait. */
  boolean mayGrow() {
    return !keys.isFull() || owner.hasRoomFor(keys.indexBytes() * GROWTH);
  }

  private void meet(Entry entry, Value value) {
    if (value instanceof StreamValue stream && stream.isOfRedis88()) {
      owner.meetValueOfRedis88();
    } else if (value instanceof ModuleValue module) {
      owner.modules().checkRegistered(module);
      requestUpkeep(entry, module);
      if (module.isOfRedis88()) {
        owner.meetValueOfRedis88();
      }
    }
  }

  /** Has the shard work on the entry's value between commands, if it needs that. */
  public void requestUpkeep(Entry entry, ModuleValue value) {
    if (value.needsUpkeep()) {
      keys.upkeep.add(entry);
    }
  }

  /** The next value that needs upkeep, or null. */
  public @Nullable ModuleValue nextForUpkeep() {
    return keys.upkeep.next(keys);
  }

  /** A new entry, known to everything but the table of keys. */
  Entry prepare(byte[] key, int offset, int length, Value value) {
    int hash = ByteHash.of(key, offset, length);
    Entry entry = keys.create(hash, key, offset, length, value);
    // The index gives a value its key, which adds to its weight.
    keys.valueIndexes.add(entry, value);
    register(entry);
    meet(entry, value);
    return entry;
  }

  /** Enters a new entry into every account and index but the table of keys. */
  Entry register(Entry entry) {
    entry.setMark(owner.mark);
    entry.setAccess(owner.access().created(owner.nowMs()));
    owner.largest().note(entry, keys.charge(entry), owner.modules().types());
    perSlot.addKey(entry, 1);
    indexFields(entry);
    owner.changeCount++;
    return entry;
  }

  /** Fills an empty database that nobody else sees yet. */
  public KeyspaceFilling fill() {
    Invariant.check(keys.size() == 0, "%d keys are there already", keys.size());
    owner.markUsed(index);
    return new KeyspaceFilling(owner, this, keys);
  }

  /** Exchanges the value of a present key; its expiry stays. */
  public void replace(Entry entry, Value value) {
    changing(entry);
    releasing(entry);
    keys.valueIndexes.remove(entry);
    noteEdit(entry);
    forgetFields(entry);
    StringValue old = entry.stringObject();
    entry.setValue(value);
    recycle(old == value ? null : old);
    keys.valueIndexes.add(entry, value);
    meet(entry, value);
    owner.observer().ready(index, entry);
  }

  /**
   * Announces that the value of this entry will be changed in place. Must be called before the
   * change, and only if there will be one. For strings: {@link #edit(Entry, StringValue)}.
   */
  public void edit(Entry entry) {
    Invariant.check(!entry.isCold(), "an edit of a value that was not loaded");
    Invariant.check(!entry.isShortString(), "a string must be given to whoever edits it");
    changing(entry);
    owner.modules().beforeEdit(entry);
    editing(entry.object());
    noteEdit(entry);
  }

  /**
   * As {@link #edit(Entry)}.
   *
   * @param string what the entry holds, as the caller has it and will change it
   */
  public void edit(Entry entry, StringValue string) {
    changing(entry);
    if (!entry.holds(string)) {
      releasing(entry);
    }
    noteEdit(entry);
    editing(string);
    entry.openString(string);
  }

  /**
   * The heap that a write to this range of a resident string would copy. A running snapshot takes
   * the entry now if it has not yet, because it may pin the string.
   */
  public long copiedByWrite(Entry entry, long from, long to) {
    if (entry.stringObject() instanceof StringValue string
        && string.chunks() instanceof ChunkedBytes chunks) {
      saveFirst(entry);
      return chunks.sharedBytes(from, to);
    }
    return 0;
  }

  private void recycle(@Nullable StringValue released) {
    if (released != null && owner.chunkPool() != ChunkPool.NONE) {
      released.recycle(owner.chunkPool());
    }
  }

  /** Exchanges the string of a present key, in place if there is room; its expiry stays. */
  public void assign(Entry entry, byte[] source, int offset, int length) {
    changing(entry);
    if (entry.keepsString(length)) {
      noteOverwrite(entry);
      int oldBin = KeySizes.binOf(entry.stringLength());
      if (oldBin != KeySizes.binOf(length) && !edited.contains(entry)) {
        keys.sizes.moveString(oldBin, KeySizes.binOf(length));
      }
      entry.setString(source, offset, length);
      heedWaste();
      return;
    }
    StringValue present = entry.stringObject();
    if (present != null && present.isOverwritable(length)) {
      noteOverwrite(entry);
      present.overwrite(source, offset);
      return;
    }
    releasing(entry);
    keys.valueIndexes.remove(entry);
    noteEdit(entry);
    recycle(present);
    if (length <= Records.MAX_STRING_BYTES) {
      entry.setString(source, offset, length);
    } else {
      entry.setValue(new StringValue(source, offset, length, owner.chunkPool()));
    }
  }

  /** As {@link #assign(Entry, byte[], int, int)}, a number in decimal. */
  public void assign(Entry entry, long number) {
    assign(entry, digits, 0, DecimalLong.write(number, digits, 0));
  }

  /**
   * As {@link #edit}, for what Redis does not count as a change of the key: it breaks no WATCH and
   * invalidates nothing that clients keep. The groups of a stream change so.
   */
  public void editUnwatched(Entry entry) {
    Invariant.check(!entry.isCold(), "an edit of a value that was not loaded");
    saveFirst(entry);
    owner.observer().changingUnwatched(index, entry);
    editing(entry.object());
    noteEdit(entry);
  }

  private void noteChange(Entry entry) {
    owner.changeCount++;
    accessed(entry);
  }

  /** A string that is overwritten in place needs accounting only in a flash tier. */
  private void noteOverwrite(Entry entry) {
    if (keys.cold == null) {
      noteChange(entry);
    } else {
      noteEdit(entry);
    }
  }

  /** Notes a change after which the value may weigh something else. */
  private void noteEdit(Entry entry) {
    noteChange(entry);
    if (edited.contains(entry)) {
      return;
    }
    if (edited.isFull()) {
      settleEdits(true);
    }
    editedBytes += keys.discharge(entry);
    edited.add(entry);
    requestEndOfCommand();
  }

  /**
   * Lets other databases use the entry's value under a {@code ValueLoan}. Run the result when the
   * loan has ended, before the end of the command: it weighs and indexes the value again.
   */
  public Runnable lend(Entry entry) {
    long bytes = keys.discharge(entry);
    editedBytes += bytes;
    forgetFields(entry);
    return () -> {
      editedBytes -= bytes;
      keys.charge(entry);
      indexFields(entry);
    };
  }

  /**
   * Lets the values of these fields of a resident hash be shared; see {@link
   * HashValue#isolateValue}. This is no edit. With a flash tier, nobody may keep them anyway.
   */
  public void isolateFields(Entry entry, List<Bytes> names) {
    if (keys.cold == null && entry.object() instanceof HashValue hash) {
      long bytesBefore = hash.sizeBytes();
      long objectsBefore = hash.elementObjects();
      names.forEach(name -> hash.isolateValue(ByteRange.of(name.array())));
      if (!edited.contains(entry)) {
        keys.objectBytes += hash.sizeBytes() - bytesBefore;
        keys.elementObjects += hash.elementObjects() - objectsBefore;
      }
    }
  }

  /** Announces that a command has written what was there already; nothing changes. */
  public void rewrite(Entry entry) {
    owner.observer().rewritten(index, entry);
    accessed(entry);
  }

  /**
   * Tells those who hear of events what no row of a table can know: that beside what the command is
   * called after, something else happened to the key. Nothing changes.
   */
  public void announce(byte[] buffer, int offset, int length, String event) {
    owner.observer().announced(index, buffer, offset, length, event);
  }

  /** Names a field that the running command has changed, for the events of its hash. */
  public void announceField(byte[] buffer, int offset, int length) {
    owner.observer().fieldChanged(buffer, offset, length);
  }

  /** Has memory cleaned at the end of the command, if that pays. */
  private void heedWaste() {
    if (keys.isWasteful()) {
      requestEndOfCommand();
    }
  }

  private void requestEndOfCommand() {
    owner.hasWorkAtEnd(this);
  }

  /** The command is over: nobody has an entry any more. */
  void endCommand() {
    settleEdits(false);
    keys.clean();
  }

  /** Stores edited values and adds what they weigh now; see {@link Entry#settle}. */
  private void settleEdits(boolean mayBeInUse) {
    editedBytes = 0;
    if (edited.isEmpty()) {
      return;
    }
    for (int i = 0; i < edited.size(); i++) {
      Entry changed = edited.get(i);
      if (owner.undoLog != null) {
        owner.undoLog.accounting(changed, changed.valueBytes());
      }
      changed.settle(mayBeInUse);
      owner.largest().note(changed, keys.charge(changed), owner.modules().types());
      indexFields(changed);
    }
    edited.clear();
  }

  /** Removes a present key. */
  public void remove(Entry entry) {
    changing(entry);
    releasing(entry);
    if (owner.undoLog != null && entry.object() instanceof LinkedValue linked) {
      // MOVE changes its links after the removal.
      editing(linked);
    }
    owner.observer().removing(index, entry);
    owner.observer().ready(index, entry);
    owner.changeCount++;
    keys.valueIndexes.remove(entry);
    if (!edited.remove(entry)) {
      keys.discharge(entry);
    }
    dropExpiry(entry);
    forgetFields(entry);
    perSlot.addKey(entry, -1);
    recycle(entry.stringObject());
    keys.remove(entry);
    heedWaste();
  }

  /** When a present key expires, Unix milliseconds, or {@link Entry#NO_EXPIRY}. */
  public long expireAtMs(Entry entry) {
    return keys.expiries.timeMs(entry.address());
  }

  /** Sets when a present key expires. */
  public void expireAt(Entry entry, long expireAtMs) {
    Invariant.check(expireAtMs >= 0, "expireAtMs=%d", expireAtMs);
    changing(entry);
    owner.observer().expirySet(index, entry);
    noteExpiryChange(entry);
    long changeMs = entry.expires() ? expireAtMs - expireAtMs(entry) : expireAtMs;
    expirySumMs += changeMs;
    perSlot.addExpiry(entry, entry.expires() ? 0 : 1, changeMs);
    keys.expiries.update(entry.address(), expireAtMs);
  }

  /**
   * Makes a present key permanent.
   *
   * @return false if it was already
   */
  public boolean clearExpiry(Entry entry) {
    if (!entry.expires()) {
      return false;
    }
    changing(entry);
    owner.observer().expiryCleared(index, entry);
    noteExpiryChange(entry);
    dropExpiry(entry);
    return true;
  }

  private void dropExpiry(Entry entry) {
    if (entry.expires()) {
      expirySumMs -= expireAtMs(entry);
      perSlot.addExpiry(entry, -1, -expireAtMs(entry));
      keys.expiries.remove(entry.address());
    }
  }

  /**
   * Removes every key; O(1), the memory is left to the collector.
   *
   * @return how many there were
   */
  public int clear() {
    int count = keys.size();
    if (owner.undoLog != null) {
      keys.forEach(this::saveBeforeFlush);
    }
    owner.observer().changingAll(index);
    // Clients can empty a further database that is arriving only together with database 0.
    owner.losses += index == 0 ? 1 : 0;
    if (owner.walk != null) {
      owner.walk.dropped(keys, dataSizeBytes() + tableSizeBytes() + spareBytes());
    }
    reset();
    if (count > 0) {
      owner.changeCount++;
    }
    return count;
  }

  private void saveBeforeFlush(Entry entry) {
    // The log can be given up at any key.
    if (owner.undoLog != null) {
      owner.undoLog.requireRoom();
      saveFirst(entry);
      releasing(entry);
    }
  }

  // --- whole-database reads

  /**
   * Visits some keys; see {@link KeyTable#scan}. Keys whose time has passed are not shown, and are
   * removed on a primary.
   */
  public long scan(long cursor, Consumer<? super Entry> visitor) {
    owner.observer().touchedAll(index);
    ArrayList<Entry> seen = new ArrayList<>();
    long next = keys.scan(cursor, seen::add);
    if (hidden(perSlot.keys) > 0) {
      seen.removeIf(this::isHidden);
    }
    for (Entry entry : seen) {
      if (isGone(entry)) {
        met(entry);
      } else {
        visitor.accept(entry);
      }
    }
    return next;
  }

  /** Visits every key whose time has not passed; the visitor must not change the database. */
  public void forEach(Consumer<? super Entry> visitor) {
    owner.observer().touchedAll(index);
    ArrayList<Entry> past = new ArrayList<>();
    keys.forEach(
        entry -> {
          if (isHidden(entry)) {
            return;
          }
          if (isGone(entry)) {
            past.add(entry);
          } else {
            visitor.accept(entry);
          }
        });
    past.forEach(this::met);
  }

  /**
   * A key at random, or null if there is none. Where expired keys stay and nothing else is found it
   * is one of those, as in Redis.
   */
  public @Nullable Entry random(RandomGenerator random) {
    owner.observer().touchedAll(index);
    // On a replica expired keys stay, and may be all there are: bound the search, as Redis does.
    int attempts = 100;
    Entry entry = null;
    while (attempts-- > 0) {
      entry = keys.size() == hidden(perSlot.keys) ? null : visibleKeys.next(keys, random);
      if (entry == null) {
        return null;
      }
      if (!isGone(entry)) {
        return entry;
      }
      met(entry);
      if (owner.expiryMode() == ExpiryMode.PRIMARY) {
        attempts++;
      }
    }
    return entry;
  }

  // --- expiry in the background

  /**
   * Removes keys and fields whose time has passed, the longest overdue first; on a primary only.
   * Stops at a key that is pinned, or is being imported, because its source may have extended its
   * life.
   *
   * @return how many were removed, at most {@code limit}
   */
  public int expireDue(int limit) {
    Invariant.check(owner.expiryMode() == ExpiryMode.PRIMARY, "active expiry off the primary");
    int removed = 0;
    Entry entry = keys.soonestToExpire();
    while (removed < limit
        && entry != null
        && owner.nowMs() >= keys.expiries.firstMs()
        && !mustStay(entry)) {
      expire(entry);
      removed++;
      entry = keys.soonestToExpire();
    }
    Supplier<@Nullable Entry> hashes = keys.hashesToExpire(owner.nowMs());
    entry = hashes.get();
    while (removed < limit
        && entry != null
        && owner.nowMs() >= keys.fieldExpiries.firstMs()
        && !mustStay(entry)) {
      long before = owner.stats().expiredFields;
      // A hash that goes as a whole is one removal.
      boolean isLeft = expireFields(entry, limit - removed);
      removed += isLeft ? (int) (owner.stats().expiredFields - before) : 1;
      entry = hashes.get();
    }
    return removed;
  }

  /** When the next key or field expires, Unix milliseconds, or {@link Long#MAX_VALUE}. */
  public long nextExpiryMs() {
    return Math.min(keys.expiries.firstMs(), keys.fieldExpiries.firstMs());
  }

  /** When the next key expires, Unix milliseconds, or {@link Long#MAX_VALUE}. */
  long nextKeyExpiryMs() {
    return keys.expiries.firstMs();
  }

  // --- eviction

  /** A key at random, expired ones included; nobody hears of it. */
  @Nullable Entry sample(RandomGenerator random, boolean expiringOnly) {
    return keys.random(random, expiringOnly);
  }

  /** What a key holds if it may be given up; nobody hears of it. */
  @Nullable Entry entryOf(byte[] key, boolean expiringOnly) {
    Entry entry = present(key);
    return entry == null || (expiringOnly && !entry.expires()) ? null : entry;
  }

  /** The key that expires next, or null. */
  @Nullable Entry soonestToExpire() {
    return keys.soonestToExpire();
  }

  /** Gives a key up; the observer logs it. */
  void evict(Entry entry) {
    owner.observer().evicted(index, entry.key());
    remove(entry);
    owner.stats().evictedKeys++;
    owner.losses++;
  }

  // --- slots

  /** Visible keys of a slot; only where slots are counted. */
  public int countInSlot(int slot) {
    owner.observer().touchedAll(index);
    return owner.slots().visible().contains(slot) ? (int) perSlot.keys.get(slot) : 0;
  }

  /** The slot of a key; only where keys have slots. */
  public int slotOf(byte[] buffer, int offset, int length) {
    return Objects.requireNonNull(slotOf).slotOf(buffer, offset, length);
  }

  /** How many keys are in other slots than these. */
  public long countBeyond(SlotSet slots) {
    return perSlot.keys.outside(slots);
  }

  /**
   * Shows some keys of other slots than these, whether their time has passed or not: for whoever
   * removes them; see {@link KeyTable#scan}.
   */
  public long scanBeyond(SlotSet slots, long cursor, Consumer<byte[]> visitor) {
    return keys.scan(
        cursor,
        entry -> {
          if (!slots.contains(slotOf(entry))) {
            visitor.accept(entry.key());
          }
        });
  }

  /** One step of a scan that adds the memory of each visible key to its slot. Touches no key. */
  public long measureSlots(long cursor, long[] bytesBySlot) {
    long tableShare = tableSizeBytes() / Math.max(1, size());
    return keys.scan(
        cursor,
        entry -> {
          if (!isHidden(entry)) {
            bytesBySlot[slotOf(entry)] += entry.sizeBytes() + tableShare;
          }
        });
  }

  /**
   * Up to {@code limit} keys of a slot. O(keys of the database) unless the slot is empty.
   *
   * @param beforeCopy receives the length of each key, and may throw
   */
  public ArrayList<byte[]> keysInSlot(int slot, int limit, IntConsumer beforeCopy) {
    ArrayList<byte[]> found = new ArrayList<>();
    if (countInSlot(slot) == 0) {
      return found;
    }
    int wanted = Math.min(limit, countInSlot(slot));
    long cursor = 0;
    do {
      cursor =
          keys.scan(
              cursor,
              entry -> {
                if (found.size() < wanted && slotOf(entry) == slot) {
                  beforeCopy.accept(entry.keyRange().length());
                  found.add(entry.key());
                }
              });
    } while (cursor != 0 && found.size() < wanted);
    return found;
  }

  int slotOf(Entry entry) {
    ByteRange key = entry.keyRange();
    return slotOf(key.array(), key.offset(), key.length());
  }

  /** Whether a key, present or not, belongs to a slot that the shard does not own. */
  public boolean isHidden(byte[] key) {
    return slotOf != null && !owner.slots().visible().contains(slotOf(key, 0, key.length));
  }

  private boolean isHidden(Entry entry) {
    return hidden(perSlot.keys) > 0 && !owner.slots().visible().contains(slotOf(entry));
  }

  private long hidden(SlotCounter counter) {
    return counter.outside(owner.slots().visible());
  }

  private boolean mustStay(Entry entry) {
    return isImporting(entry) || owner.isPinned(index, entry);
  }

  private boolean isImporting(Entry entry) {
    ShardSlots.Move arriving = owner.slots().arriving();
    return arriving != null && isHidden(entry) && arriving.slots().contains(slotOf(entry));
  }

  // --- housekeeping

  /** Estimated bytes of keys and values, exact after {@link #settleEdits}. */
  long dataSizeBytes() {
    return keys.records.livingBytes() + keys.objectBytes + editedBytes;
  }

  /** Bytes of the hash table and of what tells when keys and fields expire. */
  public long tableSizeBytes() {
    return keys.tableBytes();
  }

  /** Bytes that were reserved for keys and that none uses now. */
  public long spareBytes() {
    return keys.records.spareBytes();
  }

  /** Bytes of what tells when keys and fields expire. */
  public long expirySizeBytes() {
    return keys.expiryBytes();
  }

  /**
   * Goes on with a running resize of the key table.
   *
   * @return true if there is more to do
   */
  public boolean rehash(int buckets) {
    keys.clean();
    return keys.rehash(buckets);
  }

  /**
   * Throws everything away without telling anybody; see {@link Keyspaces#reset}. Tables are dropped
   * as a whole: no walk, however many keys there were.
   */
  void reset() {
    releaseEntries();
    if (keys.cold != null) {
      keys.cold.drop();
    }
    adopt(new KeyTable());
    expirySumMs = 0;
    perSlot = new SlotCounts(slotOf);
  }

  private void adopt(KeyTable table) {
    keys = table;
    table.open.clear();
    table.open.onFirst(this::requestEndOfCommand);
    if (owner.tier() instanceof ColdTier tier) {
      tier.attach(this);
    }
  }

  private void releaseEntries() {
    edited.release();
    editedBytes = 0;
    one.release();
  }

  /** Takes over all data of the same database of another shard. */
  void takeOver(Keyspace other) {
    reset();
    other.settleEdits(true);
    adopt(other.keys);
    expirySumMs = other.expirySumMs;
    if (slotOf != null && other.slotOf != null) {
      perSlot = other.perSlot;
    }
  }

  /** Checks every counter and index against the entries; see {@link KeyspaceValidator}. */
  void validate() {
    Invariant.check(edited.isEmpty(), "%d edited values are not settled", edited.size());
    KeyspaceValidator.validate(owner, keys, expirySumMs);
    perSlot.validate(keys);
  }

  /** Exchanges the contents of two databases of the same shard. */
  static void exchange(Keyspace first, Keyspace second) {
    first.settleEdits(true);
    second.settleEdits(true);
    first.releaseEntries();
    second.releaseEntries();
    KeyTable keys = first.keys;

    long expirySumMs = first.expirySumMs;
    first.adopt(second.keys);
    first.expirySumMs = second.expirySumMs;
    second.adopt(keys);
    second.expirySumMs = expirySumMs;
    Invariant.check(first.slotOf == null, "databases of a cluster are not exchanged");
  }
}
