package io.engramdb.it.scenario;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Searches a cluster's files for known values, including the unlinked files that its processes have
 * open. Results accumulate over all passes.
 */
@NullMarked
final class PlaintextSearch {
  /** What a file is for. */
  enum Form {
    LOG,
    SNAPSHOT,
    FLASH,
    EXPORT,
    SPOOL,
    INDEX,
    STORE,
    MESSAGES,
    OTHER
  }

  private final Path root;
  private final Map<String, String> needles;
  private final Set<Form> searched = new ConcurrentSkipListSet<>();
  private final Set<String> hits = new ConcurrentSkipListSet<>();

  /** Takes the values by name, as ISO 8859-1. */
  PlaintextSearch(Path root, Map<String, String> needles) {
    this.root = root;
    this.needles = needles;
  }

  /** The forms of which a file with content was searched. */
  Set<Form> searched() {
    return searched;
  }

  /** Each is the form and the name of the value. */
  Set<String> hits() {
    return hits;
  }

  PlaintextSearch searchDirectory() {
    descendants(root).forEach(file -> search(file, root.relativize(file).toString()));
    return this;
  }

  void searchUnlinked(List<ProcessHandle> processes, Predicate<Form> wanted) {
    for (ProcessHandle process : processes) {
      for (Path descriptor : children(Path.of("/proc/" + process.pid() + "/fd"))) {
        try {
          String target = Files.readSymbolicLink(descriptor).toString();
          if (target.startsWith(root.toString())
              && target.endsWith(" (deleted)")
              && wanted.test(formOf(target))) {
            search(descriptor, target.substring(root.toString().length()));
          }
        } catch (IOException closed) {
          // The process has closed it meanwhile.
        }
      }
    }
  }

  private void search(Path file, String name) {
    String content;
    try {
      // A descriptor may have been reused for a pipe.
      content = Files.isRegularFile(file) ? new String(Files.readAllBytes(file), ISO_8859_1) : "";
    } catch (IOException removed) {
      return;
    }
    Form form = formOf(name);
    if (!content.isEmpty()) {
      searched.add(form);
    }
    needles.forEach(
        (value, needle) -> {
          if (content.contains(needle)) {
            hits.add(form + " " + value);
          }
        });
  }

  private static Form formOf(String name) {
    return switch (name) {
      case String _ when name.contains("store/") -> Form.STORE;
      case String _ when name.contains("/log/") -> Form.LOG;
      case String _ when name.endsWith(".sst") -> Form.FLASH;
      case String _ when name.contains("/slot-import") -> Form.SPOOL;
      case String _ when name.contains("/snapshots/") ->
          name.endsWith(".tmp (deleted)") ? Form.EXPORT : Form.SNAPSHOT;
      case String _ when name.contains("/indexes/") -> Form.INDEX;
      case String _ when name.endsWith("engram.log") -> Form.MESSAGES;
      default -> Form.OTHER;
    };
  }

  /** Unlike {@link Files#walk}, this tolerates files that disappear. */
  private static List<Path> descendants(Path directory) {
    List<Path> files = new ArrayList<>();
    for (Path child : children(directory)) {
      files.addAll(Files.isDirectory(child) ? descendants(child) : List.of(child));
    }
    return files;
  }

  private static List<Path> children(Path directory) {
    try (Stream<Path> children = Files.list(directory)) {
      return children.toList();
    } catch (IOException | UncheckedIOException removed) {
      return List.of();
    }
  }
}
