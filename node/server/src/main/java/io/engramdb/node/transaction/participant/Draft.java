package io.engramdb.node.transaction.participant;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.transaction.common.LockMode;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.records.ListedKeys;
import io.engramdb.node.transaction.v1.Age;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Listing;
import io.engramdb.node.transaction.v1.Writes;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What one attempt has done on one shard so far. Nothing of it is logged, or visible to others. */
final class Draft {
  /**
   * The order in which drafts get locks. Among equal ages, a retry precedes its earlier attempt.
   */
  static final Comparator<Draft> OLDEST_FIRST =
      Comparator.<Draft, Age>comparing(draft -> draft.age, Protos::compare)
          .thenComparingLong(draft -> -draft.id.getNumber())
          .thenComparingLong(draft -> draft.draftId);

  /**
   * A key that the draft has changed. Without a value, it is deleted.
   *
   * @param lent not null if the value is a live one, which has the changes only during a call
   */
  record Changed(
      @Nullable Value value, @Nullable LentValue lent, long expireAtMs, long heapBytes) {}

  final AttemptId id;
  final long draftId;
  final Age age;

  final LockMode lockMode;

  final Set<DatabaseKey> keys = new LinkedHashSet<>();
  final Map<DatabaseKey, Changed> changed = new HashMap<>();

  /** The changed keys whose watches would break. */
  final Set<DatabaseKey> touched = new HashSet<>();

  final Writes.Builder writes = Writes.newBuilder();
  long writtenBytes;
  long growthBytes;
  long heapBytes;

  /** The shard time of all its commands; 0 before the first. */
  long timeMs;

  /** Whether a command has read the clock, or used a key that expires. */
  boolean dependsOnTime;

  /** It holds a shared lock on all keys of these. */
  final Map<Listing, ListedKeys> listings = new LinkedHashMap<>();

  /** The shard's slots when it last listed keys; null before that. */
  @Nullable SlotSet listedSlots;

  /** The newest record that has changed one of its keys. */
  long newestSeen;

  private DraftState state = DraftState.IDLE;
  private long sequence;
  private long usedMs;
  private @Nullable DraftCall call;

  Draft(AttemptId id, long draftId, Age age, LockMode lockMode) {
    this.id = id;
    this.draftId = draftId;
    this.age = age;
    this.lockMode = lockMode;
  }

  boolean locks() {
    return lockMode != LockMode.NONE;
  }

  boolean sharesLocks() {
    return lockMode == LockMode.SHARED || !listings.isEmpty();
  }

  /** Forgets all that its commands have done and seen. It keeps its keys. */
  void restart() {
    changed.clear();
    touched.clear();
    writes.clear();
    writtenBytes = 0;
    growthBytes = 0;
    timeMs = 0;
    dependsOnTime = false;
  }

  boolean isSealed() {
    return state == DraftState.SEALED;
  }

  boolean isClosed() {
    return state == DraftState.CLOSED;
  }

  /** The call that waits for a lock or for the shard. */
  @Nullable DraftCall call() {
    return call;
  }

  /** Whether the call with this number is the next, and no duplicate. */
  boolean expects(long callNumber) {
    return state == DraftState.IDLE && callNumber == sequence + 1;
  }

  void beginCall(DraftCall next) {
    enter(DraftState.IN_CALL);
    sequence++;
    call = next;
  }

  void endCall(long clockMs) {
    enter(DraftState.IDLE);
    call = null;
    used(clockMs);
  }

  /** The coordinator has shown that it still runs. */
  void used(long clockMs) {
    usedMs = clockMs;
  }

  long usedMs() {
    return usedMs;
  }

  void seal() {
    enter(DraftState.SEALED);
  }

  /** Only {@link LockTable} calls this. */
  void close() {
    enter(DraftState.CLOSED);
    call = null;
  }

  private void enter(DraftState next) {
    if (!state.canTransitionTo(next)) {
      Invariant.check(false, "illegal draft transition " + state + " -> " + next);
    }
    state = next;
  }
}
