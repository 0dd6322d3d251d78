package io.engramdb.node.timeseries;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/** Module items as the arguments of a command. A double is the integer with its bits. */
final class WordItems {
  private WordItems() {}

  record Output(List<byte[]> words) implements ModuleOutput {
    @Override
    public void writeLong(long value) {
      words.add(Numbers.bytes(value));
    }

    @Override
    public void writeFloat(float value) {
      writeDouble(value);
    }

    @Override
    public void writeDouble(double value) {
      writeLong(Double.doubleToLongBits(value));
    }

    @Override
    public void writeString(byte[] array, int offset, int length) {
      words.add(Arrays.copyOfRange(array, offset, offset + length));
    }
  }

  static final class Input implements ModuleInput {
    private final Args args;
    private final LongConsumer memory;
    private int at;

    Input(Args args, int first, LongConsumer memory) {
      this.args = args;
      this.memory = memory;
      at = first;
    }

    void requireEnd() throws IOException {
      SeriesFormat.require(at == args.count(), "the number of arguments");
    }

    private int next() throws IOException {
      SeriesFormat.require(at < args.count(), "the number of arguments");
      return at++;
    }

    @Override
    public long readLong() throws IOException {
      return args.longAt(next());
    }

    @Override
    public float readFloat() throws IOException {
      return (float) readDouble();
    }

    @Override
    public double readDouble() throws IOException {
      return Double.longBitsToDouble(readLong());
    }

    @Override
    public byte[] readString() throws IOException {
      return args.copy(next());
    }

    @Override
    public boolean hasString() {
      return false;
    }

    @Override
    public void reserve(long bytes) {
      memory.accept(bytes);
    }
  }
}
