package io.engramdb.node.transaction.participant;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyInspector;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.LinkedValue;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.MemberLoan;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.transaction.common.Host;
import io.engramdb.node.transaction.common.Scratch;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Puts the keys of one call into the scratch databases as its draft sees them, and takes the
 * changed ones back. A live value is borrowed if no command edits it, lent if it is a large
 * collection, and copied otherwise.
 */
final class DraftValues {
  private record Loan(MemberLoan members, Runnable giveBack, long redone) {}

  private final Shard shard;
  private final Scratch scratch;
  private final Draft draft;
  private final DraftCall call;
  private final boolean reportsOverwrites;

  /** The values that belong to the live keys, by identity. */
  private final IdentityHashMap<Value, DatabaseKey> borrowed = new IdentityHashMap<>();

  private final Map<DatabaseKey, Loan> loans = new LinkedHashMap<>();

  DraftValues(Host host, Scratch scratch, Draft draft, DraftCall call) {
    shard = host.shard();
    reportsOverwrites = host.hub().reportsOverwrites();
    this.scratch = scratch;
    this.draft = draft;
    this.call = call;
  }

  void load(DatabaseKey key) {
    Draft.Changed changed = draft.changed.get(key);
    if (changed != null && changed.members() == null) {
      Value own = changed.value();
      if (own != null) {
        boolean stays = call.trial && call.written.contains(key);
        scratch.put(key, stays ? copy(own) : own, changed.expireAtMs(), false);
      }
      return;
    }
    Keyspace database = shard.keyspaces().database(key.database());
    Entry entry = new KeyInspector(database).find(key.name().array());
    if (entry == null) {
      return;
    }
    long liveExpiry = entry.expires() ? database.expireAtMs(entry) : Entry.NO_EXPIRY;
    long expireAtMs = changed == null ? liveExpiry : changed.expireAtMs();
    if (!call.observed.contains(key) && !reportsOverwrites) {
      // The commands only overwrite or delete it, so a cold value can stay on flash.
      scratch.put(key, StringValue.owning(new byte[0]), expireAtMs, false);
      return;
    }
    Value value = entry.value();
    MemberLoan.Changes redo =
        changed == null ? MemberLoan.Changes.NONE : Objects.requireNonNull(changed.members());
    long redone = changed == null ? 0 : changed.redone() + redo.count();
    boolean edits = changed != null || call.edited.contains(key);
    boolean copyIsCheaper = redone > value.elementCount() && call.edited.contains(key);
    if (edits && MemberLoan.suits(value) && !copyIsCheaper) {
      loans.put(key, new Loan(new MemberLoan(value), database.lend(entry), redone));
      borrowed.put(value, key);
    } else if (edits || knowsItsDatabase(value)) {
      value = copy(value);
    } else {
      borrowed.put(value, key);
    }
    redo.applyTo(value);
    scratch.put(key, value, expireAtMs, borrowed.containsKey(value));
    if (changed == null) {
      scratch.copyAccess(key, database, entry);
    }
  }

  /** Such a value holds its place in an index of its database. */
  private static boolean knowsItsDatabase(Value value) {
    return value instanceof LinkedValue
        || (value instanceof HashValue hash && hash.hasExpiringFields());
  }

  private Value copy(Value value) {
    shard.memory().reserve(ownBytes(value));
    return value.copy();
  }

  /** The heap that a copy does not share with its original. New content counts as effects. */
  private long ownBytes(Value value) {
    if ((value instanceof ModuleValue module && module.copiesInConstantTime())
        || shard.keyspaces().modules().types().isDivisible(value)) {
      return 0;
    }
    long[] bytes = {value.sizeBytes()};
    value.forEachSharedArray(array -> bytes[0] -= array.length);
    return Math.max(0, bytes[0]);
  }

  /** Keeps what the commands have changed in the draft. Returns by how much its heap has grown. */
  long keep() {
    Map<DatabaseKey, Draft.Changed> results = new HashMap<>();
    Map<DatabaseKey, Long> stillLent = new HashMap<>();
    for (DatabaseKey key : scratch.changed) {
      if (!call.written.contains(key) && !draft.changed.containsKey(key)) {
        throw new IllegalStateException("a step changed a key that it did not name");
      }
      Entry entry = scratch.find(key);
      Value value = entry == null ? null : entry.peekValue();
      long expireAtMs = entry == null ? Entry.NO_EXPIRY : scratch.expireAtMs(key, entry);
      DatabaseKey lender = borrowed.get(value);
      if (key.equals(lender)) {
        Invariant.check(loans.containsKey(key), "a step edited a value that it only borrowed");
        stillLent.put(key, expireAtMs);
      } else {
        Value own = value != null && lender != null ? copy(value) : value;
        long bytes = own == null ? 0 : ownBytes(own);
        results.put(key, new Draft.Changed(own, null, 0, expireAtMs, bytes));
      }
    }
    scratch.clear();
    stillLent.forEach(
        (key, expireAtMs) -> {
          Loan loan = Objects.requireNonNull(loans.remove(key));
          MemberLoan.Changes members = end(loan);
          results.put(
              key,
              new Draft.Changed(null, members, loan.redone(), expireAtMs, members.heapBytes()));
        });
    long growth = 0;
    for (Map.Entry<DatabaseKey, Draft.Changed> each : results.entrySet()) {
      Draft.Changed before = draft.changed.put(each.getKey(), each.getValue());
      growth += each.getValue().heapBytes() - (before == null ? 0 : before.heapBytes());
    }
    return growth;
  }

  /** Leaves the live values as they were. Must be called after every {@link #load}. */
  void giveBack() {
    scratch.clear();
    loans.values().forEach(DraftValues::end);
    loans.clear();
    shard.keyspaces().endCommand();
  }

  private static MemberLoan.Changes end(Loan loan) {
    MemberLoan.Changes changes = loan.members().end();
    loan.giveBack().run();
    return changes;
  }
}
