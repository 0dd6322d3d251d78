package io.engramdb.snapshot.rdb;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * A number for what databases hold: the sum, modulo 2^128, of a hash of each key's database, name,
 * type, value and expiry. Neither the order of keys, fields and members nor how they are packed
 * makes a difference, so that a file and the memory from which it was written have the same.
 *
 * <p>Left out is what differs between servers with equal data: idle times, access counters, when a
 * consumer was seen or active; and minus zero is zero. Function libraries count by their source.
 *
 * <p>The hash is MurmurHash3 (x64, 128 bits) by Austin Appleby, chained from part to part: against
 * damage and mistakes, not against forgery. One thread.
 */
public final class RdbDigest implements RdbVisitor {

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private static final long C1 = 0x87c37b91114253d5L;
  private static final long C2 = 0x4cf5ad432745937fL;
  private static final int BLOCK_BYTES = 16;

  private static final int STRING = 1;
  private static final int LIST = 2;
  private static final int SET = 3;
  private static final int SORTED_SET = 4;
  private static final int HASH = 5;
  private static final int STREAM = 6;
  private static final int FUNCTION = 7;
  private static final int MODULE = 8;

  /**
   * The number of a module value's items precedes them in the hash, but a file reveals it only at
   * their end. A value above this size is hashed without it. Manifests depend on this constant.
   */
  private static final long COUNTED_MODULE_BYTES = 1 << 20;

  /** The types of release 0.3, whose manifests have that number for values of any size. */
  private static final Set<String> ALWAYS_COUNTED_MODULES =
      Set.of("ReJSON-RL", "MBbloom--", "bloomfltr");

  /** In place of a consumer's name; a real one of these bytes is as unlikely as a collision. */
  private static final byte[] NOBODY = "\0pending at nobody\0".getBytes(StandardCharsets.US_ASCII);

  private static final byte[] NO_NAME = {};

  /** Sum over all keys. */
  private long sumLow;

  private long sumHigh;
  private long keys;

  /** Hash of what was chained so far. */
  private long h1;

  private long h2;

  /** Hash of the key whose elements are being summed. */
  private long key1;

  private long key2;

  /** Sum over the elements of a key that have no order. */
  private long elementsLow;

  private long elementsHigh;
  private boolean unordered;
  private byte[] groupName = NO_NAME;
  private byte[] consumerName = NO_NAME;

  /** Keys seen. */
  public long keys() {
    return keys;
  }

  /** The number so far, as 32 hexadecimal digits. */
  public String value() {
    return String.format("%016x%016x", sumHigh, sumLow);
  }

  // --- hashing

  private void chain(byte[] bytes) {
    chain(bytes, 0, bytes.length);
  }

  private void chain(byte[] bytes, int offset, int length) {
    mix(bytes, offset, length);
    finish(length);
  }

  /** A text may be mixed in pieces, if all but the last consist of whole blocks. */
  private void mix(byte[] bytes, int offset, int length) {
    int at = offset;
    int end = offset + length;
    for (; end - at >= BLOCK_BYTES; at += BLOCK_BYTES) {
      mix((long) LONGS.get(bytes, at), (long) LONGS.get(bytes, at + Long.BYTES));
    }
    int left = end - at;
    long k1 = left >= Long.BYTES ? (long) LONGS.get(bytes, at) : tail(bytes, at, left);
    long k2 = left > Long.BYTES ? tail(bytes, at + Long.BYTES, left - Long.BYTES) : 0;
    h1 ^= Long.rotateLeft(k1 * C1, 31) * C2;
    h2 ^= Long.rotateLeft(k2 * C2, 33) * C1;
  }

  /** Fewer than eight bytes as a little-endian number. */
  private static long tail(byte[] bytes, int offset, int length) {
    if (bytes.length - offset >= Long.BYTES) {
      return (long) LONGS.get(bytes, offset) & ((1L << (Byte.SIZE * length)) - 1);
    }
    long value = 0;
    for (int i = length - 1; i >= 0; i--) {
      value = (value << Byte.SIZE) | (bytes[offset + i] & 0xff);
    }
    return value;
  }

  private void chain(long one, long other) {
    mix(one, other);
    finish(BLOCK_BYTES);
  }

  private void mix(long k1, long k2) {
    h1 ^= Long.rotateLeft(k1 * C1, 31) * C2;
    h1 = (Long.rotateLeft(h1, 27) + h2) * 5 + 0x52dce729;
    h2 ^= Long.rotateLeft(k2 * C2, 33) * C1;
    h2 = (Long.rotateLeft(h2, 31) + h1) * 5 + 0x38495ab5;
  }

  private void finish(int length) {
    h1 ^= length;
    h2 ^= length;
    h1 += h2;
    h2 += h1;
    h1 = spread(h1);
    h2 = spread(h2);
    h1 += h2;
    h2 += h1;
  }

