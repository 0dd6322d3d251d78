package io.engramdb.node.transaction.common;

import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Writes;
import org.jspecify.annotations.Nullable;

/** The draft on the coordinator's own shard, which commits with the decision and not by a call. */
public interface LocalDraft {
  /** The attempt needs no further lock, so older transactions wait for its draft, if it has one. */
  void seal(AttemptId id);

  /** Releases the draft, and returns its writes. Null if it is lost. */
  @Nullable Writes takeWrites(AttemptId id, long draftId);
}
