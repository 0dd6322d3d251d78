package io.engramdb.node.cli;

import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.ObjectStores;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Checks {@code --snapshot-store} when it is given, so that no backup is the first to fail. */
@NullMarked
final class StoreTrial {
  private static final String ATTEMPT_TIMEOUT_MS = "3000";

  private StoreTrial() {}

  /** Refuses an address that can never work. */
  static void requireFit(CommandSpec command, @Nullable String address) {
    try {
      if (address != null) {
        StoreUrl.parse(address).requireFitForBackups();
      }
    } catch (IllegalArgumentException unfit) {
      throw new ParameterException(
          command.commandLine(), "--snapshot-store: " + unfit.getMessage(), unfit);
    }
  }

  /** Tries the store. A failure does not stop the cluster, because it can be mended later. */
  static Optional<String> warning(ClusterSettings settings) {
    String address = settings.directives().get(ClusterSettings.SNAPSHOT_STORE);
    if (address == null) {
      return Optional.empty();
    }
    StoreUrl url = StoreUrl.parse(address);
    Map<String, String> options = new HashMap<>(url.options());
    options.put("attempt-timeout-ms", ATTEMPT_TIMEOUT_MS);
    try (ObjectStore store =
        ObjectStores.open(new StoreUrl(url.scheme(), url.place(), url.prefix(), options))) {
      store.probe();
      return Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      return Optional.of("warning: --snapshot-store takes no backups now: " + e.getMessage());
    }
  }
}
