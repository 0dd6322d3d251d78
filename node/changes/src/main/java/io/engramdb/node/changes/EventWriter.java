package io.engramdb.node.changes;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.v1.ShardReply;
import io.engramdb.node.changes.v1.ShardRequest;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.ReplyPages;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes events as RESP into chunks, without an object per event. One thread. */
final class EventWriter {
  /** The values of an event's {@code cause}. */
  enum EventCause {
    CLIENT,
    EXPIRY,
    EVICTION,
    REPLICATION,
    SNAPSHOT,
    RESET;

    // The field and the name of the next one are written together, and never changed.
    @SuppressWarnings("ImmutableEnumChecker")
    private final byte[] field = bulks("cause", name().toLowerCase(Locale.ROOT), "keys");
  }

  /** What an event shows instead of the argument at a place. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Replacement(int place, byte[] argument) {}

  private static final int FIRST_CHUNK_BYTES = 1024;
  private static final int CHUNK_BYTES = ReplyPages.PAGE_BYTES;

  /** More than the fields before the keys can take. */
  private static final int HEAD_BYTES = 512;

  private static final int LINE_BYTES = 3 + Numbers.MAX_LONG_DIGITS;
  private static final int FIELDS = 7;
  private static final byte[] ID = bulks("id");
  private static final byte[] BATCH = bulks("batch");
  private static final byte[] COMMAND = bulks("command");
  private static final byte[] SLOT = bulks("slot");
  private static final byte[] SLOTS = bulks("slots");
  private static final byte[] NO_FIELD = {};
  private static final byte[] LINE_END = {'\r', '\n'};

  private final String shard;
  private final boolean resp3;
  private final CallMemory memory;

  /** A deferred argument is a list of its own, which is empty until the end. */
  private final List<List<ByteString>> chunks = new ArrayList<>();

  private final Set<LargeBatch> deferredTo = new LinkedHashSet<>();
  private @Nullable LargeBatch largeBatch;
  private @Nullable Args largeEffect;
  private long deferredBytes;
  private byte[] chunk = new byte[0];
  private int end;
  private long chunkedBytes;
  private int count;
  private byte[] idPrefix = {};
  private byte[] timeField = {};
  private long batch;

  /** The last field of the current events; empty unless they belong to a transaction. */
  private byte[] transactionField = NO_FIELD;

  EventWriter(String shard, boolean resp3, CallMemory memory) {
    this.shard = shard;
    this.resp3 = resp3;
    this.memory = memory;
  }

  void beginRecord(long index, long timeMs) {
    idPrefix = ascii(shard + ":" + index + ":");
    timeField = ascii("$4\r\ntime\r\n:" + timeMs + "\r\n$2\r\ndb\r\n");
  }

  /** Leaves the long arguments of this effect to its batch, until the next call. */
  void deferArguments(@Nullable LargeBatch source, @Nullable Args effect) {
    largeBatch = source;
    largeEffect = effect;
  }

  /** Reserves memory that making the next event needs. */
  void reserve(long bytes) {
    memory.events(chunkedBytes + bytes);
  }

  /** Whether more events could never be held in one reply. */
  boolean exhaustsMemory() {
    return chunkedBytes >= memory.maxEventBytes();
  }

  /** A batch is named like its first effect. */
  void beginBatch(long position) {
    batch = position;
  }

  /** Sets the transaction across shards that the next events with keys belong to, if any. */
  void labelWith(@Nullable String transaction) {
    transactionField = transaction == null ? NO_FIELD : bulks("transaction", transaction);
  }

  /**
   * Writes an event whose keys are the words at the first {@code keyCount} places.
   *
   * @param inOneSlot whether the database decides the keys' slot, which the event then states
   * @param replacements in the order of their places
   */
  void keyed(
      long position,
      int database,
      boolean inOneSlot,
      EventCause cause,
      Args command,
      List<Replacement> replacements,
      int[] places,
      int keyCount) {
    int optionalFields = (inOneSlot ? 1 : 0) + (transactionField.length > 0 ? 1 : 0);
    head(FIELDS + optionalFields, position, database, cause);
    line('*', keyCount);
    for (int i = 0; i < keyCount; i++) {
      bulk(command.array(), command.offset(places[i]), command.length(places[i]));
    }
    command(command, replacements);
    if (inOneSlot) {
      append(SLOT, 0, SLOT.length);
      line(':', DatabaseSlots.of(database));
    }
    append(transactionField, 0, transactionField.length);
  }

