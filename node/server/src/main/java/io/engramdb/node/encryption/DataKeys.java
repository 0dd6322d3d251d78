package io.engramdb.node.encryption;

import io.engramdb.node.base.Invariant;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.sealed.KeyFile;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.objects.sealed.MissingKeyException;
import io.engramdb.snapshot.objects.sealed.SealKey;
import io.engramdb.snapshot.objects.sealed.SealedObjects;
import io.engramdb.snapshot.objects.sealed.StoreEncryption;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.txlog.api.MemberRefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's {@code data-key-file}, and which of its keys the shard uses. It outlives a restart of
 * the shard within the process, so that a key which has left the file is not forgotten.
 * Thread-safe.
 */
public final class DataKeys {
  /** Stands for unencrypted data among key ids. */
  public static final long PLAINTEXT = StoreEncryption.PLAINTEXT;

  public static final String DIRECTIVE = "data-key-file";

  private static final Logger LOG = LoggerFactory.getLogger(DataKeys.class);

  private final @Nullable KeyFile file;
  private final Path logDirectory;
  private final RecordCipher cipher = new RecordCipher();
  private volatile LogKeys log;
  private volatile KeyMarker state = KeyMarker.NONE;
  private volatile EncryptionStatus status;

  /** Whether the shard has data, so that other members may be running without a key. */
  private volatile boolean hasHistory;

  /** Reads the key file; an empty name means none. */
  public DataKeys(String keyFile, Path logDirectory) throws IOException {
    file = keyFile.isEmpty() ? null : new KeyFile(Path.of(keyFile), DIRECTIVE);
    this.logDirectory = logDirectory;
    log = new LogKeys(logDirectory);
    status =
        file == null ? EncryptionStatus.OFF : EncryptionStatus.of(EncryptionStatus.State.PENDING);
  }

  /** Refuses a start for which a key is missing. Call it before anything touches the directory. */
  public synchronized void check() throws IOException {
    KeyCheck found = new KeyCheck(logDirectory, ring(), false);
    log = found.log;
    Map<Long, Long> records = log.noted();
    if (active() == PLAINTEXT) {
      state = found.marker;
    }
    if (active() == PLAINTEXT) {
      records.entrySet().stream()
          .filter(each -> each.getKey() != PLAINTEXT)
          .max(Map.Entry.comparingByValue())
          .ifPresent(newest -> state = new KeyMarker(newest.getKey(), false));
    }
    // Only an encrypted seed can precede the first record of a shard that is created with a key.
    hasHistory |=
        !records.isEmpty()
            || found.snapshots.entrySet().stream()
                .anyMatch(
                    each -> each.getValue() == PLAINTEXT || !each.getKey().endsWith("seed.rdb"));
  }

  public boolean isEnabled() {
    return file != null;
  }

  /** All keys that this process has read. The first encrypts new local files. */
  public KeyRing ring() {
    return file == null ? KeyRing.EMPTY : file.known();
  }

  public EncryptionStatus status() {
    return status;
  }

  /** Returns the plaintext of a DATA record that was read from the log's files. */
  public byte[] decrypt(long term, long index, byte[] record) throws IOException {
    long id = RecordCipher.keyId(record);
    return id == PLAINTEXT ? record : cipher.decrypt(ringWith(id), term, index, record);
  }

  /** Opens a store. A directory without a key of its own is encrypted with the data keys. */
  public SnapshotStore openStore(StoreUrl url) throws IOException {
    return encrypts(url)
        ? new SnapshotStore(
            new SealedObjects(new DirectoryObjects(Path.of(url.place())), this::storeRing, true))
        : SnapshotStore.open(url);
  }

  /** Whether this store is encrypted with the data keys, and follows their rotation. */
  public boolean encrypts(StoreUrl url) {
    String own = url.option(StoreUrl.KEY_FILE);
    return file != null
        && url.scheme().equals(StoreUrl.FILE)
        && (own == null || absolute(Path.of(own)).equals(absolute(file.path())));
  }

  private static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }

  /** Members share a store, so it follows the key that they have agreed on. */
  KeyRing storeRing() {
    SealKey agreed = ring().find(active());
    return agreed == null ? ring() : KeyRing.of(agreed).and(ring());
  }

  /** The ring, after another look at the file if this key is not in it. */
  KeyRing ringWith(long id) {
    return file == null || ring().find(id) != null ? ring() : file.refresh();
  }

  @Nullable KeyFile file() {
    return file;
  }

  Path logDirectory() {
    return logDirectory;
  }

  LogKeys log() {
    return log;
  }

  KeyMarker state() {
    return state;
  }

  /** The key of new records, or {@link #PLAINTEXT}. */
  long active() {
    return state.keyId();
  }

  /** The first key of the file, or {@link #PLAINTEXT}. */
  long first() {
    SealKey first = ring().first();
    return first == null ? PLAINTEXT : first.id();
  }

  boolean isListed(long id) {
    return file != null && file.listed().find(id) != null;
  }

  boolean hasHistory() {
    return hasHistory;
  }

  /** Returns the form in which a primary logs a DATA record; null if that is the plaintext. */
  byte @Nullable [] encrypt(long term, byte[] bytes, int offset, int length) {
    if (active() == PLAINTEXT && !hasHistory) {
      use(first());
    }
    SealKey key = ring().find(active());
    Invariant.check(key != null || active() == PLAINTEXT, "the active key is not in memory");
    return key == null ? null : cipher.encrypt(key, term, bytes, offset, length);
  }

  /** This member's log has a DATA record under a key that it knows, or in plaintext. */
  void logged(long id, long index) {
    log.note(id, index);
    if (id == PLAINTEXT) {
      hasHistory = true;
    } else if (active() == PLAINTEXT) {
      use(id);
    }
  }

  /** Makes a key of the ring the active one. */
  synchronized void use(long id) {
    if (id != active()) {
      LOG.info("New records are encrypted with key {}", SealKey.name(id));
      state = new KeyMarker(id, active() == PLAINTEXT && !hasHistory);
    }
  }

  synchronized void setComplete(long id, boolean complete) {
    if (id == active()) {
      state = new KeyMarker(id, complete);
    }
  }

  void publish(EncryptionStatus current) {
    status = current;
  }

  /** Prepares the end of a member that lacks its shard's key; returns the cause to report. */
  IOException refuse(long id, MissingKeyException cause) {
    try {
      // The next start then refuses before it opens the log.
      new KeyMarker(id, false).write(logDirectory);
    } catch (IOException e) {
      LOG.warn("Cannot record the shard's key in {}: {}", logDirectory, e.toString());
    }
    return new MemberRefusedException(cause.getMessage() + "; add the key and start again");
  }
}
