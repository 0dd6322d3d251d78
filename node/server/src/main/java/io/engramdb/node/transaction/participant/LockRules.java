package io.engramdb.node.transaction.participant;

import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.transaction.common.LockMode;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.records.ListedKeys;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.Listing;
import io.engramdb.node.transaction.v1.Step;
import java.util.List;

/**
 * Gives drafts their locks by wound-wait: an older transaction drops a younger one's draft, and a
 * younger one waits. Anyone may wait for one that needs no further lock. So none can deadlock.
 */
final class LockRules {
  private final Shard shard;
  private final TransactionRecords records;
  private final LockTable table;
  private final LockedKeys lockedKeys;

  LockRules(TransactionHost host, LockTable table, LockedKeys lockedKeys) {
    this.table = table;
    this.lockedKeys = lockedKeys;
    shard = host.shard();
    records = host.records();
  }

  /** Takes the keys of a call. Returns false if the draft must wait, or was dropped. */
  boolean lockAll(Draft draft, DraftCall call) {
    if (yieldsToClients(draft, call)) {
      return false;
    }
    for (DatabaseKey key : call.keys) {
      if (!lock(draft, key, draft.timeMs == 0 ? shard.nowMs() - call.standstillMs : draft.timeMs)) {
        call.blocker = key;
        return false;
      }
    }
    for (DraftCall.Part part : call.parts) {
      if (part.step().hasListing() && !lockListing(draft, part.step().getListing())) {
        return false;
      }
    }
    return true;
  }

  /** Lets waiting clients go first, unless the draft has locks here for which they may wait. */
  private boolean yieldsToClients(Draft draft, DraftCall call) {
    if (!draft.locks()
        || !lockedKeys.hasFences()
        || !draft.keys.isEmpty()
        || !draft.listings.isEmpty()) {
      return false;
    }
    Step first = call.parts.getFirst().step();
    return first.hasListing()
        ? lockedKeys.isFenced(draft, ListedKeys.of(first.getListing()))
        : call.keys.stream().anyMatch(key -> lockedKeys.isFenced(draft, key));
  }

  private boolean lock(Draft draft, DatabaseKey key, long timeMs) {
    if (isPrepared(draft, key) || !displace(draft, conflictsOf(draft, key))) {
      return false;
    }
    // Time stands still for a draft, so a key that it has used does not become due.
    if (DraftRunner.isDue(shard, key, timeMs)) {
      if (!displace(draft, table.lockersOf(key))) {
        return false;
      }
      table.remove(draft, key);
      shard.expireKeys(key.database(), List.of(key.name()));
      if (draft.isClosed()) {
        return false;
      }
    }
    table.add(draft, key);
    return true;
  }

  private boolean lockListing(Draft draft, Listing listing) {
    // Before the wait, so that younger writers cannot starve it.
    ListedKeys listed = table.addListing(draft, listing);
    return !records.hasPreparedKeysAmong(listed) && displace(draft, table.holdersAmong(listed));
  }

  /** Whether the draft must still wait for the key. */
  boolean isTaken(Draft draft, DatabaseKey key) {
    return isPrepared(draft, key) || waitsForAny(draft, conflictsOf(draft, key));
  }

  private boolean isPrepared(Draft draft, DatabaseKey key) {
    return records.isPrepared(key)
        || (draft.lockMode == LockMode.EXCLUSIVE && records.isListed(key));
  }

  private List<Draft> conflictsOf(Draft draft, DatabaseKey key) {
    return switch (draft.lockMode) {
      case NONE -> List.of();
      case SHARED -> {
        Draft holder = table.holderOf(key);
        yield holder == null ? List.of() : List.of(holder);
      }
      case EXCLUSIVE -> draft.keys.contains(key) ? List.of() : table.blockersOf(key);
    };
  }

  /** Drops the other drafts, or returns false if this one must wait for any of them. */
  private boolean displace(Draft draft, List<Draft> others) {
    if (others.isEmpty()) {
      return true;
    }
    if (waitsForAny(draft, others)) {
      return false;
    }
    others.stream().filter(other -> !other.equals(draft)).forEach(table::close);
    return true;
  }

  private static boolean waitsForAny(Draft draft, List<Draft> others) {
    return others.stream().anyMatch(other -> !other.equals(draft) && waitsFor(draft, other));
  }

  /** Nobody waits for a draft without locks, so it may wait for anyone. */
  private static boolean waitsFor(Draft draft, Draft other) {
    return !draft.locks() || other.isSealed() || Draft.OLDEST_FIRST.compare(other, draft) < 0;
  }
}
