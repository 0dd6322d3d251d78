package io.engramdb.node.transaction.participant;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyInspector;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.LinkedValue;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLoan;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.StepRunner;
import io.engramdb.node.transaction.common.ScratchDatabases;
import io.engramdb.node.transaction.common.TransactionHost;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * Puts the keys of one call into the scratch databases as its draft sees them, and takes the
 * changed ones back. A live value is borrowed if no command edits it, copied if that is cheap, and
 * lent otherwise.
 */
final class DraftValues {

  private final Shard shard;
  private final ScratchDatabases scratch;
  private final Draft draft;
  private final DraftCall call;
  private final boolean reportsOverwrites;

  /** The live values that no command edits. */
  private final IdentityHashMap<Value, DatabaseKey> borrowed = new IdentityHashMap<>(4);

  private final IdentityHashMap<Value, LentValue> lent = new IdentityHashMap<>(4);

  /** The keys whose changes this call has redone. */
  private final List<DatabaseKey> resumed = new ArrayList<>();

  DraftValues(TransactionHost host, ScratchDatabases scratch, Draft draft, DraftCall call) {
    shard = host.shard();
    reportsOverwrites = host.hub().reportsOverwrites();
    this.scratch = scratch;
    this.draft = draft;
    this.call = call;
  }

  void load(DatabaseKey key) {
    Draft.Changed changed = draft.changed.get(key);
    if (changed != null) {
      loadChanged(key, changed);
      return;
    }
    Keyspace database = shard.keyspaces().database(key.database());
    Entry entry = new KeyInspector(database).find(key.name().array());
    if (entry == null) {
      return;
    }
    long expireAtMs = entry.expires() ? database.expireAtMs(entry) : Entry.NO_EXPIRY;

    if (!call.observed.contains(key) && !reportsOverwrites) {
      // The commands only overwrite or delete it, so a cold value can stay on flash.
      scratch.put(key, StringValue.owning(new byte[0]), expireAtMs);
      return;
    }
    Value value = entry.value();
    if (!call.edited.contains(key) && !knowsItsDatabase(value)) {
      borrowed.put(value, key);
      scratch.put(key, value, expireAtMs);
    } else if (sharesContent(value) || !ValueLoan.suits(value)) {
      scratch.put(key, copy(value), expireAtMs);
    } else {
      open(new LentValue(shard, key, value));
      scratch.putLent(key, value, expireAtMs);
    }
    scratch.copyAccess(key, database, entry);
  }

  private void loadChanged(DatabaseKey key, Draft.Changed changed) {
    Value value = changed.value();
    LentValue loan = changed.lent();
    boolean mustStay = call.trial && call.written.contains(key);
    if (loan != null) {
      open(loan);
      resumed.add(key);
    }
    if (loan != null && (!mustStay || loan.beginTrial())) {
      scratch.putLent(key, loan.value, changed.expireAtMs());
    } else if (value != null) {
      scratch.put(key, mustStay ? copy(value) : value, changed.expireAtMs());
    }
  }

  private void open(LentValue loan) {
    lent.put(loan.value, loan);
    loan.open();
  }

  /** Whether the key refers to another, perhaps only since an earlier step of this call. */
  boolean isLinked(DatabaseKey key) {
    return call.linked.contains(key) || (scratch.changed.contains(key) && scratch.isLinked(key));
  }

  /** Such a value holds its place in an index of its database. */
  private static boolean knowsItsDatabase(Value value) {
    return value instanceof LinkedValue
        || (value instanceof HashValue hash && hash.hasExpiringFields());
  }

  private Value copy(Value value) {
    shard.memory().reserve(ownBytes(value));
    return value instanceof ModuleValue module ? module.copyForDraft() : value.copy();
  }

  private boolean sharesContent(Value value) {
    return (value instanceof ModuleValue module && module.copiesInConstantTime())
        || shard.keyspaces().modules().types().isDivisible(value);
  }

  /** The heap that a copy does not share with its original. New content counts as effects. */
  private long ownBytes(Value value) {
    if (sharesContent(value)) {
      return 0;
    }
    long[] bytes = {value.sizeBytes()};
    value.forEachSharedArray(array -> bytes[0] -= array.length);
    return Math.max(0, bytes[0]);
  }

  /** Keeps what the commands have changed in the draft. Returns by how much its heap has grown. */
  long keep() {
    // A lent value that many calls only read may be worth copying too.
    scratch.changed.addAll(resumed);
    long growth = 0;
    for (DatabaseKey key : scratch.changed) {
      if (!call.written.contains(key) && !draft.changed.containsKey(key)) {
        // Another thread may have changed the configuration since the call took its locks.
        throw call.addCreated(StepRunner.live(shard))
            ? new CommandError("TRYAGAIN", "the configuration changed during the request")
            : new IllegalStateException("a step changed a key that it did not name");
      }
      Draft.Changed after = resultOf(key);
      Draft.Changed before = draft.changed.put(key, after);
      growth += after.heapBytes() - (before == null ? 0 : before.heapBytes());
    }
    return growth;
  }

  private Draft.Changed resultOf(DatabaseKey key) {
    Entry entry = scratch.find(key);
    if (entry == null) {
      return new Draft.Changed(null, null, Entry.NO_EXPIRY, 0);
    }
    Value value = entry.peekValue();
    long expireAtMs = scratch.expireAtMs(key, entry);
    LentValue loan = lent.get(value);
    if (loan != null && !loan.isWorthCopying()) {
      return new Draft.Changed(value, loan, expireAtMs, loan.heapBytes());
    }
    Invariant.check(
        !key.equals(borrowed.get(value)), "a step edited a value that it only borrowed");
    Value own = loan != null || borrowed.containsKey(value) ? copy(value) : value;
    return new Draft.Changed(own, null, expireAtMs, ownBytes(own));
  }

  /** Leaves the live values as they were. Must be called after every {@link #load}. */
  void giveBack() {
    scratch.clear();
    lent.values().forEach(LentValue::close);
    lent.clear();
    shard.keyspaces().endCommand();
  }
}
