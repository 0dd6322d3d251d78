package io.engramdb.node.rdb;

import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleData.Item;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbRefusal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.ListIterator;
import java.util.Locale;
import java.util.function.LongConsumer;

/** Converts between module values and their RDB items. Stateless. */
final class ModuleRdb {
  private ModuleRdb() {}

  /** Returns items that share no memory with the value. */
  static ModuleData save(ModuleValue value) {
    Output out = new Output(new ArrayList<>());
    value.save(out);
    ModuleType type = value.moduleType();
    return new ModuleData(type.name(), type.encodingVersion(), out.items());
  }

  /**
   * Returns a value that may own the arrays of the items.
   *
   * @param reserve receives the loader's requests for memory, and may throw
   */
  static ModuleValue load(ModuleData data, ModuleTypes types, LongConsumer reserve)
      throws RdbRefusal {
    ModuleType type = types.find(data.module());
    if (type == null) {
      throw new RdbRefusal(RdbFault.MODULE, cannotRead(data));
    }
    ListIterator<Item> items = data.items().listIterator();
    try {
      ModuleValue value = type.loader().load(new Input(items, reserve), data.encodingVersion());
      if (items.hasNext()) {
        throw new IOException("it has too many items");
      }
      return value;
    } catch (IOException e) {
      RdbRefusal refusal =
          new RdbRefusal(RdbFault.MODULE_VALUE, cannotRead(data) + ": " + e.getMessage());
      refusal.initCause(e);
      throw refusal;
    }
  }

  private static String cannotRead(ModuleData data) {
    return String.format(
        Locale.ROOT,
        "a value of module \"%s\" (its encoding %d) can't be read",
        data.module(),
        data.encodingVersion());
  }

  private record Output(List<Item> items) implements ModuleOutput {
    @Override
    public void writeLong(long value) {
      items.add(new ModuleData.Int64(value));
    }

    @Override
    public void writeFloat(float value) {
      items.add(new ModuleData.Float32(value));
    }

    @Override
    public void writeDouble(double value) {
      items.add(new ModuleData.Float64(value));
    }

    @Override
    public void writeString(byte[] array, int offset, int length) {
      items.add(new ModuleData.Blob(Arrays.copyOfRange(array, offset, offset + length)));
    }
  }

  private record Input(ListIterator<Item> items, LongConsumer memory) implements ModuleInput {
    @Override
    public long readLong() throws IOException {
      return next(ModuleData.Int64.class, "an integer").value();
    }

    @Override
    public float readFloat() throws IOException {
      return next(ModuleData.Float32.class, "a float").value();
    }

    @Override
    public double readDouble() throws IOException {
      return next(ModuleData.Float64.class, "a double").value();
    }

    @Override
    public byte[] readString() throws IOException {
      return next(ModuleData.Blob.class, "a string").bytes();
    }

    @Override
    public boolean hasString() {
      if (!items.hasNext()) {
        return false;
      }
      items.next();
      return items.previous() instanceof ModuleData.Blob;
    }

    @Override
    public void reserve(long bytes) {
      memory.accept(bytes);
    }

    private <T extends Item> T next(Class<T> kind, String description) throws IOException {
      Item item = items.hasNext() ? items.next() : null;
      if (item != null && kind.isInstance(item)) {
        return kind.cast(item);
      }
      throw new IOException(description + " is missing");
    }
  }
}
