package io.engramdb.node.transaction.records;

import com.google.protobuf.InvalidProtocolBufferException;
import io.engramdb.node.base.Bytes;
import io.engramdb.node.cluster.RequestKeys;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.LoggedState;
import io.engramdb.node.engine.StateChange;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Change;
import io.engramdb.node.transaction.v1.Decision;
import io.engramdb.node.transaction.v1.Dependency;
import io.engramdb.node.transaction.v1.Key;
import io.engramdb.node.transaction.v1.Prepare;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The replicated state of a shard's transactions: its prepares, the decisions that some participant
 * has yet to acknowledge, its {@link CommitProofs}, and how far its log depends on those of other
 * shards.
 */
public final class TransactionRecords implements LoggedState {
  public static final String NAME = "transactions";

  /** In a dependency on a removed shard, which can no longer be asked for an index. */
  public static final long WHOLE_LOG = Long.MAX_VALUE;

  private static final int ROW_BYTES = 256;
  private static final int KEY_BYTES = 160;

  private final Map<AttemptId, Prepare> prepares = new LinkedHashMap<>();
  private final Map<AttemptId, Decision> decisions = new LinkedHashMap<>();
  private final Set<AttemptId> commitProofs = new LinkedHashSet<>();
  private final Map<String, Long> dependencies = new TreeMap<>();
  private final Map<String, Long> moves = new TreeMap<>();
  private final Set<DatabaseKey> keys = new HashSet<>();
  private final Map<Integer, Integer> keysBySlot = new HashMap<>();
  private final Map<AttemptId, List<ListedKeys>> listings = new HashMap<>();
  private boolean joinsSlots;
  private long heapBytes;
  private Runnable listener = () -> {};

  /** The instance of these databases. Unlike a command's look-up, this makes no reply wait. */
  public static TransactionRecords of(Keyspaces keyspaces) {
    return (TransactionRecords) Objects.requireNonNull(keyspaces.states().find(NAME));
  }

  /** Sets what runs after each change, in the middle of a batch. */
  public void listen(Runnable newListener) {
    listener = newListener;
  }

  public Map<AttemptId, Prepare> prepares() {
    return Collections.unmodifiableMap(prepares);
  }

  public Map<AttemptId, Decision> decisions() {
    return Collections.unmodifiableMap(decisions);
  }

  public Set<AttemptId> commitProofs() {
    return Collections.unmodifiableSet(commitProofs);
  }

  /** For each other shard, the highest index of its log on which this shard's data depend. */
  public Map<String, Long> dependencies() {
    return Collections.unmodifiableMap(dependencies);
  }

  /** As {@link #dependencies}, with those of slot moves. */
  public Map<String, Long> dependenciesWithMoves() {
    Map<String, Long> all = new TreeMap<>(dependencies);
    moves.forEach((shard, index) -> all.merge(shard, index, Math::max));
    return all;
  }

  public boolean hasPrepares() {
    return !prepares.isEmpty();
  }

  /**
   * Whether this shard has committed a part of any transaction together with another shard. A slot
   * move counts as one if it may have parted joined slots.
   */
  public boolean hasCommitted() {
    return !dependencies.isEmpty() || (joinsSlots && !moves.isEmpty());
  }

  /** Whether one request may have written one of this shard's slots together with another. */
  public boolean hasJoinedSlots() {
    return joinsSlots || !dependencies.isEmpty();
  }

  /**
   * The number of prepares and decisions.
   *
   * @param withProofs for a shard that may be removed, since its commit proofs would go with it
   */
  public int openCount(boolean withProofs) {
    return prepares.size() + decisions.size() + (withProofs ? commitProofs.size() : 0);
  }

  public static Dependency dependency(String shard, long index) {
    return Dependency.newBuilder().setShard(shard).setIndex(index).build();
  }

  /** The change that makes the next step of a slot move depend on the other shard's last one. */
  public StateChange moveDependency(String shard, long index) {
    return StateChange.of(
        this, Change.newBuilder().addMoves(dependency(shard, index)).build().toByteArray());
  }

  public boolean isPrepared(DatabaseKey key) {
    return !keys.isEmpty() && keys.contains(key);
  }

