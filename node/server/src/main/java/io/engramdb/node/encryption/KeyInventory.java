package io.engramdb.node.encryption;

import io.engramdb.node.config.StorageNames;
import io.engramdb.snapshot.objects.DurableDirectories;
import io.engramdb.snapshot.objects.sealed.KeyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the key file and finds the keys that a data member's files need. It reads the disk, so
 * {@link #refresh} runs on a thread of its own.
 */
public final class KeyInventory {
  private static final Logger LOG = LoggerFactory.getLogger(KeyInventory.class);

  /**
   * The member's files at one moment. A file is <i>stale</i> unless it is under the active key.
   *
   * @param needed may include {@link DataKeys#PLAINTEXT}
   * @param clean whether nothing is stale, and the store has been examined
   */
  record Local(
      long active, Set<Long> needed, boolean staleLog, boolean staleSnapshots, boolean clean) {}

  private final DataKeys keys;
  private final @Nullable StoreRotation store;
  private final BooleanSupplier recovering;
  private @Nullable KeyMarker stored;
  private String problem = "";
  private volatile @Nullable Local latest;

  /** {@code recovering} says whether the member still lacks entries that it has set aside. */
  public KeyInventory(DataKeys keys, @Nullable StoreRotation store, BooleanSupplier recovering) {
    this.keys = keys;
    this.store = store;
    this.recovering = recovering;
  }

  /** Null before the first {@link #refresh}. */
  @Nullable Local latest() {
    return latest;
  }

  /** Call it only after the log has started. */
  public void refresh() {
    KeyFile file = Objects.requireNonNull(keys.file());
    file.refresh();
    try {
      Local local = examine();
      if (!local.equals(latest)) {
        syncDeletions();
      }
      latest = local;
      report(problem(file, local));
    } catch (IOException e) {
      if (!Thread.currentThread().isInterrupted()) {
        report("Cannot examine the encryption of this member's files: " + e);
      }
    }
  }

  /** Otherwise a power loss could bring back a file whose key the user was told to remove. */
  private void syncDeletions() throws IOException {
    keys.log().files().syncDeletions();
    Path snapshots = keys.logDirectory().resolveSibling(StorageNames.SNAPSHOT_DIRECTORY);
    if (Files.isDirectory(snapshots)) {
      DurableDirectories.sync(snapshots);
    }
  }

  private Local examine() throws IOException {
    KeyMarker state = keys.state();
    long active = state.keyId();
    if (active != DataKeys.PLAINTEXT && !state.equals(stored)) {
      state.write(keys.logDirectory());
      stored = state;
    }
    Set<Long> needed = new HashSet<>(keys.log().onDisk());
    boolean staleLog = needed.stream().anyMatch(id -> id != active);
    boolean setAside =
        active != DataKeys.PLAINTEXT
            && !state.complete()
            && !discardSetAside(keys.log(), !staleLog && !recovering.getAsBoolean());
    Collection<Long> snapshots = KeyCheck.snapshotKeys(keys.logDirectory(), "*.rdb").values();
    needed.addAll(snapshots);
    // An unknown key of a temporary file is a random one.
    KeyCheck.snapshotKeys(keys.logDirectory(), "*.tmp").entrySet().stream()
        .filter(each -> !each.getKey().toString().contains(".manifest."))
        .map(Map.Entry::getValue)
        .filter(id -> id == DataKeys.PLAINTEXT || keys.ring().find(id) != null)
        .forEach(needed::add);
    StoreRotation.Pass pass = store == null ? null : store.latest();
    if (pass != null) {
      needed.addAll(pass.keyIds());
    }
    if (active != DataKeys.PLAINTEXT || keys.hasHistory()) {
      needed.add(active);
    }
    boolean examined = store == null || (pass != null && pass.active() == active);
    return new Local(
        active,
        needed,
        staleLog,
        snapshots.stream().anyMatch(id -> id != active),
        active != DataKeys.PLAINTEXT && needed.size() == 1 && examined && !setAside);
  }

  /** Returns whether no copies of old segments remain. */
  static boolean discardSetAside(LogKeys log, boolean allowed) throws IOException {
    if (allowed && log.files().hasSetAside()) {
      LOG.warn("Deleting the log's set-aside files, because they predate the active key");
      log.files().deleteSetAside();
    }
    return !log.files().hasSetAside();
  }

  private String problem(KeyFile file, Local local) {
    String failure = file.failure();
    if (failure != null) {
      return failure + ". The keys stay in memory, but this member could not start again";
    }
    List<String> missing = missing(local);
    return missing.isEmpty()
        ? ""
        : "%s no longer holds key %s, which this member's files need. Put it back: until INFO"
                .formatted(file.path(), String.join(", ", missing))
            + " shows encryption_state:on, the member could not start again without it";
  }

  List<String> missing(Local local) {
    return EncryptionStatus.names(
        local.needed().stream().filter(id -> id != DataKeys.PLAINTEXT && !keys.isListed(id)));
  }

  private void report(String current) {
    if (!current.isEmpty() && !current.equals(problem)) {
      LOG.error("{}", current);
    }
    problem = current;
  }
}
