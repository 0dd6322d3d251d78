package io.engramdb.node.region.journal;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.commands.LateEntries;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.operations.GroupProgress;
import io.engramdb.node.region.operations.ProgressUpdate;
import io.engramdb.node.region.operations.ReceivedWrites;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.InternalWrites;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the progress of consumer groups on a primary. Another region's progress is applied only
 * to the entries that its marks cover. Nothing here is replicated, and losing it only makes a moved
 * consumer get entries again.
 */
final class SharedGroups implements ReceivedWrites {
  /** Further updates are applied once, to the entries that have arrived. */
  private static final int MAX_WAITING = 1 << 12;

  private static final int GROUP_WORD = 3;

  private record Sender(int database, Bytes key, Bytes group, int region) {}

  private record Waiting(ProgressUpdate update, boolean createsGroup) {}

  private final FeatureShard shard;
  private final JournalState state;
  private final Backlog backlog;
  private final InternalWrites writes;
  private final Supplier<Stamp> stableTime;

  /** Null outside a group of regions. */
  @Nullable GroupProgress progress;

  private int generation = -1;
  private RecentEntries recent = new RecentEntries();

  /** The updates that cover entries which the live value may still lack. */
  private final Map<Sender, Waiting> waiting = new LinkedHashMap<>();

  SharedGroups(
      FeatureShard shard,
      JournalState state,
      Backlog backlog,
      InternalWrites writes,
      Supplier<Stamp> stableTime) {
    this.shard = shard;
    this.state = state;
    this.backlog = backlog;
    this.writes = writes;
    this.stableTime = stableTime;
  }

  /** Starts again in a new generation, which may have entries that this primary has not logged. */
  void update() {
    int current = backlog.update();
    if (current == generation) {
      return;
    }
    generation = current;
    waiting.clear();
    recent = new RecentEntries();
    for (int origin : state.marks.origins()) {
      recent.forgetUpTo(state.marks.highest(origin, backlog.owned()));
    }
    if (state.ownId != JournalState.NO_REGION && state.latestLogTime() > 0) {
      recent.forgetUpTo(state.ownMark());
    }
  }

  /** Takes each operation that the primary logs. */
  void observe(Operation operation) {
    if (operation.does(Update.ADDS_ENTRY)) {
      StreamId id =
          LateEntries.idsNamedBy(operation.command()).stream()
              .reduce(StreamId::min)
              .orElse(StreamId.MIN);
      noteEntry(operation, id);
      if (progress != null && operation.stamp().region() != state.ownId) {
        progress.received(operation, id);
      }
    } else if (operation.restoresStream()) {
      noteEntry(operation, StreamId.MIN);
    }
  }

  private void noteEntry(Operation operation, StreamId id) {
    update();
    recent.add(operation.database(), operation.key(), operation.stamp(), id);
  }

  // --- sending

  /** Runs within the batch of a heartbeat, before its mark. */
  void publish() {
    if (progress != null) {
      progress.publish(this, shard.time().era());
    }
  }

  @Override
  public Stamp stableTime() {
    return stableTime.get();
  }

  @Override
  public boolean isStale(int database, byte[] key) {
    Journal journal = state.journals.find(database, key);
    if (journal == null) {
      return false;
    }
    backlog.enter(journal);
    return journal.stale || journal.refresh != null;
  }

  @Override
  public List<Stamp> marks(byte[] key) {
    int slot = SlotHash.slotOf(key, 0, key.length);
    return state.marks.origins().stream()
        .filter(origin -> origin != state.ownId)
        .map(origin -> state.marks.at(origin, slot))
        .filter(mark -> mark.isAfter(Stamp.ZERO))
        .toList();
  }

  // --- receiving

  /** Applies another region's group update, within a batch. */
  void receive(Operation operation) {
    Args request = operation.command();
    Bytes group = request.count() > GROUP_WORD ? request.bytes(GROUP_WORD) : Bytes.EMPTY;
    Sender sender =
        new Sender(
            operation.database(), Bytes.wrap(operation.key()), group, operation.stamp().region());
    Waiting older = waiting.remove(sender);
    ProgressUpdate update = ProgressUpdate.of(operation);
    if (update == null) {
      writes.run(operation.database(), request, Math.min(operation.stamp().ms(), shard.nowMs()));
      return;
    }
    boolean createsGroup = update.createsGroup() || (older != null && older.createsGroup);
    boolean foundStream = apply(new Waiting(update, createsGroup));
    if (!hasAllEntries(update) && waiting.size() < MAX_WAITING) {
      waiting.put(sender, new Waiting(update, createsGroup && !foundStream));
    }
  }

  /** Applies once more the updates whose entries have all arrived since. Runs within a batch. */
  void applyDue() {
    for (Iterator<Waiting> each = waiting.values().iterator(); each.hasNext(); ) {
      Waiting next = each.next();
      if (hasAllEntries(next.update)) {
        each.remove();
        apply(next);
      }
    }
  }

  private boolean hasAllEntries(ProgressUpdate update) {
    Operation operation = update.operation();
    int slot = SlotHash.slotOf(operation.key(), 0, operation.key().length);
    for (Stamp mark : update.marks().values()) {
      if (mark.region() != state.ownId
          && mark.region() != operation.stamp().region()
          && mark.isAfter(state.marks.at(mark.region(), slot))) {
        return false;
      }
    }
    return !isStale(operation.database(), operation.key());
  }

  /**
   * A sender that has reached this shard's mark lacks nothing of that region. The marks of a region
   * that is gone differ between slots for good, and {@link RecentEntries} knows only the highest.
   */
  private Map<Integer, Stamp> marksOf(ProgressUpdate update) {
    byte[] key = update.operation().key();
    int slot = SlotHash.slotOf(key, 0, key.length);
    Map<Integer, Stamp> marks = new HashMap<>(update.marks());
    for (int origin : state.marks.origins()) {
      Stamp theirs = marks.getOrDefault(origin, Stamp.ZERO);
      if (origin != state.ownId && !state.marks.at(origin, slot).isAfter(theirs)) {
        marks.put(origin, Stamp.MAX);
      }
    }
    return marks;
  }

  /** Returns false if the key holds no stream. */
  private boolean apply(Waiting next) {
    Operation operation = next.update.operation();
    StreamId covered =
        recent.coveredBy(operation.database(), operation.key(), marksOf(next.update));
    return writes.run(
            operation.database(), next.update.limitedTo(covered, next.createsGroup), shard.nowMs())
        == null;
  }
}
