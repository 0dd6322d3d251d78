package io.engramdb.it.soak;

import io.engramdb.it.harness.DataKeyFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Rotates the nodes' data key again and again, so that faults hit rotations. It drops the old key
 * once all nodes report that they are done, so a wrong report fails a later restart.
 */
@NullMarked
final class KeyRotation {
  static final String FILE = "data.key";

  private final DataKeyFile file;
  private String finishedKey = "";
  private int rotations;

  KeyRotation(Path directory) throws IOException {
    file = DataKeyFile.create(directory.resolve(FILE).toAbsolutePath());
  }

  String directive() {
    return "data-key-file " + Host.SETTINGS + "/" + FILE + "\n";
  }

  /** Starts the next rotation if the last one has finished. All nodes must be up. */
  void advance(Testbed testbed) throws IOException {
    Optional<String> key = newlyFinishedKey(testbed);
    if (key.isPresent()) {
      rotations += finishedKey.isEmpty() ? 0 : 1;
      finishedKey = key.get();
      file.dropOldKeys();
      file.addKey();
      for (Host host : testbed.members()) {
        host.installKeys();
      }
      // A node can sync only a file that it has seen.
      for (Host host : testbed.members()) {
        testbed.until(
            host + " uses the new key",
            () -> !host.field("encryption", "encryption_active_key").equals(finishedKey));
      }
    }
  }

  void finish(Testbed testbed) {
    testbed.await("the last key rotation finishes", () -> newlyFinishedKey(testbed));
    System.out.printf(Locale.ROOT, "%d key rotations finished between the faults%n", rotations);
  }

  private Optional<String> newlyFinishedKey(Testbed testbed) throws IOException {
    Set<String> keys = new HashSet<>();
    for (Host host : testbed.members()) {
      // In this order, so that "on" cannot be about the previous key.
      keys.add(host.field("encryption", "encryption_active_key"));
      if (!host.field("encryption", "encryption_state").equals("on")) {
        return Optional.empty();
      }
    }
    return keys.stream()
        .filter(key -> keys.size() == 1 && !key.equals(finishedKey) && !key.equals("none"))
        .findAny();
  }
}
