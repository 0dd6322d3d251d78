package io.engramdb.snapshot.objects;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the current jars of a folder. In a clone, the folder also holds the versions that earlier
 * builds copied there, so the build lists its own. A package has neither leftovers nor a list.
 */
final class JarFolder {
  private static final String LIST = "class-path.txt";

  private JarFolder() {}

  static List<Path> jars(Path folder) throws IOException {
    Path list = folder.resolve(LIST);
    if (Files.exists(list)) {
      return Stream.of(Files.readString(list).split(":"))
          .filter(name -> name.endsWith(".jar"))
          .map(name -> folder.resolve(name).normalize())
          .toList();
    }
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".jar")).toList();
    }
  }
}
