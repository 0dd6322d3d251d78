package io.engramdb.node.array;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueDivider;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * An array. It saves the number of its elements, its cursor, and then each index and value in
 * ascending order. The snapshot module converts these items to and from RDB type 28.
 */
final class ArrayValue extends ModuleValue {
  static final ModuleType TYPE =
      new ModuleType(ModuleType.ARRAY, 0, FeatureVersion.CLOCK_STEPS, ArrayValue::load);

  /** This object and its {@link Elements}. */
  private static final int OBJECT_BYTES =
      64 + ReferenceWidth.widening(ArrayValue.class, Elements.class);

  /** What a command takes for an index, and for the framing of two words. */
  private static final int PAIR_BYTES = 48;

  Elements elements;

  /** Where ARINSERT writes next; {@link Indexes#NONE} if it has reached the end. */
  long cursor;

  ArrayValue(Elements elements, long cursor) {
    this.elements = elements;
    this.cursor = cursor;
  }

  static ArrayValue of(Value value) {
    if (value instanceof ArrayValue array) {
      return array;
    }
    throw CommandError.WRONG_TYPE;
  }

  @Override
  public ModuleType moduleType() {
    return TYPE;
  }

  @Override
  public String encoding() {
    return "sliced-array";
  }

  @Override
  public long sizeBytes() {
    return OBJECT_BYTES + elements.heapBytes();
  }

  @Override
  public ArrayValue copy() {
    return new ArrayValue(elements.copy(), cursor);
  }

  @Override
  public boolean copiesInConstantTime() {
    return true;
  }

  @Override
  public void validate() {
    Elements rebuilt = new Elements();
    elements.forEach(
        (index, value) -> {
          rebuilt.put(index, value);
          return true;
        });
    Invariant.check(
        rebuilt.count() > 0
            && rebuilt.count() == elements.count()
            && rebuilt.leaves() == elements.leaves()
            && rebuilt.heapBytes() == elements.heapBytes(),
        "an array is empty or miscounted");
  }

  @Override
  public void save(ModuleOutput out) {
    out.writeLong(elements.count());
    out.writeLong(cursor);
    elements.forEach(
        (index, value) -> {
          out.writeLong(index);
          out.writeString(value, 0, value.length);
          return true;
        });
  }

  private interface ElementSink {
    void accept(long index, byte[] value) throws IOException;
  }

  /** Reads what {@link #save} wrote, and returns the cursor. */
  private static long read(ModuleInput in, ElementSink sink) throws IOException {
    long count = in.readLong();
    long cursor = in.readLong();
    if (count <= 0) {
      throw new IOException("it has no elements");
    }
    long lowest = 0;
    for (long i = 0; i < count; i++) {
      long index = in.readLong();
      if (index == Indexes.NONE || Long.compareUnsigned(index, lowest) < 0) {
        throw new IOException("an index is out of range or out of order");
      }
      sink.accept(index, in.readString());
      lowest = index + 1;
    }
    return cursor;
  }

  private static ArrayValue load(ModuleInput in, int encodingVersion) throws IOException {
    Elements elements = new Elements();
    long cursor =
        read(
            in,
            (index, value) -> {
              // One element adds at most two nodes, so they can be reported afterwards.
              long before = elements.heapBytes();
              elements.put(index, value);
              in.reserve(elements.heapBytes() - before - value.length);
            });
    return new ArrayValue(elements, cursor);
  }

  /** See {@link ValueDivider#divide}. */
  static void divide(byte[] key, ModuleInput in, int encodingVersion, ValueDivider.Sink sink)
      throws IOException {
    List<byte[]> pairs = new ArrayList<>();
    long[] partBytes = {0};
    long cursor =
        read(
            in,
            (index, value) -> {
              long bytes = (long) PAIR_BYTES + value.length;
              if (!pairs.isEmpty() && partBytes[0] + bytes > ValueDivider.PART_BYTES) {
                sink.send(command("ARMSET", key, pairs));
                pairs.clear();
                partBytes[0] = 0;
              }
              pairs.add(Indexes.text(index));
              pairs.add(value);
              partBytes[0] += bytes;
            });
    sink.send(command("ARMSET", key, pairs));
    if (cursor != 0) {
      sink.send(seek(key, cursor));
    }
  }

  @Override
  public @Nullable List<byte[][]> commandsFrom(byte[] key, ModuleValue older) {
    if (!(older instanceof ArrayValue old)) {
      return null;
    }
    List<byte[]> written = new ArrayList<>();
    elements.forEachUnshared(
        old.elements,
        (index, value) -> {
          if (!Arrays.equals(value, old.elements.get(index))) {
            written.addAll(List.of(Indexes.text(index), value));
          }
          return true;
        });
    List<byte[]> removed = new ArrayList<>();
    old.elements.forEachUnshared(
        elements,
        (index, _) -> {
          if (elements.get(index) == null) {
            removed.add(Indexes.text(index));
          }
          return true;
        });
    // Additions come first, so that the key never becomes empty.
    List<byte[][]> commands = new ArrayList<>();
    if (!written.isEmpty()) {
      commands.add(command("ARMSET", key, written));
    }
    if (!removed.isEmpty()) {
      commands.add(command("ARDEL", key, removed));
    }
    if (cursor != old.cursor) {
      commands.add(seek(key, cursor));
    }
    return commands;
  }

  private static byte[][] seek(byte[] key, long cursor) {
    return command("ARSEEK", key, List.of(Indexes.text(cursor)));
  }

  private static byte[][] command(String name, byte[] key, List<byte[]> arguments) {
    List<byte[]> words = new ArrayList<>(List.of(name.getBytes(US_ASCII), key));
    words.addAll(arguments);
    return words.toArray(byte[][]::new);
  }

  @Override
  public Preview preview(int maxRows) {
    List<List<byte[]>> rows = new ArrayList<>();
    elements.forEach(
        (index, value) -> {
          rows.add(List.of(Indexes.text(index), value));
          return rows.size() < maxRows;
        });
    return new Preview(rows, elements.count());
  }

  /** Indexes are decimal strings, and values are base64 like all strings of a dump. */
  @Override
  public byte[] describe() {
    String head = "{\"next\":\"" + Long.toUnsignedString(cursor) + "\",\"elements\":[";
    StringJoiner json = new StringJoiner(",", head, "]}");
    elements.forEach(
        (index, value) -> {
          String text = Base64.getEncoder().encodeToString(value);
          json.add("[\"" + Long.toUnsignedString(index) + "\",\"" + text + "\"]");
          return true;
        });
    return json.toString().getBytes(US_ASCII);
  }
}
