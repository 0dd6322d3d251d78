package io.engramdb.snapshot.rdb;

import io.engramdb.snapshot.Invariant;
import java.io.IOException;

/** Writes the value of a module in the form that {@link ModuleReader} reads. */
final class ModuleWriter implements ModuleSink {
  private final RdbOutput output;

  private ModuleWriter(RdbOutput output) {
    this.output = output;
  }

  static ModuleWriter begin(String module, int encodingVersion, RdbOutput output)
      throws IOException {
    output.writeLength(id(module, encodingVersion));
    return new ModuleWriter(output);
  }

  @Override
  public void add(ModuleData.Item item) throws IOException {
    switch (item) {
      case ModuleData.Int64(long value) -> {
        output.writeLength(ModuleReader.UNSIGNED);
        output.writeLength(value);
      }
      case ModuleData.Float32(float value) -> {
        output.writeLength(ModuleReader.FLOAT);
        output.writeLittle(Float.floatToRawIntBits(value), Float.BYTES);
      }
      case ModuleData.Float64(double value) -> {
        output.writeLength(ModuleReader.DOUBLE);
        output.writeLittle(Double.doubleToRawLongBits(value), Double.BYTES);
      }
      case ModuleData.Blob(byte[] bytes) -> {
        output.writeLength(ModuleReader.STRING);
        output.writeString(bytes);
      }
    }
  }

  @Override
  public void end() throws IOException {
    output.writeLength(ModuleReader.END);
  }

  private static long id(String module, int encodingVersion) {
    boolean valid =
        module.length() == ModuleReader.NAME_CHARS
            && encodingVersion >>> ModuleReader.VERSION_BITS == 0;
    long id = 0;
    for (int i = 0; i < module.length(); i++) {
      int bits = ModuleReader.ALPHABET.indexOf(module.charAt(i));
      valid &= bits >= 0;
      id = (id << ModuleReader.BITS_PER_CHAR) | bits;
    }
    Invariant.check(valid, "no module id has this name and encoding version");
    return (id << ModuleReader.VERSION_BITS) | encodingVersion;
  }
}
