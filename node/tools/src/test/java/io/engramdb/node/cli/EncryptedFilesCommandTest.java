package io.engramdb.node.cli;

import static io.engramdb.node.server.EncryptedFiles.KEY_A;
import static io.engramdb.node.server.EncryptedFiles.KEY_B;
import static io.engramdb.node.server.EncryptedFiles.contents;
import static io.engramdb.node.server.EncryptedFiles.idOf;
import static io.engramdb.node.server.EncryptedFiles.writeKeys;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.server.EncryptedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that read a stopped member's encrypted files. */
class EncryptedFilesCommandTest {
  @TempDir Path root;
  private String data = "";
  private String key = "";
  private Path snapshot = Path.of("");

  @BeforeEach
  void unpack() throws IOException {
    data = root.resolve("data").toString();
    EncryptedFiles.unpackFixture(Path.of(data));
    key = "--data-key-file=" + writeKeys(root.resolve("keys"), KEY_B, KEY_A);
    snapshot = find(".rdb");
  }

  private Path find(String part) throws IOException {
    return contents(Path.of(data)).keySet().stream()
        .filter(file -> file.getFileName().toString().contains(part))
        .findFirst()
        .orElseThrow();
  }

  private static void expect(int code, String text, String... words) {
    CommandRun run = CommandRun.of(words);
    assertEquals(code, run.code(), run.toString());
    assertTrue((run.out() + run.err()).contains(text), run.toString());
  }

  @Test
  void readWithTheKeyAndNameItOtherwise() throws IOException {
    String wrong = "--data-key-file=" + writeKeys(root.resolve("wrong"), KEY_B);
    String missing = "is encrypted with key " + idOf(KEY_A);
    Map<Path, String> before = contents(Path.of(data));
    expect(1, missing, "log", "check", data);
    expect(1, missing, "log", "repair", "--yes", data, wrong);
    expect(1, missing, "rdb", "check", snapshot.toString());
    expect(1, missing, "rdb", "dump", snapshot.toString(), wrong);
    expect(1, "is encrypted", "snapshot", "verify", "file:" + snapshot.getParent());
    expect(0, "OK: the log is intact", "log", "check", data, key);
    expect(0, " DATA ", "log", "dump", data);
    expect(0, "1 keys", "rdb", "check", snapshot.toString(), key);
    expect(0, "1 keys", "snapshot", "verify", "file:" + snapshot.getParent(), key);
    Map<Path, String> after = contents(Path.of(data));
    after.keySet().retainAll(before.keySet());
    assertEquals(before, after);
  }

  @Test
  void damageIsStillDamage() throws IOException {
    flip(snapshot, 100);
    expect(1, "is damaged or was changed", "rdb", "check", snapshot.toString(), key);
    flip(find("log_8-10"), 20);
    expect(1, "SET in-log", "log", "check", data, key);
  }

  private static void flip(Path file, int at) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[at] ^= 1;
    Files.write(file, bytes);
  }
}
