package io.engramdb.node.rdb;

import io.engramdb.node.base.HeapCost;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.ModuleSink;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbRefusal;
import io.engramdb.snapshot.rdb.ReadMemory;
import io.engramdb.snapshot.rdb.StreamId;
import io.engramdb.snapshot.rdb.StreamProducers;
import io.engramdb.snapshot.rdb.StringSink;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Reserves the memory for decoding a payload as the need arises: the largest size of each buffer of
 * the reader, and the value so far with its next element. It must receive each element before the
 * loader does. A string value takes over the reader's arrays, so it costs nothing more.
 */
@NullMarked
final class DecodingCosts extends KeyVisitor implements ReadMemory {
  /** The table nodes and objects of a producer or of one of its messages. */
  private static final int PRODUCER_ITEM_BYTES = 128;

  private final LongConsumer reserve;
  private final LongSupplier loadedBytes;
  private final long maxStringBytes;
  private final Map<Buffer, long[]> bufferBytes = new EnumMap<>(Buffer.class);
  private long valueBytes;

  /**
   * @param reserve receives each increase of the need, and may throw
   * @param loadedBytes the present size of the value that is being loaded
   * @param maxStringBytes what the strings of a large module value may take together
   */
  DecodingCosts(LongConsumer reserve, LongSupplier loadedBytes, long maxStringBytes) {
    this.maxStringBytes = maxStringBytes;
    this.reserve = reserve;
    this.loadedBytes = loadedBytes;
  }

  @Override
  public void use(Buffer buffer, long bytes) {
    long[] reserved = bufferBytes.computeIfAbsent(buffer, _ -> new long[1]);
    long increase = HeapCost.ofTable(bytes) - reserved[0];
    if (increase > 0) {
      reserve.accept(increase);
      reserved[0] += increase;
    }
  }

  @Override
  public void retain(long bytes) {
    reserve.accept(bytes);
  }

  void beforeAdding(long bytes) {
    long increase = loadedBytes.getAsLong() + bytes - valueBytes;
    if (increase > 0) {
      reserve.accept(increase);
      valueBytes += increase;
    }
  }

  @Override
  protected void begin(RdbKey key, Kind kind, long count) {}

  @Override
  public boolean prefersChunks() {
    return true;
  }

  @Override
  public StringSink beginString(RdbKey key, int length) {
    return _ -> {};
  }

  @Override
  public long wholeModuleBytes(String module) {
    return 0;
  }

  /** The loader may keep the strings, and requests everything else itself. */
  @Override
  public ModuleSink beginLargeModule(RdbKey key, String module, int encodingVersion) {
    return item -> {
      valueBytes += item.blobBytes();
      if (valueBytes > maxStringBytes) {
        throw new RdbRefusal(
            RdbFault.LIMIT, "a value is longer than the limit of " + maxStringBytes + " bytes");
      }
      reserve.accept(item.blobBytes());
    };
  }

  @Override
  public void element(byte[] element) {
    beforeAdding(cost(element));
  }

  @Override
  public void member(byte[] member) {
    beforeAdding(cost(member));
  }

  @Override
  public void scoredMember(byte[] member, double score) {
    beforeAdding(cost(member));
  }

  @Override
  public void field(byte[] field, byte[] value, long expireAtMs) {
    beforeAdding(cost(field) + cost(value));
  }

  @Override
  public void streamEntry(long ms, long sequence, byte[][] fieldsAndValues) {
    long bytes = 0;
    for (byte[] word : fieldsAndValues) {
      bytes += word.length + Long.BYTES;
    }
    // A block is built in steps.
    beforeAdding(2 * HeapCost.ofArray(bytes));
  }

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) {
    beforeAdding(cost(name));
  }

  @Override
  public void consumer(byte[] name, long seenMs, long activeMs) {
    beforeAdding(cost(name));
  }

  @Override
  public void pending(long ms, long sequence, long deliveryMs, long deliveries) {
    beforeAdding(0);
  }

  @Override
  public void producers(StreamProducers producers) {
    long bytes = 0;
    for (StreamProducers.Producer producer : producers.producers()) {
      bytes += cost(producer.name()) + 2 * PRODUCER_ITEM_BYTES;
      for (StreamProducers.Message message : producer.messages()) {
        bytes += cost(message.id()) + PRODUCER_ITEM_BYTES;
      }
    }
    beforeAdding(bytes);
  }

  private static long cost(byte[] content) {
    return HeapCost.ofArray(content.length);
  }
}
