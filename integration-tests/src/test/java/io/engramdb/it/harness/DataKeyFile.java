package io.engramdb.it.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A file for {@code data-key-file}, which changes as in a rotation. */
@NullMarked
public record DataKeyFile(Path path) {

  public static DataKeyFile create(Path path) throws IOException {
    DataKeyFile file = new DataKeyFile(path);
    file.write(List.of(newKey()));
    return file;
  }

  public List<String> keys() throws IOException {
    return Files.readAllLines(path);
  }

  /** Puts a new key before the others. */
  public void addKey() throws IOException {
    List<String> keys = new ArrayList<>(keys());
    keys.addFirst(newKey());
    write(keys);
  }

  public void dropOldKeys() throws IOException {
    write(keys().subList(0, 1));
  }

  private void write(List<String> keys) throws IOException {
    Files.move(Files.write(Path.of(path + ".next"), keys), path, StandardCopyOption.ATOMIC_MOVE);
  }

  private static String newKey() {
    byte[] key = new byte[32];
    new SecureRandom().nextBytes(key);
    return HexFormat.of().formatHex(key);
  }
}
