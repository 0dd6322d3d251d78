package io.engramdb.node.rdb;

import io.engramdb.snapshot.rdb.KeyBatch;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleItems;
import io.engramdb.snapshot.rdb.ModuleSink;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.StreamId;
import io.engramdb.snapshot.rdb.StreamProducers;
import io.engramdb.snapshot.rdb.StreamState;
import io.engramdb.snapshot.rdb.StringSink;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs a source of RDB events on a thread of its own, and passes its keys, functions and database
 * sizes to a visitor on the calling thread. Keys lose their idle times and access counters.
 */
public final class RdbPipe implements RdbVisitor {
  /** Produces the events. It must not change an array that it has passed on. */
  @FunctionalInterface
  public interface Source {
    void read(RdbVisitor to) throws IOException;
  }

  @FunctionalInterface
  private interface Event {
    void deliver(RdbVisitor to) throws IOException;
  }

  /** An item of a large module value, or null for its end. Only {@link QueuedItems} reads it. */
  private record ItemEvent(ModuleData.@Nullable Item item) implements Event {
    @Override
    public void deliver(RdbVisitor to) {}
  }

  private record Batch(List<Event> events, int permits) {}

  private static final Batch END = new Batch(List.of(), 0);
  private static final int EVENT_BYTES = 64;
  private static final int BATCH_BYTES = 256 << 10;

  /** How far the source may be ahead. A larger element is delivered before the next one is read. */
  private static final int MAX_QUEUED_BYTES = 6 << 20;

  private final BlockingQueue<Batch> queue = new LinkedBlockingQueue<>();
  private final Semaphore room = new Semaphore(MAX_QUEUED_BYTES);
  private List<Event> events = new ArrayList<>();
  private long eventBytes;

  /** Set before {@link #END} is queued. */
  private @Nullable Throwable failure;

  private final RdbVisitor visitor;

  /** The batch that is being delivered, and the index of its next event. */
  private Batch current = new Batch(new ArrayList<>(), 0);

  private int position;

  private RdbPipe(RdbVisitor visitor) {
    this.visitor = visitor;
  }

  /** Returns when both sides are done, and throws what either of them has thrown. */
  public static void run(Source source, RdbVisitor visitor) throws IOException {
    RdbPipe pipe = new RdbPipe(visitor);
    Thread reader = Thread.ofPlatform().name("rdb-reader").daemon().start(() -> pipe.read(source));
    try {
      for (Event event = pipe.nextEvent(); event != null; event = pipe.nextEvent()) {
        event.deliver(visitor);
      }
    } finally {
      // Ends a source that is ahead of a failed visitor.
      reader.interrupt();
    }
  }

  private void read(Source source) {
    try {
      source.read(this);
      flush();
    } catch (IOException | RuntimeException | Error e) {
      failure = e;
    }
    queue.add(END);
  }

  /** Returns null after the last event, or throws what the source has thrown there. */
  private @Nullable Event nextEvent() throws IOException {
    if (position == current.events().size()) {
      current.events().clear();
      room.release(current.permits());
      position = 0;
      try {
        current = queue.take();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while a snapshot was loaded", e);
      }
    }
    if (!current.events().isEmpty()) {
      return current.events().get(position++);
    }
    return switch (failure) {
      case null -> null;
      case IOException e -> throw e;
      case Error e -> throw e;
      case Throwable e -> throw (RuntimeException) e;
    };
  }

  /** Lets the visitor read a large module value from the events that follow its beginning. */
  private final class QueuedItems implements ModuleItems {
    private boolean ended;

    @Override
    public ModuleData.@Nullable Item next() throws IOException {
      if (ended) {
        return null;
      }
      ModuleData.Item item = ((ItemEvent) Objects.requireNonNull(nextEvent())).item();
      ended = item == null;
      return item;
    }
  }

  private void add(long bytes, Event event) throws IOException {
    events.add(event);
    eventBytes += EVENT_BYTES + bytes;
    if (eventBytes >= BATCH_BYTES) {
      flush();
    }
  }

  private void flush() throws IOException {
    if (events.isEmpty()) {
      return;
    }
    int permits = (int) Math.min(eventBytes, MAX_QUEUED_BYTES);
    Batch batch = new Batch(events, permits);
    events = new ArrayList<>(events.size());
    eventBytes = 0;
    try {
      room.acquire(permits);
      queue.add(batch);
      if (permits == MAX_QUEUED_BYTES) {
        room.acquire();
        room.release();
      }
    } catch (InterruptedException e) {
      throw new InterruptedIOException("the visitor has failed");
    }
  }

  /** A reader reuses its key object. */
  private static RdbKey copy(RdbKey key) {
    return new RdbKey(key.database(), key.name(), key.expireAtMs());
  }

  @Override
  public void databaseSize(long database, long keys, long expiring) throws IOException {
    add(0, to -> to.databaseSize(database, keys, expiring));
  }

  @Override
  public void function(byte[] source) throws IOException {
    add(source.length, to -> to.function(source));
  }

