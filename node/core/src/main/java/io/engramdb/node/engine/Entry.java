package io.engramdb.node.engine;

import io.engramdb.node.base.ChunkedBytes.PieceVisitor;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.records.Records;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.HeapSize;
import io.engramdb.node.engine.value.InlineHash;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueCodec;
import io.engramdb.node.engine.value.ValueLength;
import io.engramdb.node.engine.value.ValueType;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One key of a keyspace with its value, as a command has it while it runs: then the key may lie
 * somewhere else, and this must be forgotten. Changed only through its {@link Keyspace}, which also
 * knows when it expires.
 */
public final class Entry {

  /** The expiry of a key that does not expire. */
  public static final long NO_EXPIRY = -1;

  /** The objects of a decoded collection around its content, and its place among the open ones. */
  private static final int OPEN_COLLECTION_BYTES = 192;

  private KeyTable table;
  private int hash;
  private long address;

  /** That of the address' page, while {@link Records#CHECKS_GENERATIONS}. */
  private int generation;

  /** One that is to {@link #become} another. */
  Entry() {
    table = KeyTable.NONE;
  }

  Entry(KeyTable table, int hash, long address) {
    this.table = table;
    this.hash = hash;
    this.address = address;
    noteGeneration();
  }

  /** Is that key from now on, until the next call: who has little time saves an object. */
  Entry become(KeyTable newTable, int newHash, long newAddress) {
    table = newTable;
    hash = newHash;
    address = newAddress;
    noteGeneration();
    return this;
  }

  private void noteGeneration() {
    if (Records.CHECKS_GENERATIONS) {
      generation = records().generationAt(address);
    }
  }

  /** Is no key any more, and keeps nobody's memory. */
  void release() {
    become(KeyTable.NONE, 0, Records.NONE);
  }

  void become(Entry other) {
    become(other.table, other.hash, other.address);
  }

  /** {@link io.engramdb.node.engine.dict.ByteHash} of the key. */
  public int hash() {
    return hash;
  }

  private Records records() {
    return table.records;
  }

  /** Where it is, also if it was moved by a change that went through another object. */
  long address() {
    if (Records.CHECKS_GENERATIONS) {
      Invariant.check(generation == records().generationAt(address), "an entry outlived its page");
    }
    address = records().current(address);
    noteGeneration();
    return address;
  }

  /** Whether both are the same key of the same database. */
  public boolean isSame(Entry other) {
    return table == other.table && address() == other.address();
  }

  // --- key

  /** A copy of the key. */
  public byte[] key() {
    return keyRange().copy();
  }

  /** The key as a range; good until the next change. */
  public ByteRange keyRange() {
    return records().key(address());
  }

  // --- expiry and use

  public boolean expires() {
    return records().expiryPlace(address()) >= 0;
  }

  /** Whether fields of its hash expire; what is being edited may already differ. */
  boolean fieldsExpire() {
    return records().fieldsExpire(address());
  }

  /** Whether the key or fields of its hash expire. */
  boolean hasTimes() {
    return records().hasTimes(address());
  }

  /** Equals the mark of the databases unless a running snapshot has yet to write this entry. */
  int mark() {
    return records().mark(address());
  }

  void setMark(int mark) {
    records().setMark(address(), mark);
  }

  /** When, or how often, it was used; see {@link AccessRecord}. */
  int access() {
    return records().access(address());
  }

  void setAccess(int access) {
    records().setAccess(address(), access);
  }

  // --- value

  /** Bytes of a string that is kept with its key; -1 for any other value. */
  static int stringBytes(Value value) {
    return value instanceof StringValue string
            && string.isPlain()
            && string.length() <= Records.MAX_STRING_BYTES
        ? string.length()
        : -1;
  }

  /**
   * What the key holds. A string may be made for the caller: who changes it must give it to {@link
   * Keyspace#edit(Entry, StringValue)}. A cold value moves back into memory. For a collection, all
   * handles of the key return the same object until the command ends. The caller may keep a string
   * beyond its key's life, so its chunks are never reused; see {@link #stringObject}.
   *
   * @throws ColdReadException if it cannot be read
   */
  public Value value() {
    Value value = load();
    if (value instanceof StringValue string) {
      string.expose();
    }
    return value;
  }

  /**
   * The resident string that the key holds as an object, or null. It becomes unusable when the key
   * is overwritten or removed.
   */
  public @Nullable StringValue stringObject() {
    return object() instanceof StringValue string ? string : null;
  }

