package io.engramdb.node.region.journal;

import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.References;
import io.engramdb.node.engine.value.StreamEntry;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamTrim;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Cuts a value into smaller ones of its type, and joins them again. */
final class ValuePieces {
  private static final ValueLimits LIMITS = new ValueLimits();
  private static final int PAGE_ENTRIES = 64;

  private final long pieceBytes;
  private final Consumer<Value> out;
  private Value piece;
  private boolean isBegun;

  private ValuePieces(Value first, long pieceBytes, Consumer<Value> out) {
    this.pieceBytes = pieceBytes;
    this.out = out;
    piece = first;
  }

  /** A piece exceeds that size by one element at most. A module's value stays whole. */
  static void split(Value value, int pieceBytes, Consumer<Value> out) {
    if (value.sizeBytes() <= pieceBytes || value instanceof ModuleValue) {
      out.accept(value);
    } else if (value instanceof StringValue string) {
      int at = 0;
      do {
        int length = Math.min(pieceBytes, string.length() - at);
        out.accept(StringValue.owning(string.toArray(at, length)));
        at += length;
      } while (at < string.length());
    } else {
      Value first = value instanceof StreamValue stream ? withoutEntries(stream) : empty(value);
      ValuePieces pieces = new ValuePieces(first, pieceBytes, out);
      copyElements(value, pieces::next);
      out.accept(pieces.piece);
    }
  }

  /** Adds the next piece to the first one. */
  static void join(Value first, Value next) {
    if (first.type() != next.type() || next instanceof ModuleValue) {
      throw new IllegalArgumentException("a piece of another value");
    } else if (next instanceof StringValue string) {
      string.forEach(((StringValue) first)::append);
    } else {
      copyElements(next, () -> first);
    }
  }

  private Value next() {
    if (isBegun && piece.sizeBytes() >= pieceBytes) {
      out.accept(piece);
      piece = empty(piece);
    }
    isBegun = true;
    return piece;
  }

  private static Value empty(Value like) {
    return switch (like) {
      case ListValue _ -> new ListValue();
      case StreamValue _ -> new StreamValue();
      default -> Members.newCollection(like.type());
    };
  }

  /** The first piece has the groups and the counters. */
  private static StreamValue withoutEntries(StreamValue stream) {
    StreamValue copy = (StreamValue) stream.copy();
    copy.trim(new StreamTrim(0, null, false, 0, References.KEEP));
    return copy;
  }

  private static void copyElements(Value source, Supplier<Value> target) {
    switch (source) {
      case ListValue list ->
          list.forEach(
              Members.copying(
                  element -> ((ListValue) target.get()).pushTail(ByteRange.of(element), LIMITS)));
      case HashValue hash ->
          hash.visitAll(
              (name, value, expireAtMs) -> {
                HashValue to = (HashValue) target.get();
                to.put(name, value, LIMITS);
                if (expireAtMs != HashValue.NO_EXPIRY) {
                  to.expireAt(name, expireAtMs);
                }
              });
      case StreamValue stream -> copyEntries(stream, target);
      default -> Members.forEach(source, member -> Members.copy(source, target.get(), member));
    }
  }

  private static void copyEntries(StreamValue source, Supplier<Value> target) {
    StreamId from = StreamId.MIN;
    do {
      List<StreamId> ids = source.ids(from, PAGE_ENTRIES);
      StreamId to = ids.size() < PAGE_ENTRIES ? StreamId.MAX : ids.getLast();
      StreamEntry.read(source, from, to).forEach(entry -> add((StreamValue) target.get(), entry));
      from = to.next();
    } while (!from.isZero());
  }

  /** Leaves counters as they are that include the entry already. */
  private static void add(StreamValue stream, StreamEntry entry) {
    StreamId lastId = stream.lastId();
    long entriesAdded = stream.entriesAdded();
    boolean isCounted = entry.id().compareTo(lastId) <= 0;
    stream.set(StreamId.MIN, entriesAdded, stream.maxDeletedId());
    stream.append(entry.id(), entry, LIMITS);
    if (isCounted) {
      stream.set(lastId, entriesAdded, stream.maxDeletedId());
    }
  }
}
