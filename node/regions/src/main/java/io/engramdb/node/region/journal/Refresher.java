package io.engramdb.node.region.journal;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.region.Operation;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.InternalWrites;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives stale keys the result of their journals, through ordinary commands. Costs and budgets are
 * counted in operations. Call it within a batch.
 */
final class Refresher {
  /** Copying and comparing this much of a base costs about as much as running an operation. */
  private static final int BYTES_PER_OPERATION = 256;

  /** The cost of a refresh besides its operations and its base. */
  private static final int FIXED_COST = 4;

  private final FeatureShard shard;
  private final JournalState state;
  private final Backlog backlog;
  private final JournalWriter writer;
  private final InternalWrites writes;
  private final RoomCheck room;

  /** The journal whose refresh continues in the next slice, if it still has one. */
  private @Nullable Journal current;

  private long completed;

  Refresher(
      FeatureShard shard,
      JournalState state,
      Backlog backlog,
      JournalWriter writer,
      InternalWrites writes,
      RoomCheck room) {
    this.room = room;
    this.shard = shard;
    this.state = state;
    this.backlog = backlog;
    this.writer = writer;
    this.writes = writes;
  }

  long completed() {
    return completed;
  }

  boolean isRunning() {
    return current != null && current.refresh != null && !current.closed;
  }

  /** Drops the running refresh, when a new generation begins. */
  void abandon() {
    if (current != null) {
      current.refresh = null;
      current = null;
    }
  }

  private static long costOf(Journal journal) {
    long baseBytes = journal.base == null ? 0 : journal.base.sizeBytes();
    return FIXED_COST + journal.operationCount() + baseBytes / BYTES_PER_OPERATION;
  }

  /** Refreshes as many of these journals as the budget allows, and queues the others. */
  void refreshNow(List<Journal> journals, long budget) {
    long left = budget;
    for (Journal journal : journals) {
      if (journal.stale
          && journal.refresh == null
          && !journal.hasGap()
          && costOf(journal) <= left) {
        left -= costOf(journal);
        begin(journal);
        advance(journal, journal.operationCount());
        backlog.schedule(journal, journal.newest.logTime());
      } else if (journal.stale) {
        backlog.awaitRefresh(journal);
      }
    }
  }

  /** Works on the queued journals, and reports each one whose refresh has ended. */
  void runSlice(long budget, Consumer<Journal> whenDone) {
    long left = budget;
    while (left > 0) {
      Journal journal = isRunning() ? current : backlog.pollStale();
      current = journal;
      if (journal == null) {
        return;
      }
      if (journal.refresh == null) {
        begin(journal);
      }
      long cost = costOf(journal);
      if (!advance(journal, left)) {
        return;
      }
      left -= cost;
      whenDone.accept(journal);
    }
  }

  private void begin(Journal journal) {
    Invariant.check(!journal.hasGap(), "a refresh lacks the operations of a gap");
    shard.memory().force(journal.sizeBytes());
    journal.refresh = new Refresh(journal);
    backlog.markFresh(journal);
  }

  /** Returns true if the refresh has ended. */
  private boolean advance(Journal journal, long operations) {
    writer.expireIfDue(journal.database, journal.key);
    Refresh refresh = Objects.requireNonNull(journal.refresh);
    Base result = refresh.result();
    result.fold(
        refresh.nextSlice(operations),
        state.liveFor(result, journal),
        state.scratch(shard.commandTable()));
    if (!refresh.isComplete()) {
      return false;
    }
    journal.refresh = null;
    boolean differsAnywhere = refresh.differsAnywhere() || journal.differsAnywhere;
    if (room.postpones(journal, result)) {
      return true;
    }
    publish(journal, result, differsAnywhere ? null : refresh.operations());
    journal.differsAnywhere &= journal.stale;
    completed++;
    return true;
  }

  private void publish(Journal journal, Base result, @Nullable List<Operation> causes) {
    Base wanted = asOfNow(journal, result);
    writer.cover(journal, wanted.namesBeyond(Objects.requireNonNull(journal.base)));
    write(journal, new Difference(journal.key, wanted, causes));
    // Entries that no operation names differ only if an expiry has removed all of them on one side.
    if (wanted.value() instanceof StreamValue stream
        && state.live(journal) instanceof StreamValue live
        && live.length() != stream.length()) {
      write(journal, new Difference(journal.key, wanted, null));
    }
    writer.noteLiveChange(journal, null);
  }

  private void write(Journal journal, Difference difference) {
    for (Args command : difference.from(state.live(journal), state.deadline(journal))) {
      CommandError failure = writes.run(journal.database, command, shard.nowMs());
      if (failure != null) {
        Invariant.check(false, "a refresh failed: " + failure.getMessage());
      }
    }
  }

  /** Removes what has expired from the result, and notes that in the journal as expiry does. */
  private Base asOfNow(Journal journal, Base result) {
    long nowMs = shard.nowMs();
    if (result.expireAtMs() != Entry.NO_EXPIRY && result.expireAtMs() <= nowMs) {
      writer.expire(journal, result.expireAtMs(), false);
      return Base.absent();
    }
    if (result.value() instanceof HashValue hash && hash.nextExpiryMs() <= nowMs) {
      writer.expire(journal, nowMs, false);
      hash.dueFields(nowMs, Integer.MAX_VALUE).forEach(name -> hash.remove(ByteRange.of(name)));
      return hash.fullSize() == 0 ? Base.absent() : result;
    }
    return result;
  }
}
