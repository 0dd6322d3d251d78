package io.engramdb.node.shard;

import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyspaceObserver;
import io.engramdb.node.engine.Keyspaces;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Notes what a command looks at and changes: which record its reply must wait for, which keys its
 * own record makes dirty, which watches break. Shard thread only.
 */
final class AccessTracker implements KeyspaceObserver {

  private static final byte[] DEL = {'d', 'e', 'l'};
  private static final byte[] HDEL = {'h', 'd', 'e', 'l'};

  /**
   * Where the table of dirty keys notes changes of scripts and functions: as if they were a key.
   */
  private static final int SCRIPTS = 0x5C21975;

  private final Keyspaces keyspaces;
  private final DirtyKeys dirty;
  private final WatchedKeys watched;
  private final BlockedClients blocked;
  private final KeyChanges changes = new KeyChanges();
  private @Nullable CommitPipeline pipeline;

  private long newestTouched;
  private boolean touchedAnything;
  private @Nullable UsedKeys usedKeys;
  private boolean commandWrites;

  /** Ends the tentative changes before one that no undo log records; null outside them. */
  private @Nullable Runnable beforeStateChange;

  AccessTracker(Keyspaces keyspaces, DirtyKeys dirty, WatchedKeys watched, BlockedClients blocked) {
    this.keyspaces = keyspaces;
    this.blocked = blocked;
    this.dirty = dirty;
    this.watched = watched;
  }

  /** One for other databases, which only passes their changes on to subscribers of its own. */
  AccessTracker forScratch(Keyspaces scratch) {
    return new AccessTracker(scratch, dirty, new WatchedKeys(), blocked.emptyFor(scratch));
  }

  KeyChanges changes() {
    return changes;
  }

  /** On a primary: changes are marked with the number of the open record. */
  void lead(CommitPipeline newPipeline) {
    pipeline = newPipeline;
    dirty.clear();
  }

  /** On a replica: changes come from committed records, nothing is dirty. */
  void follow() {
    pipeline = null;
  }

  void tentativeBegins(Runnable keep) {
    beforeStateChange = keep;
    watched.tentativeBegins();
    changes.tentativeBegins();
  }

  void tentativeEnds(boolean undone) {
    beforeStateChange = null;
    watched.tentativeEnds(undone);
    changes.tentativeEnds(undone);
  }

  /**
   * The effects on these keys (null: unknown) have left the open record, which may now never be
   * sent.
   */
  void effectsDropped(@Nullable Set<DatabaseKey> keys) {
    if (pipeline != null) {
      dirty.lowerTo(pipeline.newestSequence(), keys);
    }
  }

  /** Forgets what the last command looked at. */
  void beginCommand() {
    newestTouched = 0;
    touchedAnything = false;
  }

  /** Notes in that set the keys that commands use from now on; null ends that. */
  void collectKeys(@Nullable UsedKeys keys) {
    usedKeys = keys;
  }

  /** Whether the keys that are looked up from now on count as written. */
  void commandWrites(boolean writes) {
    commandWrites = writes;
  }

  /** Whether the last command looked at any key: its reply depends on data. */
  boolean touchedAnything() {
    return touchedAnything;
  }

  /** Newest record that changed something the last command looked at. */
  long newestTouched() {
    return newestTouched;
  }

  /** The reply depends on everything written so far. */
  void touchEverything() {
    touchedAnything = true;
    newestTouched = Math.max(newestTouched, dirty.newestOfAll());
  }

  @Override
  public void touched(int database, int hash) {
    touchedAnything = true;
    if (usedKeys != null) {
      usedKeys.add(hash, commandWrites);
    }
    if (pipeline == null || dirty.newestOfAll() <= pipeline.committedSequence()) {
      return;
    }
    long newest = dirty.newest(database, hash);
    if (newest > newestTouched) {
      newestTouched = newest;
    }
  }