  private static long spread(long value) {
    long k = value;
    k = (k ^ k >>> 33) * 0xff51afd7ed558ccdL;
    k = (k ^ k >>> 33) * 0xc4ceb9fe1a85ec53L;
    return k ^ k >>> 33;
  }

  // --- keys

  private void begin(RdbKey key, int type, boolean withoutOrder) {
    h1 = 0;
    h2 = 0;
    chain(key.database(), type);
    chain(key.name());
    beginValue(key.expireAtMs(), withoutOrder);
  }

  private void beginValue(long expireAtMs, boolean withoutOrder) {
    chain(expireAtMs, 0);
    key1 = h1;
    key2 = h2;
    unordered = withoutOrder;
    elementsLow = 0;
    elementsHigh = 0;
  }

  private void beginElement() {
    h1 = key1;
    h2 = key2;
  }

  private void endElement() {
    long low = elementsLow + h1;
    elementsHigh += h2 + carry(elementsLow, h1, low);
    elementsLow = low;
  }

  /** The carry of an unsigned addition, without a branch: it would be mispredicted often. */
  private static long carry(long one, long other, long sum) {
    return ((one & other) | ((one | other) & ~sum)) >>> (Long.SIZE - 1);
  }

  private void count() {
    keys++;
    add();
  }

  private void add() {
    long low = sumLow + h1;
    sumHigh += h2 + carry(sumLow, h1, low);
    sumLow = low;
  }

  @Override
  public void function(byte[] source) {
    h1 = 0;
    h2 = 0;
    chain(FUNCTION, 0);
    chain(source);
    add();
  }

  @Override
  public void string(RdbKey key, byte[] value) {
    begin(key, STRING, false);
    chain(value);
    count();
  }

  @Override
  public boolean prefersChunks() {
    return true;
  }

  @Override
  public StringSink beginString(RdbKey key, int length) {
    begin(key, STRING, false);
    return new StringSink() {
      @Override
      public void add(byte[] chunk) {
        mix(chunk, 0, chunk.length);
      }

      @Override
      public void end() {
        finish(length);
        count();
      }
    };
  }

  @Override
  public void module(RdbKey key, ModuleData data) {
    boolean isCounted = data.heapBytes() <= wholeModuleBytes(data.module());
    long count = isCounted ? data.items().size() : UNKNOWN_COUNT;
    beginModule(key, data.module(), data.encodingVersion(), count);
    data.items().forEach(this::chainItem);
    count();
  }

  @Override
  public long wholeModuleBytes(String module) {
    return ALWAYS_COUNTED_MODULES.contains(module) ? Long.MAX_VALUE : COUNTED_MODULE_BYTES;
  }

  @Override
  public ModuleSink beginLargeModule(RdbKey key, String module, int encodingVersion) {
    beginModule(key, module, encodingVersion, UNKNOWN_COUNT);
    return new ModuleSink() {
      @Override
      public void add(ModuleData.Item item) {
        chainItem(item);
      }

      @Override
      public void end() {
        count();
      }
    };
  }

  private void beginModule(RdbKey key, String module, int encodingVersion, long count) {
    begin(key, MODULE, false);
    chain(module.getBytes(StandardCharsets.US_ASCII));
    chain(encodingVersion, count);
  }

  private void chainItem(ModuleData.Item item) {
    switch (item) {
      case ModuleData.Int64(long value) -> chain(ModuleReader.UNSIGNED, value);
      case ModuleData.Float32(float value) ->
          chain(ModuleReader.FLOAT, Float.floatToIntBits(value));
      case ModuleData.Float64(double value) ->
          chain(ModuleReader.DOUBLE, Double.doubleToLongBits(value));
      case ModuleData.Blob(byte[] bytes) -> {
        chain(ModuleReader.STRING, 0);
        chain(bytes);
      }
    }
  }

  @Override
  public void beginList(RdbKey key, long count) {
    begin(key, LIST, false);
  }

  @Override
  public void element(byte[] element) {
    chain(element);
  }

  @Override
  public void beginSet(RdbKey key, long count) {
    begin(key, SET, true);
  }

  @Override
  public void member(byte[] member) {
    beginElement();
    chain(member);
    endElement();
  }

  @Override
  public void beginSortedSet(RdbKey key, long count) {
    begin(key, SORTED_SET, true);
  }

  @Override
  public void scoredMember(byte[] member, double score) {
    beginElement();
    chain(member);
    chainScore(score);
    endElement();
  }

  private void chainScore(double score) {
    // Minus zero is zero.
    chain(Double.doubleToLongBits(score == 0 ? 0 : score), 0);
  }

  @Override
  public void beginHash(RdbKey key, long count, boolean mayExpire) {
    begin(key, HASH, true);
  }