  private Value load() {
    long at = address();
    if (records().isCold(at)) {
      return table.cold().loadForCommand(this);
    }
    if (records().isCollection(at)) {
      return openCollection(at);
    }
    if (records().isString(at)) {
      int offset = records().stringOffset(at);
      int end = offset + records().inlineLength(at);
      return StringValue.owning(Arrays.copyOfRange(records().stringArray(at), offset, end));
    }
    return (Value) records().object(at);
  }

  private Value openCollection(long at) {
    Value value = table.open.get(at);
    if (value == null) {
      value = decode(at);
      table.open.put(at, value);
    }
    return value;
  }

  private Value decode(long at) {
    return ValueCodec.decode(records().stringArray(at), records().stringOffset(at));
  }

  /** Makes this object, which was just stored, the one that {@link #value} returns. */
  void keepOpen(Value value) {
    if (isInlineCollection()) {
      table.open.put(address, value);
    }
  }

  /** Whether the key holds a small collection that is serialized in its record. */
  boolean isInlineCollection() {
    return records().isCollection(address());
  }

  /** Whether {@link #stringRange} is an {@link InlineHash} that no command has opened. */
  public boolean isClosedInlineHash() {
    return isInlineCollection()
        && InlineHash.isAt(stringArray(), stringOffset())
        && table.open.get(address) == null;
  }

  /** The heap besides the data that {@link #value} may hold until the command ends. */
  public long openingBytes() {
    if (isCold()) {
      return OPEN_COLLECTION_BYTES;
    }
    return isInlineCollection() && table.open.get(address) == null
        ? valueBytes() + OPEN_COLLECTION_BYTES
        : 0;
  }

  /**
   * As {@link #value}, directly after {@link Keyspace#read}. A cold value may stay cold, so the
   * caller must not change the result.
   */
  public Value valueToRead() {
    return isCold() ? table.cold().readOrLoad(this) : peekValue();
  }

  /**
   * As {@link #valueToRead} for a cold value, without a copy. Returns false unless it is a short,
   * prefetched string that stays cold. The visitor gets one piece, valid only during the call.
   */
  public boolean readColdString(PieceVisitor visitor) {
    return table.cold().readString(this, visitor);
  }

  /** The value as stored, for reading many keys. A cold one stays cold, and no copy is retained. */
  public Value peekValue() {
    if (isInlineCollection() && table.open.get(address) == null) {
      return decode(address);
    }
    return isCold() ? table.cold().read(this) : value();
  }

  /** As {@link #peekValue}, but the running command must have the memory to read a cold value. */
  public Value peekValueForCommand() {
    return isCold() ? table.cold().readForCommand(this) : peekValue();
  }

  /** A resident value as a record of {@link ValueCodec}. Only between commands. */
  byte[] encode() {
    if (!isInlineCollection()) {
      return ValueCodec.encode(value());
    }
    int offset = stringOffset();
    return Arrays.copyOfRange(stringArray(), offset, offset + stringLength());
  }

  /** Prefetches the elements with these hashes, if the value is a table. */
  void preloadElements(int[] hashes, int count) {
    if (object() instanceof Value value) {
      value.preload(hashes, count);
    }
  }

  /** Whether this very value is the key's. Flash gives a key an equal one in another object. */
  public boolean holds(Value value) {
    return object() == value;
  }

  /** Whether the value is only on flash. */
  public boolean isCold() {
    return records().isCold(address());
  }

  /** Keeps a cold value readable, whatever happens to its key, until the pin is closed. */
  public PinnedValue pin() {
    return table.cold().pin(this);
  }

  /** Removes the expired fields of a cold hash, which a look-up alone leaves in place. */
  public void expireColdFields() {
    if (isCold() && fieldsExpire()) {
      table.cold().loadIfFieldsAreDue(this);
    }
  }

  /** Whether all fields have expired, where {@link #fieldsExpire}. */
  boolean allFieldsAreDue(long nowMs) {
    return object() instanceof ColdHash cold
        ? cold.lastExpiryMs <= nowMs
        : ((HashValue) value()).isAllDue(nowMs);
  }

  /** The number of fields, expired ones included, where {@link #fieldsExpire}. */
  int fieldCount() {
    return object() instanceof ColdHash cold ? cold.fieldCount : ((HashValue) value()).fullSize();
  }

  @Nullable Object object() {
    long at = address();
    return records().hasObject(at) ? records().object(at) : null;
  }

  /** Whether the key holds a string that is kept with it, as short ones are that are plain. */
  public boolean isShortString() {
    return records().isString(address());
  }

  /** The array that has a short string, from {@link #stringOffset} on, until the next change. */
  public byte[] stringArray() {
    return records().stringArray(address());
  }

  public int stringOffset() {
    return records().stringOffset(address());
  }

  /** Length of a short string. */
  public int stringLength() {
    return records().inlineLength(address());
  }

