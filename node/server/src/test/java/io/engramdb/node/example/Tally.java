package io.engramdb.node.example;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.engine.value.HeapSize;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The value type: an array of counters, which are zero beyond its end. */
final class Tally extends ModuleValue {
  static final ModuleType TYPE =
      new ModuleType("Tally-eng", 1, FeatureVersion.EXTENSIONS, Tally::load);

  /** Keeps a value small enough for one RESTORE on any heap. */
  static final int MAX_COUNTERS = 1 << 18;

  private static final int OBJECT_BYTES = 16;

  private byte[] counters;

  Tally() {
    this(new byte[0]);
  }

  private Tally(byte[] counters) {
    this.counters = counters;
  }

  static long bytesFor(int counterCount) {
    return OBJECT_BYTES + HeapSize.ofArray(counterCount * Long.BYTES);
  }

  int size() {
    return counters.length / Long.BYTES;
  }

  long get(int index) {
    return index < size() ? ByteBuffer.wrap(counters).getLong(index * Long.BYTES) : 0;
  }

  void set(int index, long count) {
    if (index >= size()) {
      counters = Arrays.copyOf(counters, (index + 1) * Long.BYTES);
    }
    ByteBuffer.wrap(counters).putLong(index * Long.BYTES, count);
  }

  @Override
  public ModuleType moduleType() {
    return TYPE;
  }

  @Override
  public long sizeBytes() {
    return bytesFor(size());
  }

  @Override
  public Tally copy() {
    return new Tally(counters.clone());
  }

  @Override
  public void save(ModuleOutput out) {
    out.writeLong(size());
    out.writeString(counters, 0, counters.length);
  }

  private static Tally load(ModuleInput in, int encodingVersion) throws IOException {
    if (encodingVersion != TYPE.encodingVersion()) {
      throw new IOException("the encoding is not supported");
    }
    long size = in.readLong();
    byte[] counters = in.readString();
    if (size < 0 || size > MAX_COUNTERS || counters.length != size * Long.BYTES) {
      throw new IOException("the number of counters is wrong");
    }
    in.reserve(OBJECT_BYTES);
    return new Tally(counters);
  }
}
