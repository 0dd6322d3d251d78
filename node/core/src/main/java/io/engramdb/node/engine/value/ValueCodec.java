package io.engramdb.node.engine.value;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Serializes values for the flash tier, and small collections for the arena. Unlike RDB it keeps
 * encodings, chunk boundaries and the order of elements, and does not depend on the configuration.
 * A record is valid only in the process that wrote it.
 */
public final class ValueCodec {

  private static final List<ValueType> TYPES = List.of(ValueType.values());

  /** Holds the header of a string, whose record then grows once, to its exact length. */
  private static final int INITIAL_BYTES = 16;

  private static final int STREAM_BUFFER_BYTES = 8 << 10;

  private ValueCodec() {}

  public static byte[] encode(Value value) {
    ValueOutput out = new ValueOutput(INITIAL_BYTES);
    write(value, out);
    return out.toArray();
  }

  /** The record of a string, cut into arrays of that size and a rest. */
  public static List<byte[]> encode(StringValue string, int segmentBytes) {
    ValueOutput header = new ValueOutput(INITIAL_BYTES);
    header.number(tagOf(string.type()));
    string.writeHeaderTo(header);
    byte[] head = header.toArray();
    List<byte[]> segments = new ArrayList<>();
    for (int at = -head.length; at < string.length(); at += segmentBytes) {
      byte[] segment = new byte[Math.min(segmentBytes, string.length() - at)];
      int headBytes = Math.max(0, -at);
      System.arraycopy(head, 0, segment, 0, headBytes);
      string.copyTo(at + headBytes, segment, headBytes, segment.length - headBytes);
      segments.add(segment);
    }
    return segments;
  }

  static void write(Value value, ValueOutput out) {
    out.number(tagOf(value.type()));
    value.writeTo(out);
  }

  /** Returns a value that shares nothing with the record. Any thread. */
  public static Value decode(byte[] record) {
    return decode(record, 0);
  }

  /** As {@link #decode(byte[])}, for a record that begins at that offset. */
  public static Value decode(byte[] array, int offset) {
    ValueInput in = new ValueInput(array, offset);
    return read(typeOf(in.count()), in);
  }

  /** As {@link #decode(byte[])}, for a record in segments. */
  public static Value decode(List<byte[]> segments) {
    List<ByteArrayInputStream> streams = segments.stream().map(ByteArrayInputStream::new).toList();
    ValueInput in =
        new ValueInput(
            STREAM_BUFFER_BYTES, new SequenceInputStream(Collections.enumeration(streams)));
    return read(typeOf(in.count()), in);
  }

  /** Where the bytes begin in a string's record of that length. They end with the record. */
  public static int stringOffset(byte[] record, int length) {
    ValueInput in = new ValueInput(record, 0);
    ValueType type = typeOf(in.count());
    in.count(); // The form, which only OBJECT ENCODING shows.
    int offset = length - in.count();
    if (type != ValueType.STRING || offset != in.position()) {
      throw new IllegalArgumentException("not the record of a string");
    }
    return offset;
  }

  static Value read(ValueType type, ValueInput in) {
    return switch (type) {
      case STRING -> StringValue.readFrom(in);
      case LIST -> ListValue.readFrom(in);
      case SET -> SetValue.readFrom(in);
      case SORTED_SET -> SortedSetValue.readFrom(in);
      case HASH -> HashValue.readFrom(in);
      case STREAM -> StreamValue.readFrom(in);
      case MODULE -> throw new IllegalArgumentException("a module value needs its type");
    };
  }

  /** As {@link #decode(byte[])}, for a value of that module type. */
  public static Value decode(byte[] record, ModuleType type) throws IOException {
    return read(type, new ValueInput(record, 1));
  }

  static Value read(ModuleType type, ValueInput in) throws IOException {
    return type.loader().load(new ModuleCodec.Input(in), type.encodingVersion());
  }

  /** A number for the type. It is the first byte of a record. */
  public static int tagOf(ValueType type) {
    return TYPES.indexOf(type);
  }

  public static ValueType typeOf(int tag) {
    return TYPES.get(tag);
  }
}
