package io.engramdb.node.net;

import io.engramdb.node.command.Args;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Connections beyond {@code maxclients} in a managed cluster, which may only log in as the manager
 * or a slot import. A new one displaces the oldest, so silent clients cannot occupy the reserve.
 * Event loop only.
 */
@NullMarked
public final class ManagerReserve {

  private static final int CAPACITY = 64;
  private static final int LOGIN_SECONDS = 5;

  /** Recognizes the logins that may use the reserve. */
  public interface Logins {
    /** Whether there are any. */
    boolean exist();

    boolean isLogin(Args request);
  }

  /** The connections that have yet to log in, oldest first, with their age in seconds. */
  private final SequencedMap<ConnectionHandler, Integer> pending = new LinkedHashMap<>();

  private volatile @Nullable Logins logins;

  ManagerReserve() {}

  void admit(Logins reserved) {
    logins = reserved;
  }

  boolean isOpen() {
    Logins reserved = logins;
    return reserved != null && reserved.exist();
  }

  boolean isLogin(Args request) {
    Logins reserved = logins;
    return reserved != null && reserved.isLogin(request);
  }

  int size() {
    return pending.size();
  }

  void add(ConnectionHandler connection) {
    if (pending.size() >= CAPACITY) {
      pending.pollFirstEntry().getKey().close();
    }
    pending.put(connection, 0);
  }

  void remove(ConnectionHandler connection) {
    pending.remove(connection);
  }

  /** Call once a second. */
  void closeOverdue() {
    for (ConnectionHandler connection : List.copyOf(pending.keySet())) {
      if (pending.merge(connection, 1, Integer::sum) > LOGIN_SECONDS) {
        pending.remove(connection);
        connection.close();
      }
    }
  }
}
