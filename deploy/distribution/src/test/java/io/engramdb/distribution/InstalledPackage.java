package io.engramdb.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A Debian package that dpkg has installed on overlays, in a mount namespace of its own. */
final class InstalledPackage implements AutoCloseable {
  private static final String INSTALL =
      """
      mount -t tmpfs none "$0"
      mount -t tmpfs none /run
      for name in etc opt usr var; do
        mkdir "$0/$name" "$0/$name.work"
        mount -t overlay none -o "lowerdir=/$name,upperdir=$0/$name,workdir=$0/$name.work" "/$name"
      done
      dpkg --no-triggers -i "$1" >&2
      echo installed
      exec cat
      """;

  /** Keeps the namespace until its input closes. */
  private final Process holder;

  InstalledPackage(Path file, Path overlays) throws IOException {
    Files.createDirectory(overlays);
    Path log = overlays.resolveSibling("dpkg.log");
    holder =
        new ProcessBuilder(
                "unshare", "--mount", "sh", "-ec", INSTALL, overlays.toString(), file.toString())
            .redirectError(log.toFile())
            .start();
    assertEquals("installed", holder.inputReader(UTF_8).readLine(), Files.readString(log));
  }

  /** Returns the start of a shell command that runs its remaining words in the namespace. */
  String enter() {
    return "nsenter --mount --target " + holder.pid();
  }

  @Override
  public void close() {
    holder.destroyForcibly().onExit().join();
  }
}
