package io.engramdb.snapshot.archive;

import io.engramdb.snapshot.time.LogTime;

/**
 * One record of the archived log.
 *
 * @param kind as the log has it
 * @param logTime its {@link LogTime}; 0 if it carries none
 * @param payload its bytes; whoever gets them owns them
 */
public record ArchivedRecord(byte kind, long term, long index, long logTime, byte[] payload) {
  /** The same as {@link #logTime}, in Unix milliseconds. */
  public long timeMs() {
    return LogTime.ms(logTime);
  }
}
