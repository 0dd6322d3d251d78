package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups where no disk has hard links, and the store's cannot sync a directory either. */
@Tag("long")
@NullMarked
class NetworkDiskScenario {
  private static final String LIBRARY =
      """
      #include <errno.h>
      #include <stdio.h>
      #include <string.h>
      #include <sys/stat.h>
      #include <sys/syscall.h>
      #include <unistd.h>

      static int fail(int code) { errno = code; return -1; }

      int link(const char *from, const char *to) { return fail(EPERM); }

      int fsync(int fd) {
        char name[64], path[4096] = "";
        struct stat kind;
        sprintf(name, "/proc/self/fd/%d", fd);
        int on_share = readlink(name, path, sizeof path - 1) > 0 && strstr(path, "/network-disk");
        if (on_share && fstat(fd, &kind) == 0 && S_ISDIR(kind.st_mode)) return fail(EINVAL);
        return syscall(SYS_fsync, fd);
      }
      """;

  @Test
  void snapshotsAndTheArchiveAreStoredAndRestored(@TempDir Path temp) throws IOException {
    String source = Files.writeString(temp.resolve("disk.c"), LIBRARY).toString();
    String library = temp.resolve("disk.so").toString();
    Command.run(Duration.ofMinutes(1), "cc", "-shared", "-fPIC", "-o", library, source).orFail();
    String store = "file:" + temp.resolve("network-disk");
    ClusterOptions options =
        ClusterOptions.plain().withReplicas(0).withEnvironment(Map.of("LD_PRELOAD", library));
    try (Cluster cluster = Cluster.start(options.withStore(store));
        RespClient client = cluster.connectPrimary()) {
      client.call("SET", "key", "in the snapshot").orFail();
      List<String> command =
          List.of(
              Settings.launcher().toString(),
              "snapshot",
              "create",
              "--dir",
              cluster.directory().toString(),
              store);
      String warnings =
          Command.run(Cluster.CLI_LIMIT, null, options.environment(), command).orFail().err();
      assertTrue(warnings.contains("has no hard links"), warnings);
      assertEquals(35, client.call("APPEND", "key", ", and in the archive").number());
      client.call("ENGRAM", "ARCHIVE").orFail();
      cluster.cli("down", "--snapshot").orFail();
    }
    try (Cluster restored = Cluster.start(options.with("--restore", store, "--to-time", "newest"));
        RespClient client = restored.connectPrimary()) {
      assertEquals("in the snapshot, and in the archive", client.call("GET", "key").text());
    }
  }
}