  /** A short string without a copy; valid until the next change. */
  public ByteRange stringRange() {
    return new ByteRange(stringArray(), stringOffset(), stringLength());
  }

  /** Type of what the key holds. */
  public ValueType type() {
    long at = address();
    if (records().isCold(at)) {
      return table.cold().recordOf(this).type();
    }
    if (records().isCollection(at)) {
      return ValueCodec.typeOf(records().stringArray(at)[records().stringOffset(at)]);
    }
    return isShortString() ? ValueType.STRING : ((Value) records().object(at)).type();
  }

  /** The value's bin in {@link KeySizes}. Does not read a cold value. */
  int sizeBin() {
    long at = address();
    if (records().isCold(at)) {
      return table.cold().sizeBinOf(this);
    } else if (records().isString(at)) {
      return KeySizes.binOf(records().inlineLength(at));
    } else if (records().isCollection(at)) {
      return KeySizes.binOf(
          ValueLength.ofInline(records().stringArray(at), records().stringOffset(at)));
    }
    return KeySizes.binOf(ValueLength.of((Value) records().object(at)));
  }

  /** What TYPE answers. Does not read a cold value. */
  public String typeName() {
    ModuleType module = moduleType();
    return module != null ? module.name() : type().wireName();
  }

  /** Null for a built-in type. */
  @Nullable ModuleType moduleType() {
    if (isCold()) {
      return table.cold().recordOf(this).moduleType();
    }
    return object() instanceof ModuleValue value ? value.moduleType() : null;
  }

  /** The resident module value that the key holds, or null. */
  @Nullable ModuleValue moduleValue() {
    return object() instanceof ModuleValue value ? value : null;
  }

  /** The hash that the key holds as an object, or null. No field of an inline hash expires. */
  @Nullable HashValue hashValue() {
    return object() instanceof HashValue value ? value : null;
  }

  /** Estimated bytes of the objects that belong to the record: the value, a long key. */
  long objectBytes() {
    long at = address();
    long keyBytes = records().hasLongKey(at) ? HeapSize.ofArray(records().key(at).length()) : 0;
    return records().hasObject(at) ? keyBytes + sizeBytes(records().object(at)) : keyBytes;
  }

  /** Estimated bytes of a resident value. */
  long valueBytes() {
    long at = address();
    return records().hasObject(at) ? sizeBytes(records().object(at)) : records().inlineLength(at);
  }

  private static long sizeBytes(Object value) {
    return value instanceof ColdHash ? ColdHash.HEAP_BYTES : ((Value) value).sizeBytes();
  }

  /** Estimated bytes of the key with its value, as if that were in memory. */
  public long sizeBytes() {
    long coldBytes = isCold() ? table.cold().recordOf(this).heapBytes() : 0;
    return records().sizeBytes(address()) + objectBytes() + coldBytes;
  }

  void setValue(Value value) {
    if (value instanceof StringValue string && stringBytes(string) >= 0) {
      setString(string.array(), 0, string.length());
    } else {
      store(value);
      keepOpen(value);
    }
  }

  /** Stores a small collection inline, and any other value as an object. */
  private void store(Value value) {
    ByteRange inline = table.encoder.encode(value);
    if (inline != null) {
      moved(records().putCollection(address(), inline));
    } else if (object() != value) {
      moved(records().putObject(address(), value));
    }
  }

  /** Makes a copy of a short string the value. */
  void setString(byte[] source, int offset, int length) {
    moved(records().putString(address(), source, offset, length));
  }

  void makeCold(@Nullable ColdHash summary) {
    moved(records().makeCold(address(), summary));
  }

  private void moved(long to) {
    if (to != address) {
      table.moved(hash, address, to);
      address = to;
      noteGeneration();
    }
  }

  /** Whether a string is kept with the key, as one of that length would be. */
  boolean keepsString(int length) {
    return length <= Records.MAX_STRING_BYTES && records().isString(address());
  }

  /** Keeps a string as an object, so that whoever has it may change it. */
  void openString(StringValue string) {
    moved(records().putObject(address(), string));
  }

  /**
   * Gives an edited value the form in which it is stored between commands.
   *
   * @param mayBeInUse whether the handler is still running, and might change a collection further
   */
  void settle(boolean mayBeInUse) {
    Object edited = isInlineCollection() ? table.open.get(address) : object();
    if (edited instanceof StringValue string) {
      if (stringBytes(string) >= 0) {
        setString(string.array(), 0, string.length());
      }
    } else if (edited instanceof Value value) {
      if (mayBeInUse) {
        moved(records().putObject(address, value));
      } else {
        store(value);
      }
    }
  }
}
