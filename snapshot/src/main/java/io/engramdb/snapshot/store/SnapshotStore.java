package io.engramdb.snapshot.store;

import io.engramdb.snapshot.archive.LogArchive;
import io.engramdb.snapshot.objects.Content;
import io.engramdb.snapshot.objects.EncryptionMarker;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.StoreFault;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.StoreWarnings;
import io.engramdb.snapshot.objects.StoredObject;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.objects.sealed.SealKey;
import io.engramdb.snapshot.objects.sealed.SealedObjects;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.ReadWatcher;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshots of any number of shards in a store of objects; see the package document. Any thread.
 *
 * <p>Nothing is believed of a store: a snapshot exists after its file was read back from there and
 * compared, key by key, with what its manifest says.
 */
public final class SnapshotStore implements Closeable {
  /** How the folders of a cluster's shards begin: {@code shard-2/}. */
  public static final String SHARDS = "shard-";

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotStore.class);
  private static final long NANOS_PER_MS = 1_000_000;

  static final String RDB = ".rdb";
  static final String MANIFEST = ".manifest";

  /** Says by its age when a snapshot was read back; what is in it is for people. */
  static final String VERIFIED = ".verified";

  /** Largest manifest that is read. */
  private static final int MAX_MANIFEST_BYTES = 1 << 16;

  /** Of the tail of a file that is read only for its checksum. */
  private static final int BUFFER_SIZE_BYTES = 1 << 16;

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final ObjectStore objects;

  /** The snapshots of this store, which is closed with this object. */
  public SnapshotStore(ObjectStore objects) {
    this.objects = objects;
  }

  /** Opens a store by its address; nobody is asked yet. */
  public static SnapshotStore open(StoreUrl url) throws IOException {
    return new SnapshotStore(ObjectStores.open(url));
  }

  /** What it is, for people. */
  public String description() {
    return objects.description();
  }

  /** Where the objects are. */
  public ObjectStore objects() {
    return objects;
  }

  /** The archived logs beside the snapshots. */
  public LogArchive archive() {
    return new LogArchive(objects);
  }

  /** Where a snapshot would be. The same for the same one, so that an upload can go on. */
  public static String path(SnapshotSeries series, SnapshotManifest manifest) {
    return String.format(
        "%s%s-%s-%08x",
        series.folder(new LogArchive.History(manifest.shard(), manifest.incarnation())),
        TIME.format(Instant.ofEpochMilli(manifest.createdMs())),
        manifest.name(),
        manifest.crc32c());
  }

  /**
   * Brings a snapshot into the store: the file, then everything is read back, then the manifest. If
   * it is there already nothing is changed.
   *
   * @param file as the manifest says; must not change meanwhile
   */
  public StoredSnapshot publish(SnapshotSeries series, SnapshotManifest manifest, Path file)
      throws IOException {
    return publish(series, manifest, Content.of(file));
  }

  /** The same for content from elsewhere, such as an encrypted file. */
  public StoredSnapshot publish(SnapshotSeries series, SnapshotManifest manifest, Content file)
      throws IOException {
    return publish(series, manifest, file, this::verify);
  }

  /**
   * As {@link #publish}, for a file whose keys have been compared with the manifest before. The
   * stored copy is compared by size and checksum, which needs no memory for large values.
   */
  public StoredSnapshot publishVerified(SnapshotSeries series, SnapshotManifest manifest, Path file)
      throws IOException {
    return publishVerified(series, manifest, Content.of(file));
  }

  /** The same for content from elsewhere, such as an encrypted file. */
  public StoredSnapshot publishVerified(
      SnapshotSeries series, SnapshotManifest manifest, Content file) throws IOException {
    return publish(series, manifest, file, this::verifyChecksum);
  }

  /** A random key for temporary copies of this store's snapshots; none if it is not encrypted. */
  public KeyRing stagingKeys() {
    return objects instanceof SealedObjects ? KeyRing.of(SealKey.random()) : KeyRing.EMPTY;
  }

  private interface Verification {
    void run(StoredSnapshot stored) throws IOException;
  }

  private void verifyChecksum(StoredSnapshot snapshot) throws IOException {
    CRC32C sum = new CRC32C();
    try (InputStream in = new SummedStream(openFile(snapshot), sum)) {
      long sizeBytes = in.transferTo(OutputStream.nullOutputStream());
      compare(snapshot, sizeBytes, (int) sum.getValue());
    }
  }

  private StoredSnapshot publish(
      SnapshotSeries series, SnapshotManifest manifest, Content file, Verification verification)
      throws IOException {
    StoredSnapshot stored = new StoredSnapshot(path(series, manifest), manifest);
    if (objects.find(stored.manifestName()) != null) {
      try {
        if (manifest.equals(manifest(stored.path()))) {
          return stored;
        }
      } catch (DamagedManifestException e) {
        // It is none, and would be in the way of the one that belongs there.
        objects.delete(stored.manifestName());
      }
    }
    objects.put(stored.rdb(), file, false);
    verification.run(stored);
    try {
      objects.put(stored.manifestName(), Content.of(manifest.encode()), true);
    } catch (StoreException e) {
      if (e.fault() != StoreFault.EXISTS || !manifest.equals(manifest(stored.path()))) {
        throw e;
      }
    }
    return stored;
  }

  /**
   * Snapshots in the store, the newest first. What has a damaged manifest is none; a line in the
   * log says so.
   */
  public List<StoredSnapshot> list() throws IOException {
    return list("");
  }

  /** Those whose path begins so. */
  public List<StoredSnapshot> list(String prefix) throws IOException {
    return list(prefix, this::report);
  }

  /** Logs that a listing has left a snapshot out. */
  public void report(UnreadableSnapshot snapshot) {
    if (snapshot.cold()) {
      StoreWarnings.warn("a snapshot is left out: " + snapshot.reason());
    } else {
      LOG.error("{} in {} is no snapshot: {}", snapshot.path(), description(), snapshot.reason());
    }
  }

  /** As {@link #list(String)}; reports each snapshot whose manifest is damaged or cold. */
  public List<StoredSnapshot> list(String prefix, Consumer<UnreadableSnapshot> unreadable)
      throws IOException {
    List<StoredSnapshot> found = new ArrayList<>();
    for (String name : manifests(prefix)) {
      String path = name.substring(0, name.length() - MANIFEST.length());
      try {
        found.add(new StoredSnapshot(path, manifest(path)));
      } catch (StoreException e) {
        if (e.fault() == StoreFault.COLD) {
          unreadable.accept(new UnreadableSnapshot(path, String.valueOf(e.getMessage()), true));
        } else if (e.fault() != StoreFault.NOT_FOUND) {
          throw e;
        }
      } catch (DamagedManifestException e) {
        unreadable.accept(new UnreadableSnapshot(path, String.valueOf(e.getMessage()), false));
      }
    }
    SnapshotOrder.sortNewestFirst(found);
    return found;
  }

  /**
   * Names of manifests. Left out is where none of this store's are, however much there is: the
   * archived log, and the folders in which other shards of the cluster have stores of their own.
   */
  private List<String> manifests(String prefix) throws IOException {
    List<String> names = new ArrayList<>();
    String[] goOnBehind = {""};
    while (goOnBehind[0] != null) {
      String from = goOnBehind[0];
      goOnBehind[0] = null;
      objects.each(
          prefix,
          from,
          object -> {
            String name = object.name();
            if (name.startsWith(LogArchive.FOLDER)) {
              goOnBehind[0] = LogArchive.END;
            } else if (name.startsWith(SHARDS) && name.indexOf('/') > 0) {
              goOnBehind[0] = SHARDS + "~";
            } else if (name.endsWith(MANIFEST)) {
              if (names.size() == ObjectStore.MAX_LISTED) {
                throw new StoreException(
                    StoreFault.REFUSED, description() + " has more snapshots than " + names.size());
              }
              names.add(name);
            }
            return goOnBehind[0] == null;
          });
    }
    return names;
  }

  /** Names of files that no manifest stands for. */
  public List<StoredObject> orphans() throws IOException {
    List<StoredObject> orphans = new ArrayList<>();
    // A file that somebody else has put beside them is never taken for a rest of one.
    for (SnapshotSeries each : SnapshotSeries.values()) {
      orphans.addAll(orphans(each.folder() + "/"));
    }
    return orphans;
  }

  /** Those whose names begin so. */
  public List<StoredObject> orphans(String prefix) throws IOException {
    List<StoredObject> all = objects.list(prefix);
    Set<String> known = all.stream().map(StoredObject::name).collect(Collectors.toSet());
    List<StoredObject> orphans = new ArrayList<>();
    for (StoredObject each : all) {
      String name = each.name();
      if (name.endsWith(RDB)
          && !known.contains(name.substring(0, name.length() - RDB.length()) + MANIFEST)) {
        orphans.add(each);
      }
    }
    return orphans;
  }

  private SnapshotManifest manifest(String path) throws IOException {
    byte[] bytes;
    try (InputStream in = objects.open(path + MANIFEST, 0, MAX_MANIFEST_BYTES)) {
      bytes = in.readAllBytes();
    } catch (StoreException e) {
      // What is sealed shows its damage before anybody has seen a byte of it.
      throw e.fault() == StoreFault.DAMAGED ? new DamagedManifestException(e) : e;
    }
    EncryptionMarker.requireDecrypted(bytes, objects, path + MANIFEST);
    try {
      return SnapshotManifest.decode(bytes);
    } catch (IOException e) {
      throw new DamagedManifestException(e);
    }
  }

  /** One snapshot by its path. */
  public StoredSnapshot get(String path) throws IOException {
    return new StoredSnapshot(path, manifest(path));
  }

  /** The RDB file of a snapshot. Its reader must compare it with the manifest. */
  public InputStream openFile(StoredSnapshot snapshot) throws IOException {
    PushbackInputStream in =
        new PushbackInputStream(
            objects.open(snapshot.rdb(), 0, snapshot.manifest().sizeBytes()),
            EncryptionMarker.MAGIC.length());
    try {
      byte[] start = in.readNBytes(EncryptionMarker.MAGIC.length());
      EncryptionMarker.requireDecrypted(start, objects, snapshot.rdb());
      in.unread(start);
      return in;
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  /** Reads all of a snapshot back and compares it with its manifest. */
  public SnapshotCheck verify(StoredSnapshot snapshot) throws IOException {
    long startNanos = System.nanoTime();
    RdbDigest digest = new RdbDigest();
    read(snapshot, digest);
    SnapshotDirectory.compare(snapshot.manifest(), digest);
    return new SnapshotCheck(
        digest.keys(),
        snapshot.manifest().sizeBytes(),
        (System.nanoTime() - startNanos) / NANOS_PER_MS);
  }

  /**
   * Leaves word beside a snapshot that it was read back just now and held, so that the members of
   * its shard can show it. A node's own directory is read as a store, too, and left alone.
   */
  public void noteVerified(StoredSnapshot snapshot) throws IOException {
    for (SnapshotSeries each : SnapshotSeries.values()) {
      if (snapshot.path().startsWith(each.folder() + "/")) {
        byte[] text = (Instant.now() + "\n").getBytes(StandardCharsets.US_ASCII);
        objects.put(snapshot.path() + VERIFIED, Content.of(text), false);
      }
    }
  }

  /**
   * When somebody last left word that a snapshot of a history held, Unix milliseconds; 0: never.
   */
  public long verifiedMs(LogArchive.History history) throws IOException {
    long verifiedMs = 0;
    for (SnapshotSeries series : SnapshotSeries.values()) {
      for (StoredObject each : objects.list(series.folder(history))) {
        if (each.name().endsWith(VERIFIED)) {
          verifiedMs = Math.max(verifiedMs, each.modifiedMs());
        }
      }
    }
    return verifiedMs;
  }

  /**
   * Shows a snapshot's keys. Nothing that the visitor got is worth anything unless this returns.
   */
  public void read(StoredSnapshot snapshot, RdbVisitor to) throws IOException {
    RdbLimits limits =
        RdbLimits.DEFAULT.withStringSizeBytes(Integer.MAX_VALUE - 8).withTracked(0, 0);
    CRC32C sum = new CRC32C();
    SummedStream in = new SummedStream(openFile(snapshot), sum);
    try (RdbReader reader = RdbReader.of(in, limits, ModulePolicy.FAIL)) {
      reader.acceptModules(_ -> true).read(to);
      byte[] buffer = new byte[BUFFER_SIZE_BYTES];
      while (in.read(buffer) >= 0) {
        // What stands behind the end counts for size and checksum.
      }
    }
    compare(snapshot, in.sizeBytes(), (int) sum.getValue());
  }

  /** Compares the file of a snapshot that was read with its manifest. */
  void compare(StoredSnapshot snapshot, long sizeBytes, int crc32c) throws StoreException {
    SnapshotManifest manifest = snapshot.manifest();
    if (sizeBytes != manifest.sizeBytes() || crc32c != manifest.crc32c()) {
      throw new StoreException(
          StoreFault.DAMAGED,
          String.format(
              "%s in %s has %d bytes with checksum %08x, expected %d with %08x",
              snapshot.rdb(),
              description(),
              sizeBytes,
              crc32c,
              manifest.sizeBytes(),
              manifest.crc32c()));
    }
  }

  /** Deletes a snapshot, the manifest first. */
  public void delete(StoredSnapshot snapshot) throws IOException {
    delete(snapshot.path());
  }

  /** The same by its path, for one whose manifest cannot be read. */
  public void delete(String path) throws IOException {
    objects.delete(path + MANIFEST);
    objects.delete(path + RDB);
    objects.delete(path + VERIFIED);
  }

  /**
   * Writes a snapshot's RDB file to a path, whole and compared, or not at all.
   *
   * @param file must not exist
   */
  public void download(StoredSnapshot snapshot, Path file) throws IOException {
    download(snapshot, file, ReadWatcher.NONE);
  }

  /** As {@link #download(StoredSnapshot, Path)}, with somebody who hears how far it is. */
  public void download(StoredSnapshot snapshot, Path file, ReadWatcher watcher) throws IOException {
    download(snapshot, file, watcher, null);
  }

  /** The same into a file that is encrypted, if there is a key. */
  public void download(
      StoredSnapshot snapshot, Path file, ReadWatcher watcher, @Nullable SealKey key)
      throws IOException {
    CRC32C sum = new CRC32C();
    FileCopy.write(
        new SummedStream(openFile(snapshot), sum),
        file,
        sizeBytes -> compare(snapshot, sizeBytes, (int) sum.getValue()),
        watcher,
        key);
  }

  @Override
  public void close() {
    objects.close();
  }

  private static final class DamagedManifestException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedManifestException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }
}