  /** Reads what {@link #touched} will read for these keys; the result means nothing. */
  long preload(int database, int[] hashes, int count) {
    long read = 0;
    for (int i = 0; i < count; i++) {
      read += dirty.newest(database, hashes[i]);
    }
    return read;
  }

  @Override
  public void touchedAll(int database) {
    touchEverything();
  }

  @Override
  public void changing(int database, Entry entry) {
    markDirty(database, entry.hash());
    watched.changed(keyspaces, database, entry);
    changes.changing(database, entry);
  }

  @Override
  public void changingUnwatched(int database, Entry entry) {
    markDirty(database, entry.hash());
    changes.changingUnwatched(database, entry);
  }

  /** Replies that depend on it wait from now on for the open record. */
  private void markDirty(int database, int hash) {
    if (usedKeys != null) {
      usedKeys.add(hash, true);
    }
    if (pipeline != null) {
      dirty.mark(database, hash, pipeline.openSequence());
    }
  }

  @Override
  public void added(int database, Entry entry) {
    changes.added(database, entry);
  }

  @Override
  public void removing(int database, Entry entry) {
    changes.removing(database, entry);
  }

  @Override
  public void expirySet(int database, Entry entry) {
    changes.expirySet(database, entry);
  }

  @Override
  public void expiryCleared(int database, Entry entry) {
    changes.expiryCleared(database, entry);
  }

  @Override
  public void rewritten(int database, Entry entry) {
    watched.changed(keyspaces, database, entry);
    changes.changing(database, entry);
  }

  @Override
  public void announced(int database, byte[] buffer, int offset, int length, String event) {
    changes.announced(database, buffer, offset, length, event);
  }

  @Override
  public void fieldChanged(byte[] buffer, int offset, int length) {
    changes.fieldChanged(buffer, offset, length);
  }

  @Override
  public void ready(int database, Entry entry) {
    blocked.signal(database, entry);
  }

  @Override
  public void missed(int database, byte[] buffer, int offset, int length) {
    changes.missed(database, buffer, offset, length);
  }

  @Override
  public void changingAll(int database) {
    if (usedKeys != null) {
      usedKeys.addDatabase(database);
    }
    if (pipeline != null) {
      dirty.markAll(database, pipeline.openSequence());
    }
    watched.changedAll(keyspaces, database);
    blocked.signalAll(database);
    changes.changingAll(database);
  }

  @Override
  public void evicted(int database, byte[] key) {
    logRemoval(database, DEL, key, List.of(), Provenance.EVICTION);
    changes.evicted(database, key);
  }

  @Override
  public void fieldsExpired(int database, byte[] key, List<byte[]> fields, boolean all) {
    changes.expiring(database, key, all);
    logRemoval(database, all ? DEL : HDEL, key, fields, Provenance.EXPIRY);
    changes.fieldsExpired(database, key, fields, all);
  }

  @Override
  public void discarded() {
    changes.discarded();
  }

  @Override
  public void reloaded() {
    changes.reloaded();
  }

  @Override
  public void scriptsTouched() {
    touched(0, SCRIPTS);
  }

  @Override
  public void scriptsChanging() {
    stateChanging(SCRIPTS);
  }

  @Override
  public void stateChanging(int hash) {
    if (beforeStateChange != null) {
      beforeStateChange.run();
    }
    markDirty(0, hash);
  }

  @Override
  public void expired(int database, byte[] key) {
    changes.expiring(database, key, true);
    logRemoval(database, DEL, key, List.of(), Provenance.EXPIRY);
    changes.expired(database, key);
  }

  private void logRemoval(
      int database, byte[] command, byte[] key, List<byte[]> fields, Provenance provenance) {
    if (pipeline == null) {
      return;
    }
    EffectRecorder recorder = pipeline.recorder();
    recorder.begin(database, command, 1 + fields.size());
    recorder.argument(key);
    for (int i = 0; i < fields.size(); i++) {
      recorder.argument(fields.get(i));
    }
    pipeline.label(1, provenance);
  }
}
