package io.engramdb.distribution;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.BusyLoops;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("install")
class BusyPackagingIT {
  /** Without {@code --quick}, so that the training run is included. */
  @Test
  void aTarballIsWrittenBesideBusyLoops(@TempDir Path output) {
    List<String> command =
        List.of(
            Settings.launcher().toString(), "package", "--format=tarball", "--output=" + output);
    Command.Result result;
    try (BusyLoops _ = BusyLoops.start()) {
      result = Command.run(BusyLoops.LIMIT, null, Map.of("ENGRAM_BUILD", "no"), command).orFail();
    }
    String files = Artifacts.run("tar", "-tf", result.out().strip());
    assertTrue(files.contains("/bin/engram\n"), files);
  }
}
