package io.engramdb.control.auth;

import io.engramdb.control.api.Role;
import io.engramdb.control.model.AccessKey;
import io.engramdb.control.model.Resources;
import io.engramdb.control.store.PrivateFiles;
import io.engramdb.node.base.TextLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Keeps the first administrator key, and its successors, in AWS's shared-credentials format. */
public final class CredentialsFile {
  private final Path file;
  private final Resources resources;
  private String writtenKeyId = "";

  private CredentialsFile(Path file, Resources resources) {
    this.file = file;
    this.resources = resources;
  }

  /** Creates a key on the first start, and when both the file and its key are gone. */
  public static CredentialsFile open(Path file, Resources resources, AccessKeys keys)
      throws IOException {
    CredentialsFile credentials = new CredentialsFile(file, resources);
    if (credentials.key().isEmpty()
        && (Files.notExists(file) || resources.accessKeys().all().isEmpty())) {
      resources
          .store()
          .atomically(() -> keys.create(Role.ADMINISTRATOR, "Credentials file", true, null));
    }
    credentials.update();
    return credentials;
  }

  /** Follows a rotation. Call it after the commit, so that the file never has an unknown key. */
  public synchronized void update() throws IOException {
    AccessKey key = key().orElse(null);
    if (key == null || key.name().equals(writtenKeyId)) {
      return;
    }
    if (Files.notExists(file)
        || TextLines.read(file).stream().noneMatch(line -> line.contains(key.name()))) {
      PrivateFiles.write(
          file,
          "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n"
              .formatted(key.name(), key.secret()));
    }
    writtenKeyId = key.name();
  }

  private Optional<AccessKey> key() {
    return resources.accessKeys().all().stream().filter(AccessKey::inFile).findFirst();
  }
}
