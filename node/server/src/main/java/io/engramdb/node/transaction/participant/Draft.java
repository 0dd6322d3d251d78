package io.engramdb.node.transaction.participant;

import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.value.MemberLoan;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.transaction.common.Messages;
import io.engramdb.node.transaction.v1.Age;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Writes;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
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
      Comparator.<Draft, Age>comparing(draft -> draft.age, Messages::compare)
          .thenComparingLong(draft -> -draft.id.getNumber())
          .thenComparingLong(draft -> draft.ticket);

  /**
   * A key that the draft has changed. It holds its own value, or the live one with some members
   * changed, or is deleted.
   *
   * @param redone how many members were changed again for later calls
   */
  record Changed(
      @Nullable Value value,
      MemberLoan.@Nullable Changes members,
      long redone,
      long expireAtMs,
      long heapBytes) {}

  final AttemptId id;
  final long ticket;
  final Age age;

  /** Whether it locks its keys. Otherwise it only reads them. */
  final boolean locks;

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

  /** The newest record that has changed one of its keys. */
  long newestSeen;

  long sequence;
  long usedMs;

  /** The call that waits for a lock or for the shard. */
  @Nullable DraftCall call;

  /** Its transaction needs no further lock, so an older one waits instead of dropping it. */
  boolean sealed;

  boolean closed;

  Draft(AttemptId id, long ticket, Age age, boolean locks) {
    this.id = id;
    this.ticket = ticket;
    this.age = age;
    this.locks = locks;
  }
}
