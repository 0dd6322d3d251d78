package io.engramdb.snapshot.objects;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Uses hard links where a disk has them. SMB shares and mounted buckets often have none. */
@NullMarked
public final class HardLinks {
  private HardLinks() {}

  /** Makes a file's content available under a second name, which outlives the first. */
  public static void linkOrCopy(Path link, Path existing) throws IOException {
    if (!tryLink(link, existing)) {
      Files.copy(existing, link);
    }
  }

  /** Returns false if the disk refuses links. Each kind of disk has its own error for that. */
  static boolean tryLink(Path link, Path existing) throws IOException {
    try {
      Files.createLink(link, existing);
      return true;
    } catch (FileAlreadyExistsException | NoSuchFileException e) {
      throw e;
    } catch (FileSystemException e) {
      if (DurableFiles.isDiskFailure(e)) {
        throw e;
      }
      return false;
    } catch (UnsupportedOperationException _) {
      return false;
    }
  }
}
