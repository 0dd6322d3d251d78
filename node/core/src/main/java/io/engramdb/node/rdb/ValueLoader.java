package io.engramdb.node.rdb;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.IdempotentMessages;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StreamConsumer;
import io.engramdb.node.engine.value.StreamFields;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleItems;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbRefusal;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.StreamProducers;
import io.engramdb.snapshot.rdb.StreamState;
import io.engramdb.snapshot.rdb.StringSink;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes values of the engine out of the events of an RDB file, one key after the other. What is
 * packed, and how, follows the engine's own limits, not the file.
 *
 * <p>It refuses what no engine could hold. Fields whose time has passed are loaded: they go as soon
 * as a primary meets them. One thread.
 */
public abstract class ValueLoader implements RdbVisitor {

  /** A guess of a hash's size, which saves growing it. One that stays smaller is stored inline. */
  private static final int EXPECTED_FIELDS = 32;

  private static final long EXPECTED_FIELD_BYTES = 16;

  /** Streaming a small value would save nothing. */
  private static final long WHOLE_MODULE_BYTES = 64 << 10;

  private final ValueLimits limits;
  private final ModuleTypes moduleTypes;
  private final LongConsumer reserve;
  private @Nullable Value value;
  private byte[] name = new byte[0];
  private long database;
  private long expireAtMs;
  private long idleSeconds;
  private @Nullable StreamGroup group;
  private @Nullable StreamConsumer consumer;

  /**
   * Creates a loader.
   *
   * @param reserve receives the memory requests of module types, and may throw
   */
  protected ValueLoader(ValueLimits limits, ModuleTypes moduleTypes, LongConsumer reserve) {
    this.limits = limits;
    this.moduleTypes = moduleTypes;
    this.reserve = reserve;
  }

  /**
   * A key is complete.
   *
   * @param expireAtMs Unix milliseconds, or {@link RdbKey#NO_EXPIRY}
   * @param idleSeconds for how long nobody used it, or {@link RdbKey#NO_IDLE}
   */
  protected abstract void loaded(
      long database, byte[] name, Value loaded, long expireAtMs, long idleSeconds)
      throws IOException;

  private void begin(RdbKey key, Value begun) {
    value = begun;
    name = key.name();
    database = key.database();
    expireAtMs = key.expireAtMs();
    idleSeconds = key.idleSeconds();
    group = null;
    consumer = null;
  }

  /** The heap that the unfinished value takes. */
  final long loadedBytes() {
    return value == null ? 0 : value.sizeBytes();
  }

  final <V extends Value> V current(Class<V> type) {
    return type.cast(value);
  }

  private static RdbRefusal twice(String what) {
    return new RdbRefusal(RdbFault.DUPLICATE, what + " is there twice");
  }

  @Override
  public final void string(RdbKey key, byte[] bytes) throws IOException {
    checkLength(bytes.length);
    begin(key, StringValue.owning(bytes));
    endKey();
  }

  private static void checkLength(int length) throws RdbRefusal {
    if (length > StringValue.MAX_BYTES) {
      throw new RdbRefusal(RdbFault.LIMIT, "a string of " + length + " bytes is too long");
    }
  }

  @Override
  public final boolean prefersChunks() {
    return true;
  }

  @Override
  public final StringSink beginString(RdbKey key, int length) throws IOException {
    checkLength(length);
    ChunkedBytes.Builder chunks = new ChunkedBytes.Builder(length, ChunkPool.NONE);
    return new StringSink() {
      @Override
      public void add(byte[] chunk) {
        chunks.addChunk(chunk);
      }

      @Override
      public void end() throws IOException {
        begin(key, StringValue.owning(chunks.build()));
        endKey();
      }
    };
  }

  @Override
  public final void module(RdbKey key, ModuleData data) throws IOException {
    begin(key, ModuleRdb.load(data, moduleTypes, reserve));
    endKey();
  }

  /** A reader's limit for whole values keeps those of other types small enough to move. */
  @Override
  public final long wholeModuleBytes(String module) {
    return moduleTypes.isDivisible(module) ? WHOLE_MODULE_BYTES : Long.MAX_VALUE;
  }

  @Override
  public final void largeModule(RdbKey key, String module, int encodingVersion, ModuleItems items)
      throws IOException {
    begin(key, ModuleRdb.load(module, encodingVersion, items, moduleTypes, reserve));
    endKey();
  }

  @Override
  public final void beginList(RdbKey key, long count) {
    begin(key, new ListValue());
  }

  @Override
  public final void element(byte[] element) {
    ListValue list = current(ListValue.class);
    list.growing(element.length, 1, limits);
    list.pushTail(ByteRange.of(element), limits);
  }

  @Override
  public final void beginSet(RdbKey key, long count) {
    begin(key, new SetValue());
  }

  @Override
  public final void member(byte[] member) throws IOException {
    if (!current(SetValue.class).add(member, 0, member.length, limits)) {
      throw twice("a member");
    }
  }

  @Override
  public final void beginSortedSet(RdbKey key, long count) {
    begin(key, new SortedSetValue());
  }

