package io.engramdb.testing.rdb;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Further RDB files, in the directory that {@code -Dengram.rdb.corpus} names. */
public final class OutsideCorpus {
  private static final String PROPERTY = "engram.rdb.corpus";

  private OutsideCorpus() {}

  /** Valid files. Each has a NAME.expected.jsonl.gz and a NAME.meta.json beside it. */
  public static List<Path> valid() throws IOException {
    return files("");
  }

  /** Damaged files. */
  public static List<Path> corrupt() throws IOException {
    return files("corrupt");
  }

  /** Files of unknown versions or with the data of modules. */
  public static List<Path> refused() throws IOException {
    return files("refused");
  }

  /** Empty without the property. */
  private static List<Path> files(String subdirectory) throws IOException {
    String corpus = System.getProperty(PROPERTY);
    if (corpus == null) {
      return List.of();
    }
    Path directory = Path.of(System.getProperty("engram.root", "")).resolve(corpus);
    directory = directory.resolve(subdirectory);
    assertTrue(Files.isDirectory(directory), "-D" + PROPERTY + ": no directory " + directory);
    try (Stream<Path> all = Files.list(directory)) {
      List<Path> files = all.filter(file -> file.toString().endsWith(".rdb")).sorted().toList();
      assertFalse(files.isEmpty(), "-D" + PROPERTY + ": no RDB file in " + directory);
      return files;
    }
  }
}
