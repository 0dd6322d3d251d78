package io.engramdb.node.rdb;

import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.UnknownEncodingException;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleData.Item;
import io.engramdb.snapshot.rdb.ModuleFeed;
import io.engramdb.snapshot.rdb.ModuleItems;
import io.engramdb.snapshot.rdb.ModuleSink;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbRefusal;
import io.engramdb.snapshot.rdb.RdbVisitor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts between module values and their RDB items. Stateless.
 *
 * <p>A failure of the items' source or receiver passes through the type's code as an {@link
 * UncheckedIOException}, so that it is not mistaken for a malformed value.
 */
public final class ModuleRdb {
  private ModuleRdb() {}

  /** Converts a value to its type's current encoding, in which equal values have equal items. */
  public static ModuleData normalize(ModuleData data, ModuleTypes types) throws RdbRefusal {
    return save(load(data, types, _ -> {}));
  }

  /** Returns items that share no memory with the value. */
  static ModuleData save(ModuleValue value) {
    List<Item> items = new ArrayList<>();
    value.save(new Output(items::add));
    ModuleType type = value.moduleType();
    return new ModuleData(type.name(), type.encodingVersion(), items);
  }

  /** Passes the value to a visitor, and holds only as many items as that asks for. */
  static void write(RdbKey key, ModuleValue value, RdbVisitor to) throws IOException {
    ModuleType type = value.moduleType();
    ModuleSink sink = new ModuleFeed(to, key, type.name(), type.encodingVersion());
    try {
      value.save(new Output(sink));
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
    sink.end();
  }

  /**
   * Returns a value that may own the arrays of the items.
   *
   * @param reserve receives the loader's requests for memory, and may throw
   */
  static ModuleValue load(ModuleData data, ModuleTypes types, LongConsumer reserve)
      throws RdbRefusal {
    Input in = new Input(ModuleItems.of(data.items()), reserve);
    return load(data.module(), data.encodingVersion(), in, types);
  }

  /** The same for items that are read as the loader asks for them. */
  static ModuleValue load(
      String module, int version, ModuleItems items, ModuleTypes types, LongConsumer reserve)
      throws IOException {
    try {
      return load(module, version, new Input(items, reserve), types);
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private static ModuleValue load(String module, int version, Input in, ModuleTypes types)
      throws RdbRefusal {
    ModuleType type = types.find(module);
    if (type == null) {
      throw new RdbRefusal(RdbFault.MODULE, cannotRead(module, version));
    }
    try {
      ModuleValue value = type.loader().load(in, version);
      in.requireEnd();
      return value;
    } catch (IOException e) {
      throw malformed(module, version, e);
    }
  }

  static RdbRefusal malformed(String module, int version, IOException cause) {
    String reason = cannotRead(module, version) + ": " + cause.getMessage();
    boolean unknown = cause instanceof UnknownEncodingException;
    RdbRefusal refusal =
        new RdbRefusal(unknown ? RdbFault.UNSUPPORTED_VALUE : RdbFault.MODULE_VALUE, reason);
    refusal.initCause(cause);
    return refusal;
  }

  private static String cannotRead(String module, int version) {
    return String.format(
        Locale.ROOT, "a value of module \"%s\" (its encoding %d) can't be read", module, version);
  }

  private record Output(ModuleSink sink) implements ModuleOutput {
    @Override
    public void writeLong(long value) {
      add(new ModuleData.Int64(value));
    }

    @Override
    public void writeFloat(float value) {
      add(new ModuleData.Float32(value));
    }

    @Override
    public void writeDouble(double value) {
      add(new ModuleData.Float64(value));
    }

    @Override
    public void writeString(byte[] array, int offset, int length) {
      add(new ModuleData.Blob(Arrays.copyOfRange(array, offset, offset + length)));
    }

    private void add(Item item) {
      try {
        sink.add(item);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  static final class Input implements ModuleInput {
    private final ModuleItems items;
    private final LongConsumer memory;
    private @Nullable Item peeked;

    Input(ModuleItems items, LongConsumer memory) {
      this.items = items;
      this.memory = memory;
    }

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
      return peek() instanceof ModuleData.Blob;
    }

    @Override
    public void reserve(long bytes) {
      memory.accept(bytes);
    }

    void requireEnd() throws IOException {
      if (peek() != null) {
        throw new IOException("it has too many items");
      }
    }

    private @Nullable Item peek() {
      try {
        peeked = peeked == null ? items.next() : peeked;
        return peeked;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private <T extends Item> T next(Class<T> kind, String description) throws IOException {
      Item item = peek();
      peeked = null;
      if (item != null && kind.isInstance(item)) {
        return kind.cast(item);
      }
      throw new IOException(description + " is missing");
    }
  }
}
