package io.engramdb.snapshot.objects;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes files durable that another program has written, such as an editor or a shell. */
@NullMarked
public final class DurableFiles {
  private static final Logger LOG = LoggerFactory.getLogger(DurableFiles.class);

  /** Java does not expose errno. Any other failure means that the mount does not support a sync. */
  private static final Pattern DISK_FAILURE =
      Pattern.compile("Input/output error|No space left|quota exceeded");

  private DurableFiles() {}

  /**
   * Syncs a file or directory, and every directory on the way to it. It ignores pipes, missing
   * files, and whatever this process may not open.
   *
   * @throws IOException if the disk has failed to store something
   */
  public static void syncPath(Path path) throws IOException {
    if (!Files.isRegularFile(path) && !Files.isDirectory(path)) {
      return;
    }
    Set<Path> paths = new LinkedHashSet<>();
    for (Path start : List.of(path.toFile().getCanonicalFile().toPath(), path.toAbsolutePath())) {
      for (Path each = start; each != null; each = each.getParent()) {
        paths.add(each);
      }
    }
    for (Path each : paths) {
      sync(each);
    }
  }

  /** The same for one regular file or directory, without its parents. */
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    } catch (IOException e) {
      if (isDiskFailure(e)) {
        throw new IOException("cannot sync " + path + ": " + e.getMessage(), e);
      }
      LOG.debug("Cannot sync {}", path, e);
    }
  }

  static boolean isDiskFailure(IOException e) {
    return DISK_FAILURE.matcher(String.valueOf(e.getMessage())).find();
  }

  /** Returns a text that changes when the file is written or replaced. Links are followed. */
  public static String version(Path file) {
    try {
      BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
      return found.fileKey() + " " + found.size() + " " + found.lastModifiedTime();
    } catch (IOException unreadable) {
      return "";
    }
  }
}
