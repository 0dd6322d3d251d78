package io.engramdb.node.command;

/**
 * Whom a client has logged in as; shared by all connections of that user, so that a change of its
 * rights holds for all of them at once. Implemented by {@code security}. Shard thread only.
 */
public interface Account {

  String name();

  /** May run every command on every key and channel: nothing else has to be looked at. */
  boolean unlimited();

  /** Whether the user may run this request even if it read every key of every database. */
  boolean readsEveryKey(Args args);

  /** The same for the keys of one database (SORT's BY and GET). */
  default boolean readsEveryKeyOf(int database, Args args) {
    return readsEveryKey(args);
  }

  /** Whether {@code async-users} lists this user. */
  default boolean isAsyncByDefault() {
    return false;
  }

  /** Whether this is an application's user in a managed cluster. */
  default boolean isRestricted() {
    return false;
  }

  /** Whether this is the manager's own login or a slot import, in a managed cluster. */
  default boolean isProtected() {
    return false;
  }
}
