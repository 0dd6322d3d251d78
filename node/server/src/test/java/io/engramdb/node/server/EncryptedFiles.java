package io.engramdb.node.server;

import io.engramdb.snapshot.objects.AtomicFiles;
import io.engramdb.snapshot.objects.sealed.SealKey;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Key files, and the search for data that a key should have hidden or replaced. */
@NullMarked
public final class EncryptedFiles {
  /** The key of the fixture {@code stored/encrypted.zip}. */
  public static final String KEY_A = "0a".repeat(32);

  public static final String KEY_B = "0b".repeat(32);

  private EncryptedFiles() {}

  public static Path writeKeys(Path file, String... keys) throws IOException {
    AtomicFiles.replaceWithoutSync(
        file, String.join("\n", keys).getBytes(StandardCharsets.US_ASCII));
    return file;
  }

  public static String idOf(String key) {
    return SealKey.name(new SealKey(HexFormat.of().parseHex(key)).id());
  }

  /** The bytes by which a record or file names a key. */
  static String storedId(String key) {
    return new String(HexFormat.of().parseHex(idOf(key)), StandardCharsets.ISO_8859_1);
  }

  /** Each file below a directory with its bytes. */
  public static Map<Path, String> contents(Path directory) throws IOException {
    Map<Path, String> contents = new HashMap<>();
    for (File child : Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0])) {
      if (child.isDirectory()) {
        contents.putAll(contents(child.toPath()));
        continue;
      }
      try {
        contents.put(child.toPath(), Files.readString(child.toPath(), StandardCharsets.ISO_8859_1));
      } catch (NoSuchFileException _) {
        // A running node has renamed or deleted it.
      }
    }
    return contents;
  }

  public static List<Path> containing(Path directory, String text) throws IOException {
    return contents(directory).entrySet().stream()
        .filter(each -> each.getValue().contains(text))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Unpacks a node's directory with a snapshot and a log under {@link #KEY_A}. */
  public static void unpackFixture(Path directory) throws IOException {
    FeatureVersionTest.unpackFixture("encrypted.zip", directory, true);
  }
}
