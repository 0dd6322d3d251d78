package io.engramdb.node.region.journal;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.shard.FeatureShard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The work that a primary's journals need: which are stale, and when each is due to settle.
 *
 * <p>None of this is replicated. After a promotion, a rebuild, a new era or a change of slots, a
 * new <em>generation</em> begins, and a scan enters every journal again, as stale.
 */
final class Backlog {
  private final FeatureShard shard;
  private final JournalState state;

  private long epoch = -1;
  private int era;
  private int reloads;
  private long slotsVersion;
  private SlotSet owned = SlotSet.NONE;
  private SlotSet kept = SlotSet.NONE;

  private int generation;
  private JournalTable.Scan scan;
  private SettleQueue due = new SettleQueue();
  private SettleQueue unacknowledged = new SettleQueue();
  private ArrayDeque<Journal> stale = new ArrayDeque<>();
  private long staleCount;

  Backlog(FeatureShard shard, JournalState state) {
    this.shard = shard;
    this.state = state;
    scan = state.journals.scan();
  }

  /** Begins a new generation if one is needed, and returns the current one. Primary only. */
  int update() {
    ShardSlots slots = state.keyspaces.slots();
    if (epoch != shard.epoch()
        || era != shard.time().era()
        || reloads != state.reloads
        || (slotsVersion != slots.version() && haveChanged(slots))) {
      clear();
      epoch = shard.epoch();
      era = shard.time().era();
      reloads = state.reloads;
      owned = slots.visible();
      kept = slots.kept();
    }
    slotsVersion = slots.version();
    return generation;
  }

  private boolean haveChanged(ShardSlots slots) {
    return !owned.equals(slots.visible()) || !kept.equals(slots.kept());
  }

  /** Forgets all work, until the next {@link #update}. */
  void clear() {
    generation++;
    epoch = -1;
    scan = state.journals.scan();
    due = new SettleQueue();
    unacknowledged = new SettleQueue();
    stale = new ArrayDeque<>();
    staleCount = 0;
  }

  SlotSet owned() {
    return owned;
  }

  SettleQueue due() {
    return due;
  }

  /** The journals whose stable expiry waits for {@link PeerProgress#acknowledgedTime}. */
  SettleQueue unacknowledged() {
    return unacknowledged;
  }

  int generation() {
    return generation;
  }

  boolean isScanning() {
    return !scan.isDone();
  }

  long staleCount() {
    return staleCount;
  }

  /** Whether the slot's keys are here to stay, or may be. */
  boolean keeps(int slot) {
    return kept.contains(slot);
  }

  /** Enters a journal into this generation. Call it before any other use of the journal. */
  void enter(Journal journal) {
    boolean needsQueues = journal.needsQueues;
    journal.needsQueues = false;
    if (journal.generation == generation) {
      if (needsQueues) {
        schedule(journal, firstTimeOf(journal));
        if (journal.stale && !journal.awaitsRoom) {
          awaitRefresh(journal);
        }
      }
      return;
    }
    journal.generation = generation;
    journal.stale = false;
    journal.differsAnywhere = false;
    journal.awaitsRefresh = false;
    journal.refresh = null;
    journal.awaitsRoom = false;
    SettleQueue.remove(journal);
    if (!owned.contains(journal.slot)) {
      return;
    }
    if (journal.newest.isAfter(Stamp.ZERO) || journal.base != null) {
      due.add(journal, firstTimeOf(journal));
    }
    // Without another region's mark nothing can have come late, or the slot is still being copied.
    if (journal.base != null && state.marks.hasOtherThan(state.ownId, journal.slot)) {
      journal.differsAnywhere = true;
      markStale(journal);
      awaitRefresh(journal);
    }
  }

  private static long firstTimeOf(Journal journal) {
    return journal.operationCount() > 0
        ? journal.operations().getFirst().stamp().logTime()
        : journal.newest.logTime();
  }

  /** Makes the journal due at this time or earlier, if this shard is to settle it. */
  void schedule(Journal journal, long timeMs) {
    if (owned.contains(journal.slot)) {
      due.add(journal, timeMs);
    }
  }

  /** Continues the scan, and returns the journals that it found in slots that are gone. */
  List<Journal> scan(int journals) {
    List<Journal> strays = new ArrayList<>();
    scan.step(
        journals,
        journal -> {
          if (!keeps(journal.slot) && journal.generation != generation) {
            strays.add(journal);
          }
          enter(journal);
        });
    return strays;
  }

  /** Whether this primary knows that a key of its slots lacks a late operation. */
  boolean isStale(Journal journal) {
    return journal.stale
        && journal.base != null
        && journal.generation == generation
        && keeps(journal.slot);
  }

  void markStale(Journal journal) {
    staleCount += journal.stale ? 0 : 1;
    journal.stale = true;
    journal.awaitsRoom = false;
  }

  void markFresh(Journal journal) {
    staleCount -= journal.stale ? 1 : 0;
    journal.awaitsRoom = false;
    journal.stale = false;
    journal.differsAnywhere = false;
  }

  /** Leaves a stale journal to the background. */
  void awaitRefresh(Journal journal) {
    if (!journal.awaitsRefresh) {
      journal.awaitsRefresh = true;
      stale.addLast(journal);
    }
  }

  /** Makes a running refresh begin again, because the journal's base changes. */
  void interruptRefresh(Journal journal) {
    if (journal.refresh != null) {
      journal.refresh = null;
      journal.differsAnywhere = true;
      markStale(journal);
      awaitRefresh(journal);
    }
  }

  boolean hasAwaiting() {
    return !stale.isEmpty();
  }

  /** Removes and returns the stale journal that has waited longest, or null. */
  @Nullable Journal pollStale() {
    for (Journal journal = stale.poll(); journal != null; journal = stale.poll()) {
      journal.awaitsRefresh = false;
      if (journal.closed) {
        markFresh(journal);
      } else if (journal.stale && !journal.hasGap()) {
        return journal;
      }
    }
    return null;
  }
}
