package io.engramdb.node.shard;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.engine.Entry;
import java.util.List;

/**
 * Receives a shard's key changes: on a primary as commands, expiry and eviction make them, and on a
 * replica as committed records are applied. Subscribe through {@link Shard#changes}.
 *
 * <p>A primary reports changes before they commit. A listener that may expose only committed data
 * notes the keys in {@link #changing}, copies what it needs in {@link #recordEnded}, and publishes
 * the copy in {@link #committed}. That sequence is the same on primaries and replicas.
 *
 * <p>Listeners must not throw or change data, so they read with {@code Keyspace.inspect}, which
 * expires nothing. An {@link Entry} is valid only during the call. Shard thread only.
 */
public interface KeyChangeListener {

  /** A command is about to run. */
  default void begin(CommandSpec spec, ClientState client) {}

  /** A key is about to change or be removed, has just been added, or was rewritten unchanged. */
  default void changing(int database, Entry entry) {}

  /** Replaces {@link #changing} for a change that breaks no WATCH, as of a stream's groups. */
  default void changingUnwatched(int database, Entry entry) {}

  /** A key was just added; {@link #changing} follows. */
  default void added(int database, Entry entry) {}

  /** A key is about to be removed; {@link #changing} has been called. */
  default void removing(int database, Entry entry) {}

  /** A key will expire from now on, or will no more. */
  default void expirySet(int database, Entry entry) {}

  default void expiryCleared(int database, Entry entry) {}

  /**
   * On a primary, the expiry of a key or of fields is about to be logged. An effect that the
   * listener logs precedes it.
   *
   * @param removed whether the key goes, and not just some fields
   */
  default void expiring(int database, byte[] key, boolean removed) {}

  /**
   * A key whose time had passed is removed; {@link #removing} of the same key follows. A replica
   * reports only the removal, here and for expired fields and evictions.
   */
  default void expired(int database, byte[] key) {}

  /**
   * Fields of a hash whose time had passed are removed; {@link #changing} of the key follows.
   *
   * @param fields their names; none if the hash goes with them
   * @param all whether the hash goes with them; {@link #removing} follows then, too
   */
  default void fieldsExpired(int database, byte[] key, List<byte[]> fields, boolean all) {}

  /** A key is given up for room; {@link #removing} of the same key follows. */
  default void evicted(int database, byte[] key) {}

  /** Something else happened to a key; see {@code KeyspaceObserver}. */
  default void announced(int database, byte[] buffer, int offset, int length, String event) {}

  /** The running command has changed this field of its hash. */
  default void fieldChanged(byte[] buffer, int offset, int length) {}

  /** A key that was read is not there. */
  default void missed(int database, byte[] buffer, int offset, int length) {}

  /** A database is flushed or swapped with another. Its keys are not reported one by one. */
  default void changingAll(int database) {}

  /** The command has run; one that is part of a transaction or script as well. */
  default void ran(CommandSpec spec, Args args, ClientState client) {}

  /** The changes from here to {@link #tentativeEnds} may be undone. */
  default void tentativeBegins() {}

  /**
   * The tentative changes stand, or have been undone. An undo is reported before this call, as
   * further changes, and drops all messages since {@link #tentativeBegins}.
   */
  default void tentativeEnds(boolean undone) {}

  /**
   * The changes since the previous call form one record, and memory holds exactly the state after
   * it. Never called inside a command, transaction or script.
   *
   * @param number identifies the record for {@link #committed}; it increases across epochs too
   */
  default void recordEnded(long number) {}

  /** A record has committed, after all earlier ones. None of its replies has been sent yet. */
  default void committed(long number) {}

  /**
   * The shard has dropped all keys, because memory held changes that will never commit: a batch was
   * aborted, or a record was lost. Drop everything derived from them until {@link #reloaded}.
   */
  default void discarded() {}

  /**
   * A snapshot or a rebuild has replaced all keys, without reporting them one by one. Everything in
   * memory is committed.
   */
  default void reloaded() {}
}
