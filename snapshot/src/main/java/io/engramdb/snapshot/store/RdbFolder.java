package io.engramdb.snapshot.store;

import io.engramdb.snapshot.archive.LogArchive;
import io.engramdb.snapshot.objects.EncryptionMarker;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.StoreFault;
import io.engramdb.snapshot.rdb.GzipInput;
import io.engramdb.snapshot.rdb.RdbException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The RDB files that another server exported into a folder, recognised by their content.
 *
 * @param files names of the RDB files, plain or gzipped
 * @param skipped every other name in the folder, with the reason
 */
@NullMarked
public record RdbFolder(List<String> files, Map<String, String> skipped) {
  /** Enough for a gzip header and the start of its first block. */
  private static final int PROBE_BYTES = 1 << 12;

  private static final int HEADER_BYTES = 9;
  private static final Pattern HEADER = Pattern.compile("REDIS[0-9]{4}|VALKEY[0-9]{3}|VKCS");
  private static final Pattern RDB_NAME =
      Pattern.compile("(?is).*\\.rdb(\\.(gz|gzip|zst|zip|bz2|xz|lz4|7z|tar|tgz|gpg|enc))*");

  /** Whether the name promises an RDB file, in whatever wrapping. */
  public static boolean isRdbName(String name) {
    return RDB_NAME.matcher(name).matches();
  }

  /**
   * Classifies everything at the top level. The result is empty for a store of Engram's snapshots.
   *
   * @throws IOException also if an object is named like an RDB file and is none: skipping it would
   *     lose a shard's keys
   */
  public static RdbFolder scan(ObjectStore store) throws IOException {
    store.check();
    List<String> files = new ArrayList<>();
    Map<String, String> skipped = new TreeMap<>();
    for (String name : isSnapshotStore(store) ? List.<String>of() : store.children()) {
      if (name.endsWith("/")) {
        skipped.put(name, "a folder");
      } else if (name.toLowerCase(Locale.ROOT).endsWith(".aof")) {
        skipped.put(name, "an append-only file");
      } else if (isRdb(store, name)) {
        files.add(name);
      } else if (isRdbName(name) && !name.startsWith("._")) {
        // macOS keeps the metadata of NAME in ._NAME.
        throw notRdb(store, name);
      } else {
        skipped.put(name, "not an RDB file");
      }
    }
    return new RdbFolder(files, skipped);
  }

  /** Fails unless the object exists and starts like an RDB file. */
  public static void requireRdb(ObjectStore store, String name) throws IOException {
    if (!isRdb(store, name)) {
      throw notRdb(store, name);
    }
  }

  private static StoreException notRdb(ObjectStore store, String name) {
    return new StoreException(
        StoreFault.DAMAGED,
        "%s in %s is not an RDB file, plain or gzipped: unpack, replace or remove it"
            .formatted(name, store.description()));
  }

  private static boolean isSnapshotStore(ObjectStore store) throws IOException {
    boolean[] found = {false};
    int[] seen = {0};
    store.each(
        "",
        "",
        object -> {
          if (++seen[0] > ObjectStore.MAX_LISTED) {
            throw new StoreException(
                StoreFault.REFUSED,
                store.description() + " holds too much; name the RDB files that are meant");
          }
          String name = object.name().replaceFirst("^" + SnapshotStore.SHARDS + "[0-9]+/", "");
          found[0] =
              (name.endsWith(".manifest") && !name.endsWith(".aof.manifest"))
                  || LogArchive.historyOf(name) != null;
          return !found[0];
        });
    return found[0];
  }

  private static boolean isRdb(ObjectStore store, String name) throws IOException {
    // Opening a socket would fail, and opening a pipe would block.
    if (!isRdbName(name) && store.find(name) == null) {
      return false;
    }
    byte[] start;
    try (InputStream in = store.open(name, 0, PROBE_BYTES)) {
      start = in.readAllBytes();
    } catch (StoreException e) {
      // An unencrypted note beside encrypted files.
      if (e.fault() == StoreFault.DAMAGED && !isRdbName(name)) {
        return false;
      }
      throw e;
    }
    EncryptionMarker.requireDecrypted(start, store, name);
    if (GzipInput.isGzip(start)) {
      try (InputStream in = new GzipInput(new ByteArrayInputStream(start))) {
        start = in.readNBytes(HEADER_BYTES);
      } catch (RdbException _) {
        // Loading the whole file either succeeds or names the damage.
        return true;
      }
    }
    return HEADER.matcher(new String(start, StandardCharsets.ISO_8859_1)).lookingAt();
  }
}
