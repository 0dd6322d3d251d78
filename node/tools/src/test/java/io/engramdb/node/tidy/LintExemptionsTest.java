package io.engramdb.node.tidy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Keeps new files off the list of lint exemptions. The baseline holds a fingerprint of each path
 * that predates the linters, so the test needs no git history.
 */
class LintExemptionsTest {
  private static final String BASELINE = "node/tools/src/test/resources/lint-baseline.txt";
  private static final String BASELINE_FINGERPRINT = "f2483235";

  @Test
  void onlyFilesThatPredateTheLintersAreExempt() throws Exception {
    Path root = SourceTree.root();
    List<String> baseline = List.of(Files.readString(root.resolve(BASELINE)).split("\\s+", 0));
    assertEquals(
        BASELINE_FINGERPRINT, fingerprint(String.join("", baseline)), BASELINE + " is frozen");

    Set<String> unused = new HashSet<>(baseline);
    for (String line : Files.readAllLines(root.resolve(".mvn/lint/exempt.txt"))) {
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      String original = line.split(" -> ", 2)[0];
      assertTrue(unused.remove(fingerprint(original)), "exemptions cannot be added: " + line);
      assertTrue(
          line.equals(original) || !Files.exists(root.resolve(original)),
          "the file was not renamed: " + line);
    }
  }

  private static String fingerprint(String text) throws NoSuchAlgorithmException {
    byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
    return HexFormat.of().formatHex(digest, 0, 4);
  }
}
