package io.engramdb.node.shard;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.engine.Entry;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The subscribers to a shard's key changes, called in the order in which they subscribed. Without
 * any, an event costs a loop over an empty array. Shard thread only.
 */
@NullMarked
public final class KeyChanges {

  /** Replaced as a whole, so that a listener may subscribe or unsubscribe during an event. */
  private KeyChangeListener[] listeners = {};

  private long lastRecord;

  KeyChanges() {}

  /** Adds a listener from the next event on, unless it is subscribed already. */
  public void subscribe(KeyChangeListener listener) {
    Set<KeyChangeListener> all = new LinkedHashSet<>(Arrays.asList(listeners));
    all.add(listener);
    listeners = all.toArray(KeyChangeListener[]::new);
  }

  /** Removes a listener from the next event on, if it is subscribed. */
  public void unsubscribe(KeyChangeListener listener) {
    listeners =
        Arrays.stream(listeners)
            .filter(other -> !other.equals(listener))
            .toArray(KeyChangeListener[]::new);
  }

  void begin(CommandSpec spec, ClientState client) {
    for (KeyChangeListener listener : listeners) {
      listener.begin(spec, client);
    }
  }

  void changing(int database, Entry entry) {
    for (KeyChangeListener listener : listeners) {
      listener.changing(database, entry);
    }
  }

  void changingUnwatched(int database, Entry entry) {
    for (KeyChangeListener listener : listeners) {
      listener.changingUnwatched(database, entry);
    }
  }

  void added(int database, Entry entry) {
    for (KeyChangeListener listener : listeners) {
      listener.added(database, entry);
    }
  }

  void removing(int database, Entry entry) {
    for (KeyChangeListener listener : listeners) {
      listener.removing(database, entry);
    }
  }

  void expirySet(int database, Entry entry) {
    for (KeyChangeListener listener : listeners) {
      listener.expirySet(database, entry);
    }
  }

  void expiryCleared(int database, Entry entry) {
    for (KeyChangeListener listener : listeners) {
      listener.expiryCleared(database, entry);
    }
  }

  void expiring(int database, byte[] key, boolean removed) {
    for (KeyChangeListener listener : listeners) {
      listener.expiring(database, key, removed);
    }
  }

  void expired(int database, byte[] key) {
    for (KeyChangeListener listener : listeners) {
      listener.expired(database, key);
    }
  }

  void fieldsExpired(int database, byte[] key, List<byte[]> fields, boolean all) {
    for (KeyChangeListener listener : listeners) {
      listener.fieldsExpired(database, key, fields, all);
    }
  }

  void evicted(int database, byte[] key) {
    for (KeyChangeListener listener : listeners) {
      listener.evicted(database, key);
    }
  }

  void announced(int database, byte[] buffer, int offset, int length, String event) {
    for (KeyChangeListener listener : listeners) {
      listener.announced(database, buffer, offset, length, event);
    }
  }

  void fieldChanged(byte[] buffer, int offset, int length) {
    for (KeyChangeListener listener : listeners) {
      listener.fieldChanged(buffer, offset, length);
    }
  }

  void missed(int database, byte[] buffer, int offset, int length) {
    for (KeyChangeListener listener : listeners) {
      listener.missed(database, buffer, offset, length);
    }
  }

  void changingAll(int database) {
    for (KeyChangeListener listener : listeners) {
      listener.changingAll(database);
    }
  }

  void ran(CommandSpec spec, Args args, ClientState client) {
    for (KeyChangeListener listener : listeners) {
      listener.ran(spec, args, client);
    }
  }

  /** Returns the record's number for {@link #committed}. */
  long recordEnded() {
    long number = ++lastRecord;
    for (KeyChangeListener listener : listeners) {
      listener.recordEnded(number);
    }
    return number;
  }

  void committed(long number) {
    for (KeyChangeListener listener : listeners) {
      listener.committed(number);
    }
  }

  void tentativeBegins() {
    for (KeyChangeListener listener : listeners) {
      listener.tentativeBegins();
    }
  }

  void tentativeEnds(boolean undone) {
    for (KeyChangeListener listener : listeners) {
      listener.tentativeEnds(undone);
    }
  }

  void discarded() {
    for (KeyChangeListener listener : listeners) {
      listener.discarded();
    }
  }

  void reloaded() {
    for (KeyChangeListener listener : listeners) {
      listener.reloaded();
    }
  }
}