  @Override
  public void field(byte[] field, byte[] value, long expireAtMs) {
    beginElement();
    chain(field);
    chain(value);
    chain(expireAtMs, 0);
    endElement();
  }

  // --- batches: the same sums as from the events of their keys

  @Override
  public boolean prefersBatches() {
    return true;
  }

  @Override
  public void batch(KeyBatch batch) throws IOException {
    for (int key = 0; key < batch.keys(); key++) {
      addKey(batch, key);
    }
  }

  private void addKey(KeyBatch batch, int key) throws IOException {
    int type =
        switch (batch.kind(key)) {
          case STRING -> STRING;
          case LIST -> LIST;
          case SET -> SET;
          case SORTED_SET -> SORTED_SET;
          case HASH -> HASH;
          case STREAM, MODULE -> throw batch.unsupported(key);
        };
    h1 = 0;
    h2 = 0;
    chain(batch.database(key), type);
    chain(batch.array(), batch.nameOffset(key), batch.nameLength(key));
    beginValue(batch.expireAtMs(key), type != STRING && type != LIST);
    int at = batch.contentOffset(key);
    int end = batch.contentEnd(key);
    if (type == STRING) {
      chain(batch.array(), at, end - at);
    } else if (type == HASH) {
      addFields(batch, at, end);
    } else {
      addElements(batch, at, end, type);
    }
    endKey();
  }

  private void addFields(KeyBatch batch, int from, int end) {
    for (int at = from; at < end; ) {
      beginElement();
      at = chainText(batch, chainText(batch, at));
      chain(RdbKey.NO_EXPIRY, 0);
      endElement();
    }
  }

  private void addElements(KeyBatch batch, int from, int end, int type) {
    for (int at = from; at < end; ) {
      if (type == LIST) {
        at = chainText(batch, at);
        continue;
      }
      beginElement();
      int next = chainText(batch, type == SORTED_SET ? at + Double.BYTES : at);
      if (type == SORTED_SET) {
        chainScore(batch.score(at));
      }
      endElement();
      at = next;
    }
  }

  /** Returns the offset after the text. */
  private int chainText(KeyBatch batch, int at) {
    byte[] bytes = batch.array();
    int length = bytes[at] & 0xff;
    if (length >= Long.BYTES) {
      chain(bytes, batch.textOffset(at), batch.textLength(at));
      return batch.textEnd(at);
    }
    // What chain does for so short a text, in half the instructions.
    h1 ^= Long.rotateLeft(tail(bytes, at + 1, length) * C1, 31) * C2;
    finish(length);
    return at + 1 + length;
  }

  // --- streams: the entries in order, the groups as elements without order

  @Override
  public void beginStream(RdbKey key, long count) {
    begin(key, STREAM, true);
  }

  @Override
  public void streamEntry(long ms, long sequence, byte[][] fieldsAndValues) {
    beginElement();
    chain(ms, sequence);
    for (byte[] word : fieldsAndValues) {
      chain(word);
    }
    endElement();
  }

  @Override
  public void streamState(StreamState state) {
    beginElement();
    // Not the length: entries count, and files exist whose server had miscounted them.
    chain(state.entriesAdded(), 0);
    chain(state.lastId().ms(), state.lastId().sequence());
    chain(state.maxDeletedId().ms(), state.maxDeletedId().sequence());
    endElement();
  }

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) {
    groupName = name;
    beginElement();
    chain(name);
    chain(lastDelivered.ms(), lastDelivered.sequence());
    chain(entriesRead, 0);
    endElement();
  }

  @Override
  public void consumer(byte[] name, long seenMs, long activeMs) {
    consumerName = name;
    beginElement();
    chain(groupName);
    chain(name);
    endElement();
  }

  @Override
  public void released() {
    consumerName = NOBODY;
  }

  @Override
  public void producers(StreamProducers producers) {
    // Not how often something came again: only who was asked knows that.
    beginElement();
    chain(producers.durationSeconds(), producers.maxMessages());
    chain(producers.added(), 0);
    endElement();
    for (StreamProducers.Producer producer : producers.producers()) {
      for (StreamProducers.Message message : producer.messages()) {
        beginElement();
        chain(producer.name());
        chain(message.id());
        chain(message.entry().ms(), message.entry().sequence());
        endElement();
      }
    }
  }

  @Override
  public void pending(long ms, long sequence, long deliveryMs, long deliveries) {
    beginElement();
    chain(groupName);
    chain(consumerName);
    chain(ms, sequence);
    chain(deliveryMs, deliveries);
    endElement();
  }

  @Override
  public void endKey() throws IOException {
    groupName = NO_NAME;
    consumerName = NO_NAME;
    if (unordered) {
      h1 = key1;
      h2 = key2;
      chain(elementsLow, elementsHigh);
    }
    count();
  }

  @Override
  public String toString() {
    return value();
  }
}
