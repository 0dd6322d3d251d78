package io.engramdb.snapshot.time;

/** Which moment a time means if the shard's clock has shown it more than once, or skipped it. */
public enum Occurrence {
  /** Such a time is an error. */
  ONLY,
  FIRST,
  LAST
}
