package io.engramdb.node.orchestration.hosts;

import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.snapshot.objects.DurableDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** A root-owned copy of a directory, prepared beside the one that it will replace. */
record StagedDirectory(Path target) {

  /** Keeps modification times, without which the JVM ignores its start-up cache. */
  static StagedDirectory copy(Path source, Path target, String group, String mode)
      throws IOException {
    StagedDirectory staged = new StagedDirectory(target);
    ClusterDirectory.delete(staged.path());
    SystemCommand.run("cp", "-RL", "--preserve=timestamps", source.toAbsolutePath(), staged.path());
    SystemCommand.run("chown", "-R", "root:" + group, staged.path());
    SystemCommand.run("chmod", "-R", mode, staged.path());
    SystemCommand.run("sync", "-f", staged.path());
    return staged;
  }

  /** Replaces the target. If that is interrupted, the target is complete or absent. */
  void publish() throws IOException {
    Path replaced = Path.of(target + ".replaced");
    ClusterDirectory.delete(replaced);
    if (Files.exists(target)) {
      Files.move(target, replaced);
    }
    Files.move(path(), target);
    DurableDirectories.sync(Objects.requireNonNull(target.getParent()));
    ClusterDirectory.delete(replaced);
  }

  private Path path() {
    return Path.of(target + ".staged");
  }
}
