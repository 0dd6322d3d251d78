package io.engramdb.node.orchestration.setup;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import java.nio.file.Files;
import java.nio.file.Path;

/** What {@code engram up} and {@code engram bundle} do with a data key. */
public final class DataKeyRules {
  public static final String DIRECTIVE = "data-key-file";

  private DataKeyRules() {}

  /** Reads a key file, or fails with the cause. */
  public static KeyRing read(Path file) {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new AdminException(
          Reason.INVALID_ARGUMENT, DIRECTIVE + ": " + file + " is not a regular file");
    }
    try {
      return KeyRing.read(file, DIRECTIVE);
    } catch (StoreException e) {
      throw new AdminException(Reason.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
    }
  }
}