  @Override
  public boolean prefersBatches() {
    return true;
  }

  @Override
  public void batch(KeyBatch batch) throws IOException {
    KeyBatch own = batch.copy();
    add(own.heapBytes(), to -> to.batch(own));
  }

  @Override
  public void string(RdbKey key, byte[] value) throws IOException {
    RdbKey own = copy(key);
    add((long) own.name().length + value.length, to -> to.string(own, value));
  }

  @Override
  public boolean prefersChunks() {
    return visitor.prefersChunks();
  }

  @Override
  public StringSink beginString(RdbKey key, int length) throws IOException {
    RdbKey own = copy(key);
    AtomicReference<StringSink> sink = new AtomicReference<>(_ -> {});
    add(own.name().length, to -> sink.set(to.beginString(own, length)));
    return new StringSink() {
      @Override
      public void add(byte[] chunk) throws IOException {
        RdbPipe.this.add(chunk.length, _ -> Objects.requireNonNull(sink.get()).add(chunk));
      }

      @Override
      public void end() throws IOException {
        RdbPipe.this.add(0, _ -> Objects.requireNonNull(sink.get()).end());
      }
    };
  }

  @Override
  public void module(RdbKey key, ModuleData data) throws IOException {
    RdbKey own = copy(key);
    add(own.name().length + data.heapBytes(), to -> to.module(own, data));
  }

  @Override
  public long wholeModuleBytes(String module) {
    return visitor.wholeModuleBytes(module);
  }

  @Override
  public ModuleSink beginLargeModule(RdbKey key, String module, int encodingVersion)
      throws IOException {
    RdbKey own = copy(key);
    add(own.name().length, to -> to.largeModule(own, module, encodingVersion, new QueuedItems()));
    return new ModuleSink() {
      @Override
      public void add(ModuleData.Item item) throws IOException {
        RdbPipe.this.add(item.blobBytes(), new ItemEvent(item));
      }

      @Override
      public void end() throws IOException {
        RdbPipe.this.add(0, new ItemEvent(null));
      }
    };
  }

  @Override
  public void beginList(RdbKey key, long count) throws IOException {
    RdbKey own = copy(key);
    add(own.name().length, to -> to.beginList(own, count));
  }

  @Override
  public void beginSet(RdbKey key, long count) throws IOException {
    RdbKey own = copy(key);
    add(own.name().length, to -> to.beginSet(own, count));
  }

  @Override
  public void beginSortedSet(RdbKey key, long count) throws IOException {
    RdbKey own = copy(key);
    add(own.name().length, to -> to.beginSortedSet(own, count));
  }

  @Override
  public void beginHash(RdbKey key, long count, boolean mayExpire) throws IOException {
    RdbKey own = copy(key);
    add(own.name().length, to -> to.beginHash(own, count, mayExpire));
  }

  @Override
  public void beginStream(RdbKey key, long count) throws IOException {
    RdbKey own = copy(key);
    add(own.name().length, to -> to.beginStream(own, count));
  }

  @Override
  public void element(byte[] element) throws IOException {
    add(element.length, to -> to.element(element));
  }

  @Override
  public void member(byte[] member) throws IOException {
    add(member.length, to -> to.member(member));
  }

  @Override
  public void scoredMember(byte[] member, double score) throws IOException {
    add(member.length, to -> to.scoredMember(member, score));
  }

  @Override
  public void field(byte[] field, byte[] value, long expireAtMs) throws IOException {
    add((long) field.length + value.length, to -> to.field(field, value, expireAtMs));
  }

  @Override
  public void streamEntry(long ms, long sequence, byte[][] words) throws IOException {
    byte[][] own = words.clone();
    long bytes = 0;
    for (byte[] word : own) {
      bytes += EVENT_BYTES + word.length;
    }
    add(bytes, to -> to.streamEntry(ms, sequence, own));
  }

  @Override
  public void streamState(StreamState state) throws IOException {
    add(0, to -> to.streamState(state));
  }

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) throws IOException {
    add(name.length, to -> to.group(name, lastDelivered, entriesRead));
  }

  @Override
  public void consumer(byte[] name, long seenMs, long activeMs) throws IOException {
    add(name.length, to -> to.consumer(name, seenMs, activeMs));
  }

  @Override
  public void released() throws IOException {
    add(0, RdbVisitor::released);
  }

  @Override
  public void producers(StreamProducers producers) throws IOException {
    long bytes = 0;
    for (StreamProducers.Producer producer : producers.producers()) {
      bytes += producer.name().length;
      for (StreamProducers.Message message : producer.messages()) {
        bytes += EVENT_BYTES + message.id().length;
      }
    }
    add(bytes, to -> to.producers(producers));
  }

  @Override
  public void pending(long ms, long sequence, long deliveryMs, long deliveries) throws IOException {
    add(0, to -> to.pending(ms, sequence, deliveryMs, deliveries));
  }

  @Override
  public void endKey() throws IOException {
    add(0, RdbVisitor::endKey);
  }
}
