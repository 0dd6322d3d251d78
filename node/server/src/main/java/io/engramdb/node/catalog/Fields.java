package io.engramdb.node.catalog;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The encoding of catalog rows and messages: big-endian numbers, and strings and lists with a
 * length prefix. Readers ignore trailing bytes, so a later release can append fields.
 */
final class Fields {
  private Fields() {}

  static final class Writer {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    void number(long value) {
      out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }

    void flag(boolean value) {
      out.write(value ? 1 : 0);
    }

    void text(String value) {
      byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
      length(bytes.length);
      out.writeBytes(bytes);
    }

    <T> void list(Collection<T> values, Consumer<T> writeElement) {
      length(values.size());
      values.forEach(writeElement);
    }

    private void length(int value) {
      out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
    }

    byte[] bytes() {
      return out.toByteArray();
    }
  }

  /** Throws {@link BufferUnderflowException} if the input is truncated. */
  static final class Reader {
    private final ByteBuffer in;

    Reader(byte[] bytes) {
      in = ByteBuffer.wrap(bytes);
    }

    boolean hasMore() {
      return in.hasRemaining();
    }

    long number() {
      return in.getLong();
    }

    boolean flag() {
      return in.get() != 0;
    }

    String text() {
      byte[] bytes = new byte[length()];
      in.get(bytes);
      return new String(bytes, StandardCharsets.UTF_8);
    }

    <T> List<T> list(Supplier<T> readElement) {
      List<T> values = new ArrayList<>();
      for (int left = length(); left > 0; left--) {
        values.add(readElement.get());
      }
      return values;
    }

    private int length() {
      int length = in.getInt();
      if (length < 0 || length > in.remaining()) {
        throw new BufferUnderflowException();
      }
      return length;
    }
  }
}
