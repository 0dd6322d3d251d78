package io.engramdb.node.shard;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.Numbers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The record that is being filled: effects are encoded where they will be sent from, room for the
 * header in front. A record that outgrows {@link CommitPipeline#PART_BYTES} continues in further
 * arrays, which become its parts. Shard thread only.
 */
final class RecordBuffer implements EffectRecorder {

  private static final int INITIAL_BYTES = 512;

  private final CommandMemory memory;

  /** Filled parts that precede {@link #array}, each with room for its header. */
  private List<RecordPart> parts = new ArrayList<>();

  private int partsBodyBytes;

  private byte[] array = new byte[INITIAL_BYTES];
  private int end = EffectCodec.HEADER_BYTES;
  private int effectCount;
  private int wordsMissing;
  private boolean labeled;

  RecordBuffer(CommandMemory memory) {
    this.memory = memory;
  }

  /** Effects recorded since the last {@link #detach}. */
  int effectCount() {
    return effectCount;
  }

  /** Bytes of the record, header included. */
  int sizeBytes() {
    return partsBodyBytes + end;
  }

  boolean isEmpty() {
    return effectCount == 0;
  }

  /** Whether a label was written since the last {@link #detach}. */
  boolean isLabeled() {
    return labeled;
  }

  byte[] array() {
    return array;
  }

  /** Gives away all parts but the last, which {@link #detach} returns next; usually none. */
  List<RecordPart> detachParts() {
    List<RecordPart> filled = List.copyOf(parts);
    parts.clear();
    partsBodyBytes = 0;
    return filled;
  }

  /** Gives the bytes away and begins a new record. */
  byte[] detach() {
    // One copy: an array that grew with each record would be copied at every doubling.
    byte[] filled = Arrays.copyOf(array, end);
    end = EffectCodec.HEADER_BYTES;
    effectCount = 0;
    labeled = false;
    return filled;
  }

  /** Throws away what was recorded; only for a shard that has lost its memory's worth. */
  void discard() {
    truncate(EffectCodec.HEADER_BYTES, 0);
  }

  /** Returns to an earlier {@link #sizeBytes} and {@link #effectCount} of the same record. */
  void truncate(int sizeBytes, int effects) {
    while (!parts.isEmpty() && sizeBytes <= partsBodyBytes + EffectCodec.HEADER_BYTES) {
      RecordPart last = parts.removeLast();
      partsBodyBytes -= last.bodyBytes();
      if (parts.isEmpty() || sizeBytes > partsBodyBytes + EffectCodec.HEADER_BYTES) {
        array = last.toArray();
      }
      last.release();
    }
    end = sizeBytes - partsBodyBytes;
    effectCount = effects;
    labeled &= effects > 0;
    wordsMissing = 0;
  }

  /** Moves what precedes an earlier {@link #sizeBytes} and {@link #effectCount} to a new buffer. */
  RecordBuffer takeFront(int sizeBytes, int effects) {
    RecordBuffer front = new RecordBuffer(memory);
    int bodyBytes = sizeBytes - EffectCodec.HEADER_BYTES;
    while (!parts.isEmpty() && parts.getFirst().bodyBytes() < bodyBytes) {
      RecordPart part = parts.removeFirst();
      front.parts.add(part);
      front.partsBodyBytes += part.bodyBytes();
      bodyBytes -= part.bodyBytes();
    }
    byte[] divided = parts.isEmpty() ? array : parts.getFirst().toArray();
    front.end = EffectCodec.HEADER_BYTES + bodyBytes;
    front.array = Arrays.copyOf(divided, front.end);
    front.effectCount = effects;
    front.labeled = labeled;
    // The last bytes of the front become the room for the header.
    byte[] rest = Arrays.copyOfRange(divided, bodyBytes, divided.length);
    if (parts.isEmpty()) {
      array = rest;
      end -= bodyBytes;
      partsBodyBytes = 0;
    } else {
      parts.set(0, new RecordPart(rest)).release();
      partsBodyBytes -= front.partsBodyBytes + bodyBytes;
    }
    effectCount -= effects;
    return front;
  }

  /** Exchanges the contents, between two effects. */
  void exchange(RecordBuffer other) {
    RecordBuffer own = new RecordBuffer(memory);
    own.adopt(this);
    adopt(other);
    other.adopt(own);
  }

  private void adopt(RecordBuffer other) {
    parts = other.parts;
    partsBodyBytes = other.partsBodyBytes;
    array = other.array;
    end = other.end;
    effectCount = other.effectCount;
    labeled = other.labeled;
  }

  @Override
  public void begin(int database, byte[] name, int argumentCount) {
    Invariant.check(wordsMissing == 0, "an effect lacks %d words", wordsMissing);
    reserve(16);
    end = EffectCodec.writeVarint(database, array, end);
    end = EffectCodec.writeVarint(argumentCount + 1, array, end);
    effectCount++;
    wordsMissing = argumentCount + 1;
    argument(name, 0, name.length);
  }

  @Override
  public void argument(byte[] buffer, int offset, int length) {
    reserve(5);
    end = EffectCodec.writeVarint(length, array, end);
    append(buffer, offset, length);
    wordsMissing--;
  }

  @Override
  public void argument(ChunkedBytes.Pin string) {
    reserve(5);
    int length = string.bytes().length();
    end = EffectCodec.writeVarint(length, array, end);
    int done = 0;
    while (length - done > CommitPipeline.PART_BYTES) {
      int piece = CommitPipeline.PART_BYTES - end;
      memory.force(CommitPipeline.PART_BYTES);
      addPart(new RecordPart(Arrays.copyOf(array, end), string.retain(), done, piece));
      done += piece;
    }
    string.bytes().forEach(done, length - done, this::append);
    wordsMissing--;
  }

  private void append(byte[] buffer, int offset, int length) {
    for (int done = 0; done < length; ) {
      if (length - done > CommitPipeline.PART_BYTES) {
        done += addWholePart(buffer, offset + done);
        continue;
      }
      int piece = Math.min(length - done, Math.max(1, CommitPipeline.PART_BYTES - end));
      reserve(piece);
      System.arraycopy(buffer, offset + done, array, end, piece);
      end += piece;
      done += piece;
    }
  }

  /** Completes the open part in its final array, and returns how many bytes that took. */
  private int addWholePart(byte[] buffer, int offset) {
    int piece = CommitPipeline.PART_BYTES - end;
    byte[] part = endPart(CommitPipeline.PART_BYTES);
    System.arraycopy(buffer, offset, part, part.length - piece, piece);
    return piece;
  }

  /** Moves the open part into an array of that size, and begins the next part. */
  private byte[] endPart(int sizeBytes) {
    memory.force(sizeBytes);
    byte[] part = new byte[sizeBytes];
    System.arraycopy(array, 0, part, 0, end);
    addPart(new RecordPart(part));
    return part;
  }

  private void addPart(RecordPart part) {
    parts.add(part);
    partsBodyBytes = Math.addExact(partsBodyBytes, part.bodyBytes());
    end = EffectCodec.HEADER_BYTES;
  }

  @Override
  public void argument(long value) {
    reserve(1 + Numbers.MAX_LONG_DIGITS);
    array[end] = (byte) Numbers.lengthOf(value);
    end = Numbers.write(value, array, end + 1);
    wordsMissing--;
  }

  @Override
  public void request(int database, Args args) {
    Invariant.check(wordsMissing == 0, "an effect lacks %d words", wordsMissing);
    reserve(16);
    end = EffectCodec.writeVarint(database, array, end);
    end = EffectCodec.writeVarint(args.count(), array, end);
    effectCount++;
    wordsMissing = args.count();
    for (int word = 0; word < args.count(); word++) {
      argument(args, word);
    }
  }

  /** Labels the newest effects, before {@link #endRun} brackets them. */
  void label(int effects, Provenance provenance) {
    label(effects, provenance.cause().code(), provenance.origin().getBytes(StandardCharsets.UTF_8));
  }

  void label(int effects, int cause, byte[] origin) {
    Invariant.check(wordsMissing == 0, "an effect lacks %d words", wordsMissing);
    reserve(16);
    end = EffectCodec.writeVarint(0, array, end);
    end = EffectCodec.writeVarint(0, array, end);
    end = EffectCodec.writeVarint(effects, array, end);
    end = EffectCodec.writeVarint(cause, array, end);
    wordsMissing = 1;
    argument(origin);
    labeled = true;
  }

  /**
   * A command, transaction or script has ended.
   *
   * @param effectsBefore {@link #effectCount} when it began: others are answered in the middle of a
   *     long script, so that is not kept here
   * @param together whether several effects belong together: not if they are keys that have
   *     expired, and were met by what only reads
   * @return whether it had effects
   */
  boolean endRun(int effectsBefore, boolean together) {
    int effects = effectCount - effectsBefore;
    if (together && effects > 1) {
      Invariant.check(wordsMissing == 0, "an effect lacks %d words", wordsMissing);
      reserve(16);
      end = EffectCodec.writeVarint(effects, array, end);
      end = EffectCodec.writeVarint(0, array, end);
      effectCount++;
    }
    return effects > 0;
  }

  private void reserve(int bytes) {
    if (end + bytes > array.length) {
      grow(bytes);
    }
  }

  private void grow(int bytes) {
    if (end + bytes > CommitPipeline.PART_BYTES) {
      endPart(end);
    }
    if (end + bytes > array.length) {
      array =
          Arrays.copyOf(
              array, Math.clamp(array.length * 2L, end + bytes, CommitPipeline.PART_BYTES));
    }
  }
}
