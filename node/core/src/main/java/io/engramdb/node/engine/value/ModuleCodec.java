package io.engramdb.node.engine.value;

/** Stores the items of a {@link ModuleValue} in a record of {@link ValueCodec}. */
final class ModuleCodec {
  private ModuleCodec() {}

  record Output(ValueOutput out) implements ModuleOutput {
    @Override
    public boolean isLocal() {
      return true;
    }

    @Override
    public void writeLong(long value) {
      out.number(value);
    }

    @Override
    public void writeFloat(float value) {
      out.number(Integer.toUnsignedLong(Float.floatToRawIntBits(value)));
    }

    @Override
    public void writeDouble(double value) {
      out.score(value);
    }

    @Override
    public void writeString(byte[] array, int offset, int length) {
      out.bytes(array, offset, length);
    }
  }

  record Input(ValueInput in) implements ModuleInput {
    @Override
    public boolean isLocal() {
      return true;
    }

    @Override
    public long readLong() {
      return in.number();
    }

    @Override
    public float readFloat() {
      return Float.intBitsToFloat((int) in.number());
    }

    @Override
    public double readDouble() {
      return in.score();
    }

    @Override
    public byte[] readString() {
      return in.bytes();
    }

    /** A record does not store the kinds of its items. */
    @Override
    public boolean hasString() {
      return false;
    }

    /** The flash tier has already requested the size that the value had in memory. */
    @Override
    public void reserve(long bytes) {}
  }
}
