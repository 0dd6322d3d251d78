package io.engramdb.node.timeseries;

/** The {@code ts-*} parameters. Times are in milliseconds. */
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
