package io.engramdb.node.changes;

import io.engramdb.snapshot.time.Eras;
import java.io.IOException;

/** Looks up the times of a log's records, to translate the time of START AT. It blocks. */
record LoggedTimes(LogView view) implements Eras.Records {
  @Override
  public long lastBefore(long logTime) throws IOException {
    return History.search(view, logTime).timeBefore;
  }

  @Override
  public long firstFrom(long logTime) throws IOException {
    try {
      return History.search(view, logTime).timeFound;
    } catch (Refusal refusal) {
      if (!refusal.isMissing()) {
        throw refusal;
      }
      // The search has passed the end of a removed shard's archive.
      return Eras.NONE;
    }
  }

  @Override
  public long termAt(long logTime) throws IOException {
    return History.search(view, logTime).termFound;
  }
}
