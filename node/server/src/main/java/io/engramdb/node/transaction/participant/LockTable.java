package io.engramdb.node.transaction.participant;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.shard.KeyChangeListener;
import io.engramdb.node.transaction.common.Host;
import io.engramdb.node.transaction.common.Messages;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Reply.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The drafts of a primary and the keys that they hold. A change of such a key by anybody else, such
 * as expiry or eviction, drops the draft.
 */
public final class LockTable implements KeyChangeListener {
  private static final int KEY_BYTES = 192;

  private static final class Lock {
    private @Nullable Draft holder;

    /** The drafts that have read the key without locking it. */
    private final List<Draft> readers = new ArrayList<>(0);
  }

  private final Host host;
  private final Runnable released;
  private final Map<AttemptId, Draft> drafts = new LinkedHashMap<>();
  private final Map<DatabaseKey, Lock> locks = new HashMap<>();
  private long heapBytes;
  private int lockingDrafts;
  private boolean subscribed;

  LockTable(Host host, Runnable released) {
    this.host = host;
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
    drafts.put(draft.id, draft);
    lockingDrafts += draft.locks ? 1 : 0;
    if (!subscribed) {
      subscribed = true;
      host.shard().changes().subscribe(this);
    }
  }

  /** Stops listening, so that other commands pay nothing. Only without drafts. */
  public void rest() {
    subscribed = false;
    host.shard().changes().unsubscribe(this);
  }

  boolean hasHolders() {
    return lockingDrafts > 0;
  }

  @Nullable Draft holderOf(DatabaseKey key) {
    Lock lock = locks.get(key);
    return lock == null ? null : lock.holder;
  }

  /** Gives the draft a key, which no other may hold if the draft locks. */
  void add(Draft draft, DatabaseKey key) {
    if (draft.keys.add(key)) {
      Lock lock = locks.computeIfAbsent(key, _ -> new Lock());
      if (draft.locks) {
        lock.holder = draft;
      } else {
        lock.readers.add(draft);
      }
      charge(draft, KEY_BYTES + key.name().length());
    }
  }

  void charge(Draft draft, long bytes) {
    if (!draft.isClosed()) {
      draft.heapBytes += bytes;
      heapBytes += bytes;
    }
  }

  /** Removes a draft and its locks. A call that waits for it learns that it is lost. */
  void close(Draft draft) {
    if (draft.isClosed()) {
      return;
    }
    DraftCall call = draft.call();
    draft.close();
    drafts.remove(draft.id);
    heapBytes -= draft.heapBytes;
    for (DatabaseKey key : draft.keys) {
      Lock lock = Objects.requireNonNull(locks.get(key));
      lock.readers.remove(draft);
      lock.holder = draft.locks ? null : lock.holder;
      if (lock.holder == null && lock.readers.isEmpty()) {
        locks.remove(key);
      }
    }

    if (call != null) {
      host.scheduler().execute(() -> call.reply.complete(Messages.reply(Status.LOST)));
    }
    if (draft.locks) {
      lockingDrafts--;
      released.run();
    }
  }

  public void closeAll() {
    List.copyOf(drafts.values()).forEach(this::close);
  }

  @Override
  public void changing(int database, Entry entry) {
    Lock lock = locks.isEmpty() ? null : locks.get(DatabaseKey.of(database, entry));
    if (lock != null) {
      List.copyOf(lock.readers).forEach(this::close);
      if (lock.holder != null) {
        close(lock.holder);
      }
    }
  }

  @Override
  public void changingUnwatched(int database, Entry entry) {
    changing(database, entry);
  }

  @Override
  public void changingAll(int database) {
    drafts.values().stream()
        .filter(draft -> draft.keys.stream().anyMatch(key -> key.database() == database))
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
