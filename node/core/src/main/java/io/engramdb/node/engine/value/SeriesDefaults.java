package io.engramdb.node.engine.value;

import org.jspecify.annotations.NullMarked;

/** The {@code ts-*} parameters. Times are in milliseconds. */
@NullMarked
public record SeriesDefaults(
    long retention,
    boolean compressed,
    int chunkBytes,
    String duplicatePolicy,
    long ignoreTime,
    double ignoreValue,
    String compactionPolicy) {

  /** Replay depends on these, so they must never change. */
  public static final SeriesDefaults STANDARD =
      new SeriesDefaults(0, true, 4096, "block", 0, 0, "");
}
