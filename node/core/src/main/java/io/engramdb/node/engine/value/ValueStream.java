package io.engramdb.node.engine.value;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** A sequence of {@link ValueCodec} records. Neither side holds a whole record in memory. */
@NullMarked
public final class ValueStream {
  private static final int BUFFER_BYTES = 16 << 10;

  private ValueStream() {}

  /** Encodes values. */
  public static final class Writer {
    private final ModuleTypes types;
    private final ValueOutput out;

    /** The sink must consume each piece before it returns. */
    public Writer(ModuleTypes types, Consumer<ByteRange> sink) {
      this.types = types;
      out = new ValueOutput(BUFFER_BYTES, sink);
    }

    public void write(Value value) {
      out.number(
          value instanceof ModuleValue module
              ? types.tagOf(module.moduleType())
              : ValueCodec.tagOf(value.type()));
      value.writeTo(out);
      out.drain();
    }
  }

  /** Decodes what a {@link Writer} of this process has written. */
  public static final class Reader {
    private final ModuleTypes types;
    private final ValueInput in;

    public Reader(ModuleTypes types, InputStream source) {
      this.types = types;
      in = new ValueInput(BUFFER_BYTES, source);
    }

    public Value read() throws IOException {
      try {
        int tag = in.count();
        ModuleType module = types.ofTag(tag);
        return module == null
            ? ValueCodec.read(ValueCodec.typeOf(tag), in)
            : ValueCodec.read(module, in);
      } catch (UncheckedIOException e) {
        throw e.getCause();
      }
    }
  }
}
