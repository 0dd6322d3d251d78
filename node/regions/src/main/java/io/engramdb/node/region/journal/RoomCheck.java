package io.engramdb.node.region.journal;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.region.Operation;
import io.engramdb.node.shard.FeatureShard;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other regions' writes from overflowing the heap, without stopping their link: a later one
 * may be the removal that makes room. Above the data ceiling they go only into their journals,
 * which can move to disk, and a refresh that would grow its key is postponed.
 */
final class RoomCheck {
  private static final Logger LOG = LoggerFactory.getLogger(RoomCheck.class);

  /** Postponed refreshes are tried again this often without room, since their keys may expire. */
  private static final long RETRY_MS = 60_000;

  /** With room they are tried again after this pause, which bounds the work of repeated scans. */
  private static final long MIN_PAUSE_MS = 1000;

  /** A journal that is in use stays in memory, so it may hold back this fraction of the heap. */
  private static final int HELD_HEAP_DIVISOR = 16;

  private final FeatureShard shard;
  private final JournalState state;
  private final Backlog backlog;
  private final MemoryBudget budget;

  /** The generation in which a refresh was last postponed, and when the first one was. */
  private int postponedIn = -1;

  private long sinceMs;

  RoomCheck(FeatureShard shard, JournalState state, Backlog backlog) {
    this.shard = shard;
    this.state = state;
    this.backlog = backlog;
    budget = shard.memory().budget();
  }

  private long keyBytes() {
    return state.keyspaces.usedBytes() - state.journals.countedBytes();
  }

  /** Whether operations must stay in their journals. */
  boolean isFull() {
    return keyBytes() > budget.dataCeilingBytes() && canHold();
  }

  private boolean canHold() {
    return state.keyspaces.overflow() != null
        && state.keyspaces.features().current().supportsPagedJournals();
  }

  /** Whether not even the journals can take these operations. */
  boolean refuses(List<Operation> operations) {
    if (operations.isEmpty() || state.keyspaces.usedBytes() <= budget.dataCeilingBytes()) {
      return false;
    } else if (!canHold() || state.pager.isBlocked()) {
      return true;
    }
    return isFull() && operations.stream().anyMatch(this::hasFullJournal);
  }

  private boolean hasFullJournal(Operation operation) {
    Journal journal = state.journals.findInMemory(operation.database(), operation.key());
    return journal != null
        && journal.stale
        && !operation.isPut()
        && journal.heldBytes > budget.heapBytes() / HELD_HEAP_DIVISOR;
  }

  /** Returns true, and leaves the key stale, if the result of its refresh does not fit. */
  boolean postpones(Journal journal, Base result) {
    long growthBytes = isFull() && !hasExpired(result) ? growthBytes(journal, result) : 0;
    journal.heldBytes = Math.max(0, growthBytes);
    if (growthBytes <= 0) {
      return false;
    }
    if (!isPostponing()) {
      postponedIn = backlog.generation();
      sinceMs = shard.time().steadyMs();
      LOG.warn("The heap is full, so writes of other regions wait on disk until there is room");
    }
    journal.differsAnywhere = true;
    // A journal that has become stale during its refresh is queued for another one.
    boolean isQueued = journal.stale;
    backlog.markStale(journal);
    journal.awaitsRoom = !isQueued;
    return true;
  }

  private boolean hasExpired(Base result) {
    return result.expireAtMs() != Entry.NO_EXPIRY && result.expireAtMs() <= shard.nowMs();
  }

  private long growthBytes(Journal journal, Base result) {
    Value wanted = result.value();
    Value live = wanted == null ? null : state.live(journal);
    if (wanted == null || live == null) {
      return wanted == null ? 0 : wanted.sizeBytes();
    } else if (!result.isPartial() || live.type() != wanted.type()) {
      return wanted.sizeBytes() - live.sizeBytes();
    }
    return requireNonNull(result.named()).keySet().stream()
        .mapToLong(member -> bytesOf(wanted, member.array()) - bytesOf(live, member.array()))
        .sum();
  }

  private static long bytesOf(Value collection, byte[] member) {
    byte[] content = Members.content(collection, member);
    return content == null ? 0 : 1L + member.length + content.length;
  }

  /** Whether keys wait for room. */
  boolean isPostponing() {
    return postponedIn == backlog.generation();
  }

  /** Whether to refresh all keys again. The caller has finished the previous round. */
  boolean isRetryDue() {
    long waitedMs = shard.time().steadyMs() - sinceMs;
    boolean hasRoom = keyBytes() <= (budget.dataLimitBytes() + budget.dataCeilingBytes()) / 2;
    return isPostponing() && waitedMs >= (hasRoom ? MIN_PAUSE_MS : RETRY_MS);
  }
}
