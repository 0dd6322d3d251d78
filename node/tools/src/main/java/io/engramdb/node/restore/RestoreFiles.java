package io.engramdb.node.restore;

import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.StoreFault;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.StoredObject;
import io.engramdb.snapshot.objects.sealed.SealKey;
import io.engramdb.snapshot.rdb.ReadWatcher;
import io.engramdb.snapshot.store.FileCopy;
import io.engramdb.snapshot.store.ObjectStores;
import io.engramdb.snapshot.store.RdbFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Brings RDB files of other servers to this machine, all of them or none. */
public final class RestoreFiles implements AutoCloseable {

  /** Most files have the same store. */
  private final Map<StoreUrl, ObjectStore> stores = new HashMap<>();

  private RestoreFiles() {}

  /**
   * The RDB files that the addresses name, or that are directly in the one folder named; none if
   * that is a store of snapshots.
   *
   * @param notes receives a line for each object that is skipped
   */
  static List<StoreUrl> resolve(List<StoreUrl> urls, Consumer<String> notes) throws IOException {
    StoreUrl first = urls.getFirst();
    try (RestoreFiles files = new RestoreFiles()) {
      if (urls.size() > 1 || files.isFile(first)) {
        for (StoreUrl url : urls) {
          RdbFolder.requireRdb(files.store(url), url.lastName());
        }
        return urls;
      }
    }
    try (ObjectStore store = ObjectStores.open(first)) {
      RdbFolder folder = RdbFolder.scan(store);
      List<String> skipped =
          folder.skipped().entrySet().stream()
              .map(each -> each.getKey().replaceAll("\\p{Cntrl}", "?") + ": " + each.getValue())
              .toList();
      if (folder.files().isEmpty() && !skipped.isEmpty()) {
        throw new IOException(
            "there is no snapshot in "
                + first
                + ", and no RDB file; skipped "
                + String.join(", ", skipped));
      }
      skipped.forEach(each -> notes.accept("skipped " + each));
      return folder.files().stream().map(first::child).toList();
    }
  }

  public static boolean isDirectory(StoreUrl url) {
    return url.scheme().equals(StoreUrl.FILE) && Files.isDirectory(Path.of(url.place()));
  }

  private boolean isFile(StoreUrl url) throws IOException {
    if (isDirectory(url) || url.lastName().isEmpty()) {
      return false;
    }
    if (RdbFolder.isRdbName(url.lastName())) {
      return true;
    }
    try {
      // Some tools mark a folder with an empty object.
      StoredObject object = store(url).find(url.lastName());
      return object != null && object.sizeBytes() > 0;
    } catch (StoreException e) {
      if (e.fault().isPassing()) {
        throw e;
      }
      // A policy may allow only what is below the prefix; the listing reports real refusals.
      return false;
    }
  }

  /**
   * Fetches files; that each is there and that all fit is known before the first one comes.
   *
   * @param directory where they go; their names there tell which is which
   */
  static List<Path> fetch(
      List<StoreUrl> urls, Path directory, @Nullable SealKey key, RestoreProgress output)
      throws IOException {
    try (RestoreFiles files = new RestoreFiles()) {
      List<StoredObject> objects = new ArrayList<>();
      for (StoreUrl url : urls) {
        StoredObject object = files.store(url).find(url.lastName());
        if (object == null) {
          throw new StoreException(StoreFault.NOT_FOUND, "there is no " + url);
        }
        objects.add(object);
      }
      long totalBytes = objects.stream().mapToLong(StoredObject::sizeBytes).sum();
      ClusterDisk.requireRoom(directory.resolve("all"), totalBytes);
      List<Path> fetched = new ArrayList<>();
      long doneBytes = 0;
      try (RestoreProgress.Meter progress = output.meter("fetching", "", totalBytes)) {
        for (int i = 0; i < urls.size(); i++) {
          StoreUrl url = urls.get(i);
          // An S3 key can be longer than a file name, or outside the locale's character set.
          Path to =
              directory.resolve(
                  "%d-%.150s".formatted(i + 1, url.lastName().replaceAll("[^ -~]", "_")));
          fetch(
              files.store(url),
              url,
              objects.get(i).sizeBytes(),
              to,
              key,
              progress.behind(0, doneBytes));
          doneBytes += objects.get(i).sizeBytes();
          fetched.add(to);
        }
      }
      for (int i = 0; i < urls.size(); i++) {
        output.message("restoring " + urls.get(i) + ", " + objects.get(i).sizeBytes() + " bytes");
      }
      return fetched;
    }
  }

  private ObjectStore store(StoreUrl url) throws IOException {
    ObjectStore open = stores.get(url.parent());
    if (open == null) {
      open = ObjectStores.open(url.parent());
      stores.put(url.parent(), open);
    }
    return open;
  }

  private static void fetch(
      ObjectStore store,
      StoreUrl url,
      long wantedBytes,
      Path to,
      @Nullable SealKey key,
      ReadWatcher progress)
      throws IOException {
    FileCopy.write(
        store.open(url.lastName(), 0, Long.MAX_VALUE),
        to,
        sizeBytes -> {
          if (sizeBytes != wantedBytes) {
            throw new StoreException(
                StoreFault.DAMAGED,
                "%s has %d bytes, %d came".formatted(url, wantedBytes, sizeBytes));
          }
        },
        progress,
        key);
  }

  @Override
  public void close() {
    stores.values().forEach(ObjectStore::close);
  }
}
