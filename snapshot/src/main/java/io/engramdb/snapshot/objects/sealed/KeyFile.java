package io.engramdb.snapshot.objects.sealed;

import io.engramdb.snapshot.objects.DurableFiles;
import io.engramdb.snapshot.objects.StoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A key file that may change while the process runs. A key that leaves the file stays in memory,
 * and so do all keys while the file is unreadable. Thread-safe.
 */
public final class KeyFile {
  private final Path file;
  private final String option;

  /** False for a pipe, which can be read only once. */
  private final boolean rereadable;

  private volatile KeyRing listed;
  private volatile KeyRing known;
  private volatile @Nullable String failure;
  private String syncedVersion = "";

  /** Reads the file, as {@link KeyRing#read} does. */
  public KeyFile(Path file, String option) throws StoreException {
    this.file = file;
    this.option = option;
    listed = KeyRing.read(file, option);
    known = listed;
    rereadable = Files.isRegularFile(file);
  }

  /** Reads the file again and returns {@link #known}. */
  public synchronized KeyRing refresh() {
    if (rereadable) {
      try {
        String version = DurableFiles.version(file);
        KeyRing read = KeyRing.readWithoutSync(file, option);
        if (!version.equals(syncedVersion) || !read.ids().equals(listed.ids())) {
          KeyRing.sync(file, option);
          syncedVersion = version;
        }
        known = read.and(known);
        listed = read;
        failure = null;
      } catch (StoreException e) {
        failure = e.getMessage();
      }
    }
    return known;
  }

  /** The keys that the file held when it was last valid. */
  public KeyRing listed() {
    return listed;
  }

  /** The listed keys, followed by those that the file held earlier. */
  public KeyRing known() {
    return known;
  }

  /** Why the last {@link #refresh} failed; null if it did not. */
  public @Nullable String failure() {
    return failure;
  }

  public Path path() {
    return file;
  }
}
