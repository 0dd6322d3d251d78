package io.engramdb.snapshot.objects;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Directory operations that survive a power cut. Syncing a file does not make its path durable. */
public final class DurableDirectories {
  private static final Pattern UNSUPPORTED = Pattern.compile("Invalid argument|not supported");

  private DurableDirectories() {}

  /** Creates a directory and its missing parents, and syncs the entry of each new one. */
  public static void create(Path directory) throws IOException {
    List<Path> changed = new ArrayList<>();
    Path path = directory.toAbsolutePath();
    for (Path parent = path.getParent();
        parent != null && Files.notExists(path);
        parent = path.getParent()) {
      changed.add(parent);
      path = parent;
    }
    Files.createDirectories(directory);
    for (Path parent : changed) {
      // A directory that grants only write permission cannot be opened.
      if (Files.isReadable(parent)) {
        sync(parent);
      }
    }
  }

  /** Makes the creations, renames and deletions in a directory durable. */
  public static void sync(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      try {
        channel.force(true);
      } catch (IOException e) {
        // Some network disks cannot sync a directory, because their server has done that.
        if (!UNSUPPORTED.matcher(String.valueOf(e.getMessage())).find()) {
          throw e;
        }
      }
    }
  }
}