  /** Whether a prepared transaction has listed the key, so that nobody may write it. */
  public boolean isListed(DatabaseKey key) {
    return !listings.isEmpty()
        && listings.values().stream().flatMap(List::stream).anyMatch(each -> each.contains(key));
  }

  public boolean hasPreparedKeysAmong(ListedKeys listed) {
    return keys.stream().anyMatch(listed::contains);
  }

  public boolean hasPreparedKeysIn(int slot) {
    return keysBySlot.containsKey(slot) || !listings.isEmpty();
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public void apply(byte[] change) {
    add(parse(change));
    listener.run();
  }

  public static Change parse(byte[] change) {
    try {
      return Change.parseFrom(change);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a damaged record of a transaction", e);
    }
  }

  /** Applies a change without notifying the listener. */
  public void add(Change change) {
    if (change.hasPrepare()) {
      prepares.put(change.getPrepare().getId(), change.getPrepare());
      count(change.getPrepare(), 1);
    }
    Prepare ended = change.hasResolved() ? prepares.remove(change.getResolved()) : null;
    if (ended != null) {
      count(ended, -1);
    }
    if (change.hasDecision()) {
      decisions.put(change.getDecision().getId(), change.getDecision());
    }
    if (change.hasReceipt()) {
      commitProofs.add(change.getReceipt());
    }
    change.getForgottenList().forEach(decisions::remove);
    change.getForgottenList().forEach(commitProofs::remove);
    for (Dependency each : change.getDependenciesList()) {
      dependencies.merge(each.getShard(), each.getIndex(), Math::max);
    }
    for (Dependency each : change.getMovesList()) {
      moves.merge(each.getShard(), each.getIndex(), Math::max);
    }
    joinsSlots |= change.getJoinsSlots();
  }

  private void count(Prepare prepare, int sign) {
    for (Key each : prepare.getKeysList()) {
      DatabaseKey key =
          new DatabaseKey(each.getDatabase(), Bytes.wrap(each.getName().toByteArray()));
      if (sign > 0) {
        keys.add(key);
      } else {
        keys.remove(key);
      }
      keysBySlot.merge(RequestKeys.slotOf(key), sign, (a, b) -> a + b == 0 ? null : a + b);
    }
    if (sign < 0) {
      listings.remove(prepare.getId());
    } else if (prepare.getListingsCount() > 0) {
      listings.put(
          prepare.getId(), prepare.getListingsList().stream().map(ListedKeys::of).toList());
    }
    long bytes = prepare.getSerializedSize() + (long) KEY_BYTES * prepare.getKeysCount();
    heapBytes += sign * (ROW_BYTES + bytes + prepare.getGrowthBytes());
  }

  @Override
  public long growthBytes(byte[] change) {
    return change.length;
  }

  @Override
  public boolean survivesRestore() {
    return false;
  }

  @Override
  public List<byte[]> saveRows() {
    return rows().stream().map(Change::toByteArray).toList();
  }

  /** Changes that add up to this state. */
  public List<Change> rows() {
    List<Change.Builder> rows = new ArrayList<>();
    prepares.values().forEach(each -> rows.add(Change.newBuilder().setPrepare(each)));
    decisions.values().forEach(each -> rows.add(Change.newBuilder().setDecision(each)));
    commitProofs.forEach(each -> rows.add(Change.newBuilder().setReceipt(each)));
    dependencies.forEach(
        (shard, index) -> rows.add(Change.newBuilder().addDependencies(dependency(shard, index))));
    moves.forEach(
        (shard, index) -> rows.add(Change.newBuilder().addMoves(dependency(shard, index))));
    if (joinsSlots) {
      rows.add(Change.newBuilder().setJoinsSlots(true));
    }
    return rows.stream().map(Change.Builder::build).toList();
  }

  @Override
  public void loadRows(List<byte[]> rows) {
    prepares.clear();
    decisions.clear();
    commitProofs.clear();
    dependencies.clear();
    moves.clear();
    joinsSlots = false;
    keys.clear();
    keysBySlot.clear();
    listings.clear();
    heapBytes = 0;
    rows.forEach(row -> add(parse(row)));
    listener.run();
  }

  @Override
  public long heapBytes() {
    return heapBytes + (long) ROW_BYTES * (decisions.size() + commitProofs.size());
  }
}
