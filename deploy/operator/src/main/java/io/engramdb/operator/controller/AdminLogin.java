package io.engramdb.operator.controller;

import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.operator.api.Names;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.snapshot.objects.TemporaryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The operator's login to a cluster. The clients read the authority from a temporary file. */
final class AdminLogin implements AutoCloseable {
  private final Secrets secrets;
  private @Nullable Path authority;

  AdminLogin(Secrets secrets) {
    this.secrets = secrets;
  }

  AdminCredentials read(Inventory inventory) {
    boolean tls = inventory.spec().tls().enabled();
    try {
      if (tls) {
        Path file =
            authority == null
                ? Files.createTempFile(TemporaryFiles.directory(), "engram-ca-", ".crt")
                : authority;
        authority = file;
        Files.writeString(file, secrets.text(inventory.tlsSecret(), Names.AUTHORITY_KEY));
      }
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "cannot write a temporary file", e);
    }
    return new AdminCredentials(
        Names.ADMIN_USER,
        secrets.text(inventory.names().adminSecret(), Names.PASSWORD_KEY),
        tls,
        authority,
        null,
        null);
  }

  @Override
  public void close() {
    if (authority != null) {
      ClusterDirectory.delete(authority);
    }
  }
}
