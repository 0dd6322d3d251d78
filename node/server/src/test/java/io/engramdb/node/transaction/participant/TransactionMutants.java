package io.engramdb.node.transaction.participant;

import io.engramdb.node.shard.ReadConfirmer;
import io.engramdb.node.shard.RecordPosition;
import io.engramdb.node.transaction.common.LockMode;
import io.engramdb.node.transaction.common.TransactionLog;
import io.engramdb.node.transaction.v1.Age;
import io.engramdb.node.transaction.v1.AttemptId;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the simulator's mutants call instead of the methods of the same names. Each gets the
 * original's receiver first.
 */
@NullMarked
public final class TransactionMutants {
  private TransactionMutants() {}

  /** A record counts as committed at once. */
  public static CompletableFuture<Long> committed(TransactionLog log) {
    return CompletableFuture.completedFuture(0L);
  }

  public static CompletableFuture<Long> confirmed(TransactionLog log) {
    return committed(log);
  }

  /** A read needs no lease. */
  static CompletableFuture<Boolean> confirm(ReadConfirmer reads, RecordPosition newest) {
    return CompletableFuture.completedFuture(true);
  }

  /** A lock's holder is always the older draft. */
  static int compare(Comparator<Object> order, Object holder, Object other) {
    return -1;
  }

  /** Forgets the keys that a draft has only read. */
  static final class WrittenKeys {
    private WrittenKeys() {}

    static @Nullable Draft take(Drafts drafts, AttemptId id, long draftId) {
      Draft draft = drafts.take(id, draftId);
      if (draft != null) {
        draft.keys.retainAll(draft.changed.keySet());
      }
      return draft;
    }
  }

  /** Replaces a lost draft with an empty one. */
  static final class AnyDraft {
    private AnyDraft() {}

    static Draft take(Drafts drafts, AttemptId id, long draftId) {
      Draft draft = drafts.take(id, draftId);
      return draft != null
          ? draft
          : new Draft(id, draftId, Age.getDefaultInstance(), LockMode.EXCLUSIVE);
    }
  }
}