  void keyless(long position, int database, EventCause cause, Args command, SlotSet slots) {
    head(FIELDS + 1, position, database, cause);
    line('*', 0);
    command(command, List.of());
    append(SLOTS, 0, SLOTS.length);
    byte[] ranges = ascii(SlotCodec.text(slots));
    bulk(ranges, 0, ranges.length);
  }

  private void head(int fields, long position, int database, EventCause cause) {
    count++;
    ensure(HEAD_BYTES);
    line(resp3 ? '%' : '*', resp3 ? fields : 2L * fields);
    put(ID);
    id(position);
    put(BATCH);
    id(batch);
    put(timeField);
    line(':', database);
    put(cause.field);
  }

  private void id(long position) {
    line('$', idPrefix.length + Numbers.lengthOf(position));
    put(idPrefix);
    number(position);
  }

  private void command(Args command, List<Replacement> replacements) {
    append(COMMAND, 0, COMMAND.length);
    line('*', command.count());
    line('$', command.length(0));
    ensure(command.length(0) + LINE_END.length);
    for (int i = 0; i < command.length(0); i++) {
      // The log has names in either case.
      chunk[end++] = (byte) Character.toUpperCase(command.array()[command.offset(0) + i]);
    }
    put(LINE_END);
    int replaced = 0;
    for (int i = 1; i < command.count(); i++) {
      if (replaced < replacements.size() && replacements.get(replaced).place() == i) {
        byte[] argument = replacements.get(replaced++).argument();
        bulk(argument, 0, argument.length);
      } else if (command.length(i) >= CHUNK_BYTES
          && largeBatch != null
          && command.equals(largeEffect)) {
        defer(largeBatch, command.offset(i), command.length(i));
      } else {
        bulk(command.array(), command.offset(i), command.length(i));
      }
    }
  }

  private void defer(LargeBatch source, int offset, int length) {
    line('$', length);
    endChunk();
    chunks.add(source.defer(offset, length));
    deferredTo.add(source);
    deferredBytes += length;
    append(LINE_END, 0, LINE_END.length);
  }

  private void bulk(byte[] bytes, int offset, int length) {
    line('$', length);
    append(bytes, offset, length);
    append(LINE_END, 0, LINE_END.length);
  }

  private void line(char type, long value) {
    ensure(LINE_BYTES);
    chunk[end++] = (byte) type;
    number(value);
  }

  private void number(long value) {
    end = Numbers.write(value, chunk, end);
    chunk[end++] = '\r';
    chunk[end++] = '\n';
  }

  private void put(byte[] bytes) {
    System.arraycopy(bytes, 0, chunk, end, bytes.length);
    end += bytes.length;
  }

  private void append(byte[] bytes, int offset, int length) {
    for (int done = 0; done < length; ) {
      ensure(1);
      int piece = Math.min(length - done, chunk.length - end);
      System.arraycopy(bytes, offset + done, chunk, end, piece);
      end += piece;
      done += piece;
    }
  }

  private void ensure(int bytes) {
    if (chunk.length - end < bytes) {
      endChunk();
      memory.events(chunkedBytes);
      int size = Math.clamp(chunkedBytes, FIRST_CHUNK_BYTES, CHUNK_BYTES);
      chunk = chunk.length == size ? chunk : new byte[size];
    }
  }

  private void endChunk() {
    if (end > 0) {
      // The reply adopts arrays of the exact size.
      boolean isFilled = end == chunk.length;
      chunks.add(
          List.of(UnsafeByteOperations.unsafeWrap(isFilled ? chunk : Arrays.copyOf(chunk, end))));
      chunk = isFilled ? new byte[0] : chunk;
      chunkedBytes += end;
      end = 0;
    }
  }

  /** Whether the events have reached a limit of the request. */
  boolean fills(ShardRequest request) {
    return count >= request.getMaxEvents() || sizeBytes() >= request.getMaxBytes();
  }

  long sizeBytes() {
    return chunkedBytes + deferredBytes + end;
  }

  /** Ends the writing, after the large batches have left memory. */
  ShardReply.Builder toReply() {
    endChunk();
    deferredTo.forEach(LargeBatch::fill);
    ShardReply.Builder reply = ShardReply.newBuilder().setEventCount(count);
    chunks.forEach(reply::addAllEvents);
    return reply;
  }

  private static byte[] bulks(String... words) {
    StringBuilder text = new StringBuilder();
    for (String word : words) {
      text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    return ascii(text.toString());
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
