package io.engramdb.node.orchestration.setup;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.config.StorageNames;
import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.sealed.FileCipher;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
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

  /** Fails with the cause if a member's directory needs a key that the ring lacks. */
  public static void requireOpens(Path member, KeyRing ring) throws IOException {
    Path snapshots = member.resolve(StorageNames.SNAPSHOT_DIRECTORY);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(snapshots, "*.rdb")) {
      for (Path file : files) {
        FileCipher.open(file, ring).close();
      }
    } catch (NoSuchFileException removed) {
      // Nothing is left that needs a key.
    }
  }

  /** Gives the data key to a store that lies on a member's disks and has no key of its own. */
  public static String encrypting(String store, Path keyFile) {
    StoreUrl url = StoreUrl.parse(store);
    if (!url.scheme().equals(StoreUrl.FILE) || url.option(StoreUrl.KEY_FILE) != null) {
      return store;
    }
    SettingRules.require(
        !keyFile.toString().contains("&"),
        "the URL of the snapshot store cannot name " + keyFile + ", because it contains '&'");
    return url + "?" + StoreUrl.KEY_FILE + "=" + keyFile;
  }
}
