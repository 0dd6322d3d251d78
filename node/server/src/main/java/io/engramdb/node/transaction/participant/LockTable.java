package io.engramdb.node.transaction.participant;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.shard.KeyChangeListener;
import io.engramdb.node.transaction.common.LockMode;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.records.ListedKeys;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Listing;
import io.engramdb.node.transaction.v1.Reply.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The drafts of a primary and the keys that they hold. A locked key neither expires nor is evicted.
 * Any change of a key by somebody else drops its drafts.
 */
public final class LockTable implements KeyChangeListener {
  private static final int KEY_BYTES = 192;

  final ReplyWindow replies;

  private final TransactionHost host;
  private final Runnable released;
  private final Map<AttemptId, Draft> drafts = new LinkedHashMap<>();

  /** The drafts that have used each key, with or without a lock. */
  private final Map<DatabaseKey, List<Draft>> users = new HashMap<>();

  private final Set<Draft> listers = new LinkedHashSet<>();
  private long heapBytes;
  private int lockingDrafts;
  private boolean subscribed;

  LockTable(TransactionHost host, Runnable released) {
    this.host = host;
    replies = new ReplyWindow(host.limitBytes());
    this.released = released;
    host.shard().memory().budget().track(MemoryBudget.Use.REQUESTS, () -> heapBytes);
  }

  public Collection<Draft> drafts() {
    return drafts.values();
  }

  @Nullable Draft find(AttemptId id) {
    return drafts.get(id);
  }

  void open(Draft draft) {
    Invariant.check(drafts.put(draft.id, draft) == null, "an attempt has two drafts on one shard");
    lockingDrafts += draft.locks() ? 1 : 0;
    if (!subscribed) {
      subscribed = true;
      host.shard().changes().subscribe(this);
    }
  }

  /** Stops listening, so that other commands pay nothing. Only without drafts. */
  public void rest() {
    Invariant.check(
        users.isEmpty() && listers.isEmpty() && heapBytes == 0, "a lock has outlived its draft");
    subscribed = false;
    host.shard().changes().unsubscribe(this);
  }

  boolean hasHolders() {
    return lockingDrafts > 0;
  }

  /** Whether a draft has locked the key by its name. */
  public boolean isLocked(DatabaseKey key) {
    return hasHolders() && usersOf(key).stream().anyMatch(Draft::locks);
  }

  private List<Draft> usersOf(DatabaseKey key) {
    return users.getOrDefault(key, List.of());
  }

  /** The draft that has locked the key exclusively. It is the first of the key's users. */
  @Nullable Draft holderOf(DatabaseKey key) {
    return holderAmong(usersOf(key));
  }

  private static @Nullable Draft holderAmong(List<Draft> users) {
    return !users.isEmpty() && users.getFirst().lockMode == LockMode.EXCLUSIVE
        ? users.getFirst()
        : null;
  }

  /** The drafts that have locked the key by its name, in any mode. */
  List<Draft> lockersOf(DatabaseKey key) {
    List<Draft> found = new ArrayList<>();
    for (Draft user : usersOf(key)) {
      if (user.locks()) {
        found.add(user);
      }
    }
    return found;
  }

  /** The drafts for which a write of the key must wait, also because they have listed it. */
  List<Draft> blockersOf(DatabaseKey key) {
    List<Draft> found = lockersOf(key);
    for (Draft lister : listers) {
      if (lister.listings.values().stream().anyMatch(listed -> listed.contains(key))) {
        found.add(lister);
      }
    }
    return found;
  }

  /** The drafts that have locked one of these keys exclusively. */
  List<Draft> holdersAmong(ListedKeys listed) {
    return drafts.values().stream()
        .filter(
            draft ->
                draft.lockMode == LockMode.EXCLUSIVE
                    && draft.keys.stream().anyMatch(listed::contains))
        .toList();
  }

  /** Gives the draft a key, on which no other may have a conflicting lock. */
  void add(Draft draft, DatabaseKey key) {
    Invariant.check(!draft.isClosed(), "a closed draft takes a key");
    if (!draft.keys.add(key)) {
      return;
    }
    List<Draft> others = users.computeIfAbsent(key, _ -> new ArrayList<>(2));
    Invariant.check(!draft.locks() || holderAmong(others) == null, "a key is locked twice");
    others.add(draft.lockMode == LockMode.EXCLUSIVE ? 0 : others.size(), draft);
    charge(draft, bytesOf(key));
  }

  private static long bytesOf(DatabaseKey key) {
    return (long) KEY_BYTES + key.name().length();
  }

  /** Takes a key from the draft, so that its expiry does not drop that. */
  void remove(Draft draft, DatabaseKey key) {
    if (draft.keys.remove(key)) {
      forgetUser(key, draft);
      charge(draft, -bytesOf(key));
    }
  }

  private void forgetUser(DatabaseKey key, Draft draft) {
    List<Draft> all = Objects.requireNonNull(users.get(key));
    all.remove(draft);
    if (all.isEmpty()) {
      users.remove(key);
    }
  }

  /** From now on, writers of these keys meet the draft. Earlier ones may still hold some. */
  ListedKeys addListing(Draft draft, Listing listing) {
    listers.add(draft);
    return draft.listings.computeIfAbsent(
        listing,
        _ -> {
          charge(draft, KEY_BYTES + listing.getSerializedSize());
          return ListedKeys.of(listing);
        });
  }

  void charge(Draft draft, long bytes) {
    if (!draft.isClosed()) {
      draft.heapBytes += bytes;
      heapBytes += bytes;
    }
  }

  void restart(Draft draft) {
    draft.restart();
    charge(draft, draft.keys.stream().mapToLong(LockTable::bytesOf).sum() - draft.heapBytes);
  }

  /** Removes a draft and its locks. A call that waits for it learns that it is lost. */
  void close(Draft draft) {
    if (draft.isClosed()) {
      return;
    }
    DraftCall call = draft.call();
    draft.close();
    drafts.remove(draft.id);
    listers.remove(draft);
    heapBytes -= draft.heapBytes;
    replies.release(draft);
    for (DatabaseKey key : draft.keys) {
      forgetUser(key, draft);
    }
    if (call != null) {
      host.scheduler().execute(() -> call.reply.complete(Protos.reply(Status.ABORTED)));
    }
    if (draft.locks()) {
      lockingDrafts--;
      released.run();
    }
  }

  public void closeAll() {
    List.copyOf(drafts.values()).forEach(this::close);
  }

  @Override
  public void changing(int database, Entry entry) {
    if (!users.isEmpty()) {
      List.copyOf(usersOf(DatabaseKey.of(database, entry))).forEach(this::close);
    }
  }

  @Override
  public void changingUnwatched(int database, Entry entry) {
    changing(database, entry);
  }

  @Override
  public void changingAll(int database) {
    drafts.values().stream()
        .filter(
            draft ->
                listers.contains(draft)
                    || draft.keys.stream().anyMatch(key -> key.database() == database))
        .toList()
        .forEach(this::close);
  }

  @Override
  public void discarded() {
    closeAll();
  }

  @Override
  public void reloaded() {
    closeAll();
  }
}
