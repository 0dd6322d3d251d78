package io.engramdb.it.scenario;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;

/** Gives each server of a local cluster a wall clock of its own, through libfaketime. */
final class FakeClocks {
  private static final String SCRIPT =
      """
      if grep -qzxE 'node|log-voter' /proc/$$/cmdline; then
        export FAKETIME_TIMESTAMP_FILE=${BASH_ENV%/*}/$$.clock FAKETIME_CACHE_DURATION=1
        export FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0
        cp "${BASH_ENV%/*}/start.clock" "$FAKETIME_TIMESTAMP_FILE"
        export LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketimeMT.so.1)
      fi
      """;

  private final Path directory;

  FakeClocks(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
    Files.writeString(directory.resolve("script"), SCRIPT);
    setAtStart(0);
  }

  Map<String, String> environment() {
    return Map.of("BASH_ENV", directory.resolve("script").toString());
  }

  /** Sets the offset of the servers that start from now on. */
  void setAtStart(long seconds) throws IOException {
    write(directory.resolve("start.clock"), seconds);
  }

  void set(long pid, long seconds) throws IOException {
    write(directory.resolve(pid + ".clock"), seconds);
  }

  void setAll(long seconds) throws IOException {
    try (DirectoryStream<Path> clocks = Files.newDirectoryStream(directory, "*.clock")) {
      for (Path clock : clocks) {
        write(clock, seconds);
      }
    }
  }

  private void write(Path clock, long seconds) throws IOException {
    Path next =
        Files.writeString(directory.resolve("next"), (seconds < 0 ? "" : "+") + seconds + "\n");
    Files.move(next, clock, StandardCopyOption.ATOMIC_MOVE);
  }
}
