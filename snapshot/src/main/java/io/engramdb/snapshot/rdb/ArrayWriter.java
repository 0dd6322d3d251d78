package io.engramdb.snapshot.rdb;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Writes the items of one array in the form that {@link ArrayReader} reads. */
@NullMarked
final class ArrayWriter implements ModuleSink {
  private final RdbOutput output;
  private long numbers;

  ArrayWriter(RdbOutput output) {
    this.output = output;
  }

  @Override
  public void add(ModuleData.Item item) throws IOException {
    switch (item) {
      case ModuleData.Int64(long number) -> writeNumber(number);
      case ModuleData.Blob(byte[] text) -> {
        // Redis chooses its own encoding when it loads a string.
        output.writeLength(ArrayReader.STRING);
        output.writeString(text);
      }
      case ModuleData.Float32 _, ModuleData.Float64 _ ->
          throw new IllegalArgumentException("an array has no such item: " + item);
    }
  }

  private void writeNumber(long number) throws IOException {
    boolean isCursor = ++numbers == 2;
    if (isCursor && number != 0) {
      output.writeLength(1);
      output.writeLength(number - 1);
    } else {
      output.writeLength(number);
    }
  }
}
