package io.engramdb.node.timeseries;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.value.HeapSize;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Pairs of name and value in their given order, packed into one array of words that each follow
 * their length. The packed form of one pair is a <em>term</em>. Immutable.
 */
final class Labels {
  static final Labels NONE = new Labels(new byte[0]);

  private static final int OBJECT_BYTES = 16 + ReferenceWidth.widening(Labels.class);

  final byte[] packed;

  Labels(byte[] packed) {
    this.packed = packed;
  }

  /** Packs names and values, which alternate. */
  static Labels of(List<byte[]> words) {
    return words.isEmpty() ? NONE : new Labels(pack(words));
  }

  static byte[] pack(List<byte[]> words) {
    int size = 0;
    for (byte[] word : words) {
      size = Math.addExact(size, Integer.BYTES + word.length);
    }
    ByteBuffer buffer = ByteBuffer.allocate(size);
    words.forEach(word -> buffer.putInt(word.length).put(word));
    return buffer.array();
  }

  /** Whether a range is a permitted name, or else value. Filters reserve three characters. */
  static boolean isValid(byte[] array, int offset, int length, boolean isValue) {
    for (int at = offset; isValue && at < offset + length; at++) {
      if (array[at] == '(' || array[at] == ')' || array[at] == ',') {
        return false;
      }
    }
    return length > 0;
  }

  long sizeBytes() {
    return packed.length == 0 ? 0 : OBJECT_BYTES + HeapSize.ofArray(packed.length);
  }

  /** The offset of the word after that at an offset. */
  int next(int offset) {
    return offset + Integer.BYTES + ByteBuffer.wrap(packed).getInt(offset);
  }

  int count() {
    int count = 0;
    for (int at = 0; at < packed.length; at = next(next(at))) {
      count++;
    }
    return count;
  }

  /** Names and values in turn, in a list that may be changed. */
  List<byte[]> words() {
    List<byte[]> words = new ArrayList<>();
    for (int at = 0; at < packed.length; at = next(at)) {
      words.add(Arrays.copyOfRange(packed, at + Integer.BYTES, next(at)));
    }
    return words;
  }

  /** Appends the option LABELS to the words of a command, unless there are none. */
  List<byte[]> appendTo(List<byte[]> command) {
    if (packed.length > 0) {
      command.add(Words.ascii("LABELS"));
      command.addAll(words());
    }
    return command;
  }

  byte @Nullable [] get(byte[] name) {
    int at = find(name);
    return at < 0 ? null : Arrays.copyOfRange(packed, at + Integer.BYTES, next(at));
  }

  /** The offset of a name's first value, or -1. */
  private int find(byte[] name) {
    for (int at = 0; at < packed.length; at = next(next(at))) {
      if (Arrays.equals(packed, at + Integer.BYTES, next(at), name, 0, name.length)) {
        return next(at);
      }
    }
    return -1;
  }

  /** Writes a map, or under RESP2 an array of pairs. */
  void write(ReplyWriter reply) {
    beginPairs(count(), reply);
    for (int at = 0; at < packed.length; at = next(next(at))) {
      beginPair(reply);
      writeWord(at, reply);
      writeWord(next(at), reply);
    }
  }

  /** As {@link #write}, for these names, which may be absent. */
  void writeSelected(List<byte[]> names, ReplyWriter reply) {
    beginPairs(names.size(), reply);
    for (byte[] name : names) {
      beginPair(reply);
      reply.bulk(name);
      int at = find(name);
      if (at < 0) {
        reply.nil();
      } else {
        writeWord(at, reply);
      }
    }
  }

  private void writeWord(int at, ReplyWriter reply) {
    reply.bulk(packed, at + Integer.BYTES, next(at) - at - Integer.BYTES);
  }

  /** Begins a map, or under RESP2 an array with one element for each key. */
  static void beginPairs(int count, ReplyWriter reply) {
    if (reply.protocol() == 2) {
      reply.array(count);
    } else {
      reply.map(count);
    }
  }

  /** Writes one key of {@link #beginPairs}, and begins the array of its values. */
  static void beginEntry(byte[] key, int values, ReplyWriter reply) {
    if (reply.protocol() == 2) {
      reply.array(1 + values);
      reply.bulk(key);
    } else {
      reply.bulk(key);
      reply.array(values);
    }
  }

  private static void beginPair(ReplyWriter reply) {
    if (reply.protocol() == 2) {
      reply.array(2);
    }
  }
}
