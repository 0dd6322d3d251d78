package io.engramdb.node.engine.value;

/** Receives the items of a {@link ModuleValue}, like Redis' {@code RedisModule_Save} functions. */
public interface ModuleOutput {
  /** Writes a signed or unsigned integer; Redis stores them alike. */
  void writeLong(long value);

  void writeFloat(float value);

  void writeDouble(double value);

  /** Writes a binary string. The array is not retained. */
  void writeString(byte[] array, int offset, int length);

  /** Whether only this process reads the items, from flash. They may then have any layout. */
  default boolean isLocal() {
    return false;
  }
}
