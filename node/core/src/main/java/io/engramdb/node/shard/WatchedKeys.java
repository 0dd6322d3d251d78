package io.engramdb.node.shard;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.ShrinkingMap;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.command.TransactionState.WatchedKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyPredicate;
import io.engramdb.node.engine.Keyspaces;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Which clients watch which keys (WATCH). Shard thread only. */
public final class WatchedKeys {

  private final Map<WatchedKey, List<TransactionState>> watchers = new ShrinkingMap<>(HashMap::new);
  private final Set<TransactionState> all = new HashSet<>();

  /** The transactions that break unless the running batch is undone; null if it cannot be. */
  private @Nullable Set<TransactionState> tentative;

  /** WATCH one key of the client's database. */
  public void watch(ClientState client, Bytes key) {
    watch(client.transaction, new WatchedKey(client.database, key));
  }

  void watch(TransactionState transaction, WatchedKey watched) {
    if (!transaction.watch(watched)) {
      return;
    }

    watchers.computeIfAbsent(watched, unused -> new ArrayList<>(1)).add(transaction);
    all.add(transaction);
  }

  /** UNWATCH, EXEC, DISCARD, end of the connection. */
  public void unwatchAll(ClientState client) {
    TransactionState transaction = client.transaction;
    for (WatchedKey watched : transaction.watched()) {
      List<TransactionState> list = watchers.get(watched);
      if (list != null) {
        list.remove(transaction);
        if (list.isEmpty()) {
          watchers.remove(watched);
        }
      }
    }
    transaction.unwatchAll();
    transaction.broken = false;
    all.remove(transaction);
    if (tentative != null) {
      tentative.remove(transaction);
    }
  }

  void tentativeBegins() {
    tentative = new HashSet<>();
  }

  void tentativeEnds(boolean undone) {
    if (tentative != null && !undone) {
      tentative.forEach(transaction -> transaction.broken = true);
    }
    tentative = null;
  }

  private void breakByChange(TransactionState transaction) {
    if (tentative == null) {
      transaction.broken = true;
    } else {
      tentative.add(transaction);
    }
  }

  /** A key changes, and with it what its linked keys show. */
  void changed(Keyspaces keyspaces, int database, Entry entry) {
    if (watchers.isEmpty()) {
      return;
    }
    changed(database, entry.key());
    keyspaces.database(database).linkedKeys(entry).forEach(key -> changed(database, key));
  }

  private void changed(int database, byte[] key) {
    List<TransactionState> list = watchers.get(new WatchedKey(database, Bytes.wrap(key)));
    if (list != null) {
      for (TransactionState transaction : list) {
        breakByChange(transaction);
      }
    }
  }

  /**
   * Two databases are about to be exchanged: keys whose time has passed are gone before, in both,
   * where somebody watches one of that name; so only what is really there counts as a change.
   */
  void meet(Keyspaces keyspaces, int first, int second) {
    for (WatchedKey watched : List.copyOf(watchers.keySet())) {
      if (watched.database() == first || watched.database() == second) {
        keyspaces.database(first).find(watched.key().array());
        keyspaces.database(second).find(watched.key().array());
      }
    }
  }

  /** A whole database is about to change: breaks the watches of keys that are in it. */
  void changedAll(Keyspaces keyspaces, int database) {
    for (Map.Entry<WatchedKey, List<TransactionState>> entry : watchers.entrySet()) {
      WatchedKey watched = entry.getKey();
      if (watched.database() == database
          && keyspaces.database(database).holds(watched.key().array())) {
        entry.getValue().forEach(this::breakByChange);
      }
    }
  }

  /** Breaks the watches of matching keys, whether they exist or not. */
  public void breakIf(KeyPredicate matches) {
    watchers.forEach(
        (watched, transactions) -> {
          if (matches.test(watched.database(), watched.key().array())) {
            transactions.forEach(transaction -> transaction.broken = true);
          }
        });
  }

  /** Leadership or memory was lost: no watch means anything any more. */
  public void breakAll() {
    all.forEach(transaction -> transaction.broken = true);
  }
}