  @Override
  public final void scoredMember(byte[] member, double score) throws IOException {
    SortedSetValue set = current(SortedSetValue.class);
    if (set.contains(member, 0, member.length)) {
      throw twice("a member");
    }
    set.add(member, 0, member.length, score, limits);
  }

  @Override
  public final void beginHash(RdbKey key, long count, boolean mayExpire) {
    HashValue hash = new HashValue();
    int fields = Math.clamp(count, 1, EXPECTED_FIELDS);
    hash.expect(fields, fields * EXPECTED_FIELD_BYTES, limits);
    begin(key, hash);
  }

  @Override
  public final void field(byte[] field, byte[] fieldValue, long fieldExpireAtMs)
      throws IOException {
    HashValue hash = current(HashValue.class);
    if (!hash.put(ByteRange.of(field), ByteRange.of(fieldValue), limits)) {
      throw twice("a field");
    }
    if (fieldExpireAtMs != RdbKey.NO_EXPIRY) {
      // Not before 1970, which an engine does not know, and not 0, which in files says "never".
      hash.expireAt(ByteRange.of(field), Math.max(1, fieldExpireAtMs));
    }
  }

  // --- streams

  @Override
  public final void beginStream(RdbKey key, long count) {
    begin(key, new StreamValue());
  }

  @Override
  public final void streamEntry(long ms, long sequence, byte[][] words) throws IOException {
    StreamValue stream = current(StreamValue.class);
    StreamId id = new StreamId(ms, sequence);
    if (id.compareTo(stream.lastId()) <= 0) {
      throw new RdbRefusal(RdbFault.MALFORMED, "ids of a stream do not ascend");
    }
    stream.append(id, new Words(words), limits);
  }

  private record Words(byte[][] words) implements StreamFields {
    @Override
    public int pairs() {
      return words.length / 2;
    }

    @Override
    public ByteRange word(int index) {
      return ByteRange.of(words[index]);
    }
  }

  @Override
  public final void streamState(StreamState state) throws IOException {
    StreamValue stream = current(StreamValue.class);
    StreamId last = id(state.lastId());
    if (last.compareTo(stream.newestId()) < 0) {
      throw new RdbRefusal(RdbFault.MALFORMED, "an entry stands behind the last id of its stream");
    }
    stream.set(last, state.entriesAdded(), id(state.maxDeletedId()));
  }

  static StreamId id(io.engramdb.snapshot.rdb.StreamId id) {
    return new StreamId(id.ms(), id.sequence());
  }

  @Override
  public final void group(
      byte[] groupName, io.engramdb.snapshot.rdb.StreamId lastDelivered, long entriesRead)
      throws IOException {
    StreamValue stream = current(StreamValue.class);
    if (stream.group(Bytes.wrap(groupName)) != null) {
      throw twice("a group");
    }
    group = stream.addGroup(Bytes.wrap(groupName), id(lastDelivered), entriesRead);
  }

  private StreamGroup group() throws IOException {
    StreamGroup present = group;
    if (present == null) {
      throw new RdbRefusal(RdbFault.MALFORMED, "a consumer outside of a group");
    }
    return present;
  }

  @Override
  public final void consumer(byte[] consumerName, long seenMs, long activeMs) throws IOException {
    if (group().consumer(Bytes.wrap(consumerName)) != null) {
      throw twice("a consumer");
    }
    consumer = group().addConsumer(Bytes.wrap(consumerName), seenMs);
    consumer.activeMs = activeMs;
  }

  @Override
  public final void released() {
    consumer = null;
  }

  @Override
  public final void pending(long ms, long sequence, long deliveryMs, long deliveries)
      throws IOException {
    StreamId id = new StreamId(ms, sequence);
    if (group().pending(id) != null) {
      throw twice("a pending entry");
    }
    StreamConsumer owner = consumer;
    if (owner == null) {
      group().release(id, null, deliveries);
    } else {
      group().assign(id, null, owner, deliveryMs, deliveries);
    }
  }

  @Override
  public final void producers(StreamProducers producers) throws IOException {
    IdempotentMessages messages = current(StreamValue.class).ownMessages();
    messages.configure(
        (int) Math.clamp(producers.durationSeconds(), 1, IdempotentMessages.MAX_SECONDS),
        (int) Math.clamp(producers.maxMessages(), 1, IdempotentMessages.MAX_MESSAGES));
    Set<Bytes> names = new HashSet<>();
    for (StreamProducers.Producer producer : producers.producers()) {
      if (!names.add(Bytes.wrap(producer.name()))) {
        throw twice("a producer");
      }
      ByteRange producerName = ByteRange.of(producer.name());
      for (StreamProducers.Message message : producer.messages()) {
        messages.remember(producerName, ByteRange.of(message.id()), id(message.entry()));
      }
    }
    messages.count(producers.added(), producers.duplicates());
  }

  @Override
  public final void endKey() throws IOException {
    Value complete = value;
    value = null;
    if (complete == null) {
      throw new IllegalStateException("the end of a key that did not begin");
    }
    complete.shrinkToFit();
    loaded(database, name, complete, expireAtMs, idleSeconds);
  }
}
