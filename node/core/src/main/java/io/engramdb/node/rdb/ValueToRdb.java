package io.engramdb.node.rdb;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.DecimalLong;
import io.engramdb.node.engine.value.ElementVisitor;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.IdempotentMessages;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.PendingEntry;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StreamConsumer;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.StreamVisitor;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.snapshot.rdb.NodeWriter;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.StreamProducers;
import io.engramdb.snapshot.rdb.StreamState;
import io.engramdb.snapshot.rdb.StringSink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Says what the engine holds as events of an RDB file. The value must not change meanwhile. What
 * the visitor gets may be the engine's own memory: it must be done with it when the call for the
 * key's end returns.
 *
 * <p>When a consumer was seen and active is said, but it is known exactly only to the primary.
 * Stateless.
 */
public final class ValueToRdb {

  private ValueToRdb() {}

  /** Says one key. */
  public static void say(RdbKey key, Value value, RdbVisitor to) throws IOException {
    try {
      switch (value) {
        case StringValue string -> sayString(key, string, to);
        case ListValue list -> sayList(key, list, to);
        case SetValue set -> saySet(key, set, to);
        case HashValue hash -> sayHash(key, hash, to);
        case SortedSetValue set -> saySortedSet(key, set, to);
        case StreamValue stream -> sayStream(key, stream, to);
        case ModuleValue module -> ModuleRdb.write(key, module, to);
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private static void sayString(RdbKey key, StringValue string, RdbVisitor to) throws IOException {
    if (string.chunks() instanceof ChunkedBytes chunks) {
      sayChunks(key, chunks, to);
    } else {
      to.string(key, bytes(string.array(), 0, string.length()));
    }
  }

  static void sayChunks(RdbKey key, ChunkedBytes string, RdbVisitor to) throws IOException {
    StringSink sink = to.beginString(key, string.length());
    for (int at = 0; at < string.length(); at += StringSink.CHUNK_BYTES) {
      sink.add(bytes(string.chunkAt(at), 0, ChunkedBytes.pieceLength(at, string.length())));
    }
    sink.end();
  }

  /** What may fail for each element of a collection. */
  @FunctionalInterface
  interface Element {
    void said(byte[] element) throws IOException;
  }

  static ElementVisitor elements(Element to) {
    return new ElementVisitor() {
      @Override
      public boolean text(byte[] array, int offset, int length) {
        return pass(bytes(array, offset, length));
      }

      @Override
      public boolean integer(long value) {
        return pass(DecimalLong.bytes(value));
      }

      private boolean pass(byte[] element) {
        try {
          to.said(element);
          return true;
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    };
  }

  private static void sayList(RdbKey key, ListValue list, RdbVisitor to) throws IOException {
    if (!(to instanceof NodeWriter writer && ValueNodes.write(key, list, writer))) {
      to.beginList(key, list.size());
      list.visitRange(0, list.size(), elements(to::element));
    }
    to.endKey();
  }

  private static void saySet(RdbKey key, SetValue set, RdbVisitor to) throws IOException {
    to.beginSet(key, set.size());
    set.forEach(elements(to::member));
    to.endKey();
  }

  private static void sayHash(RdbKey key, HashValue hash, RdbVisitor to) throws IOException {
    to.beginHash(key, hash.fullSize(), hash.hasExpiringFields());
    hash.visitAll(
        (name, value, expireAtMs) -> {
          try {
            boolean expires = expireAtMs != HashValue.NO_EXPIRY;
            to.field(bytes(name), bytes(value), expires ? expireAtMs : RdbKey.NO_EXPIRY);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    to.endKey();
  }

  static byte[] bytes(ByteRange range) {
    return bytes(range.array(), range.offset(), range.length());
  }

  /** A part of an array; the array itself if it is all of it. */
  static byte[] bytes(byte[] array, int offset, int length) {
    boolean whole = offset == 0 && length == array.length;
    return whole ? array : Arrays.copyOfRange(array, offset, offset + length);
  }

  private static void saySortedSet(RdbKey key, SortedSetValue set, RdbVisitor to)
      throws IOException {
    to.beginSortedSet(key, set.size());
    set.forEach(
        (array, offset, length, score) -> {
          try {
            to.scoredMember(bytes(array, offset, length), score);
            return true;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    to.endKey();
  }

  // --- streams

  private static void sayStream(RdbKey key, StreamValue stream, RdbVisitor to) throws IOException {
    if (!(to instanceof NodeWriter writer && ValueNodes.write(key, stream, writer))) {
      to.beginStream(key, stream.length());
      stream.visitRange(StreamId.MIN, StreamId.MAX, 0, new EntryEvents(to));
    }
    to.streamState(
        new StreamState(
            stream.length(),
            id(stream.lastId()),
            id(stream.firstId()),
            id(stream.maxDeletedId()),
            stream.entriesAdded()));
    for (StreamGroup group : stream.groups()) {
      to.group(group.name().array(), id(group.lastId), group.entriesRead);
      for (StreamConsumer consumer : group.consumers()) {
        to.consumer(consumer.name().array(), consumer.seenMs, consumer.activeMs);
        sayPending(consumer, to);
      }
      sayReleased(group, to);
    }
    IdempotentMessages messages = stream.messages();
    if (messages != null) {
      StreamProducers producers = producers(messages);
      if (!producers.isPlain()) {
        to.producers(producers);
      }
    }
    to.endKey();
  }

  private static void sayReleased(StreamGroup group, RdbVisitor to) throws IOException {
    if (group.releasedCount() > 0) {
      to.released();
      for (PendingEntry entry : group.released()) {
        StreamId id = entry.id();
        to.pending(id.ms(), id.seq(), entry.deliveredMs(), entry.deliveryCount());
      }
    }
  }

  private static StreamProducers producers(IdempotentMessages messages) {
    List<StreamProducers.Producer> producers = new ArrayList<>();
    messages.visit(
        new IdempotentMessages.Visitor() {
          @Override
          public void producer(byte[] name, int count) {
            producers.add(new StreamProducers.Producer(name, new ArrayList<>(count)));
          }

          @Override
          public void message(byte[] id, StreamId entry) {
            producers.getLast().messages().add(new StreamProducers.Message(id, id(entry)));
          }
        });
    return new StreamProducers(
        messages.seconds(),
        messages.maxMessages(),
        producers,
        messages.added(),
        messages.duplicates());
  }

  private static void sayPending(StreamConsumer consumer, RdbVisitor to) throws IOException {
    PendingEntry entry = consumer.firstPending(StreamId.MIN);
    while (entry != null) {
      StreamId id = entry.id();
      to.pending(id.ms(), id.seq(), entry.deliveredMs(), entry.deliveryCount());
      entry = id.equals(StreamId.MAX) ? null : consumer.firstPending(id.next());
    }
  }

  private static io.engramdb.snapshot.rdb.StreamId id(StreamId id) {
    return new io.engramdb.snapshot.rdb.StreamId(id.ms(), id.seq());
  }

  /** Collects the words of an entry and passes it on as a whole. */
  private static final class EntryEvents implements StreamVisitor {
    private final RdbVisitor to;
    private byte[][] words = {};
    private int count;
    private long ms;
    private long seq;

    EntryEvents(RdbVisitor to) {
      this.to = to;
    }

    @Override
    public boolean entry(long entryMs, long entrySeq, int pairs) {
      ms = entryMs;
      seq = entrySeq;
      words = new byte[2 * pairs][];
      count = 0;
      return true;
    }

    @Override
    public boolean text(byte[] array, int offset, int length) {
      return word(Arrays.copyOfRange(array, offset, offset + length));
    }

    @Override
    public boolean integer(long value) {
      return word(DecimalLong.bytes(value));
    }

    private boolean word(byte[] word) {
      words[count++] = word;
      if (count == words.length) {
        try {
          to.streamEntry(ms, seq, words);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      return true;
    }
  }
}
