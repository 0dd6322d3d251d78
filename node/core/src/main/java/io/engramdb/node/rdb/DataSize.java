package io.engramdb.node.rdb;

import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleSink;
import io.engramdb.snapshot.rdb.RdbKey;

/**
 * How much memory the keys of a file take at least, without any of them in memory. Never more than
 * the engine accounts, so whoever refuses a file by it refuses rightly; for many tiny elements it
 * is well below. One thread.
 */
public final class DataSize extends KeyVisitor {

  /** What stands before a key in its record, and its slot in a full table. */
  private static final long KEY_BYTES = 16 + 8;

  /** Longer texts are never integers, which may take as little as {@link #INTEGER_BYTES}. */
  private static final int MAX_INTEGER_TEXT = 20;

  private static final int INTEGER_BYTES = 2;

  /** What a value leaves in memory when it moves to flash, unless it is smaller. */
  private static final int COLD_VALUE_BYTES = 16;

  /** The saved form of a divisible value may be so much larger: a series compresses its samples. */
  private static final int MAX_EXPANSION = 16;

  private final ModuleTypes types;
  private long bytes;
  private long residentBytes;

  /** How much more of the current value counts as resident. */
  private long residentRoom;

  public DataSize() {
    this(ModuleTypes.NONE);
  }

  public DataSize(ModuleTypes types) {
    this.types = types;
  }

  /** Bytes of memory that the keys so far take at least. */
  public long bytes() {
    return bytes;
  }

  /** The part of {@link #bytes} that a flash tier cannot take. */
  public long residentBytes() {
    return residentBytes;
  }

  private void add(int lengthBytes) {
    int least = lengthBytes > MAX_INTEGER_TEXT ? lengthBytes : Math.min(lengthBytes, INTEGER_BYTES);
    long resident = Math.min(least, residentRoom);
    bytes += least;
    residentBytes += resident;
    residentRoom -= resident;
  }

  @Override
  protected void begin(RdbKey key, Kind kind, long count) {
    bytes += KEY_BYTES + key.name().length;
    residentBytes += KEY_BYTES + key.name().length;
    residentRoom = COLD_VALUE_BYTES;
  }

  @Override
  public void string(RdbKey key, byte[] value) {
    begin(key, Kind.STRING, 1);
    add(value.length);
  }

  @Override
  public void module(RdbKey key, ModuleData data) {
    begin(key, Kind.MODULE, 1);
    addBlobs(data.module(), data.blobBytes());
  }

  private void addBlobs(String module, long blobBytes) {
    long least = types.isDivisible(module) ? blobBytes / MAX_EXPANSION : blobBytes;
    add((int) Math.min(least, Integer.MAX_VALUE));
  }

  @Override
  public long wholeModuleBytes(String module) {
    return 0;
  }

  @Override
  public ModuleSink beginLargeModule(RdbKey key, String module, int encodingVersion) {
    begin(key, Kind.MODULE, 1);
    return item -> addBlobs(module, item.blobBytes());
  }

  @Override
  public void element(byte[] element) {
    add(element.length);
  }

  @Override
  public void member(byte[] member) {
    add(member.length);
  }

  @Override
  public void scoredMember(byte[] member, double score) {
    add(member.length);
  }

  @Override
  public void field(byte[] field, byte[] value, long expireAtMs) {
    add(field.length);
    add(value.length);
  }

  /** Names of fields may stand once for many entries. */
  @Override
  public void streamEntry(long ms, long sequence, byte[][] fieldsAndValues) {
    for (int i = 1; i < fieldsAndValues.length; i += 2) {
      add(fieldsAndValues[i].length);
    }
  }
}
