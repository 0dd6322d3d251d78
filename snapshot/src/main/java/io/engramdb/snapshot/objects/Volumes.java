package io.engramdb.snapshot.objects;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Lets a directory be the root of a volume, where the file system keeps entries of its own. */
@NullMarked
public final class Volumes {
  private static final Set<String> SYSTEM_NAMES =
      Set.of("lost+found", ".snapshot", ".snapshots", ".zfs", "aquota.user", "aquota.group");

  private Volumes() {}

  public static boolean isSystemEntry(Path path) {
    return SYSTEM_NAMES.contains(String.valueOf(path.getFileName()));
  }

  /**
   * Lists a tree, parents first, without system entries and without the content of directories that
   * cannot be read. Only a link at the root is followed.
   */
  public static List<Path> walk(Path root) throws IOException {
    return walk(root, _ -> true);
  }

  /** The same, but keeps only the wanted paths in memory. */
  public static List<Path> walk(Path root, Predicate<Path> wanted) throws IOException {
    List<Path> found = new ArrayList<>();
    if (Files.exists(root)) {
      add(root, Files.isDirectory(root), wanted, found);
    }
    return found;
  }

  private static void add(Path path, boolean isDirectory, Predicate<Path> wanted, List<Path> found)
      throws IOException {
    if (wanted.test(path)) {
      found.add(path);
    }
    if (isDirectory) {
      try (DirectoryStream<Path> children =
          Files.newDirectoryStream(path, each -> !isSystemEntry(each))) {
        for (Path child : children) {
          add(child, Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS), wanted, found);
        }
      } catch (NoSuchFileException | AccessDeniedException _) {
        // It was removed meanwhile, or belongs to another user.
      } catch (DirectoryIteratorException e) {
        throw new IOException("cannot list " + path, e);
      }
    }
  }
}
