package io.engramdb.node.orchestration.hosts;

import static io.engramdb.node.orchestration.setup.SettingRules.require;

import io.engramdb.node.config.BundleFiles;
import io.engramdb.node.orchestration.setup.DataKeyRules;
import io.engramdb.snapshot.objects.AtomicFiles;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data key that bundles carry. Their directory keeps a copy for later runs, as it keeps the
 * password.
 *
 * @param given the key file of this run
 */
record BundleKey(Path root, @Nullable Path given) {

  private Path kept() {
    return new BundleFiles(root).dataKey();
  }

  boolean exists() {
    return given != null || Files.exists(kept());
  }

  /** Refuses a key that would lock the hosts out of their data. */
  void check(BundleSettings settings, List<BundleFiles> previous) {
    require(
        !exists() || !settings.directives().containsKey(DataKeyRules.DIRECTIVE),
        "--set data-key-file excludes a key in the bundles");
    require(
        exists() || previous.stream().noneMatch(bundle -> Files.exists(bundle.dataKey())),
        kept() + " is missing; give --data-key-file");
    if (!exists()) {
      return;
    }
    KeyRing next = DataKeyRules.read(given == null ? kept() : given);
    if (given != null && Files.exists(kept())) {
      require(
          !Collections.disjoint(next.ids(), DataKeyRules.read(kept()).ids()),
          "%s holds none of the keys in %s; to rotate, put the new key before the old ones"
              .formatted(given, kept()));
    }
  }

  void keep() throws IOException {
    if (given != null) {
      copy(given, kept());
    }
  }

  void addTo(BundleFiles bundle) throws IOException {
    if (exists()) {
      copy(kept(), bundle.dataKey());
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    AtomicFiles.replace(to, Files.readAllBytes(from), AtomicFiles.Access.PRIVATE);
  }
}
