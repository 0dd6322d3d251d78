package io.engramdb.it.soak;

import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.DataKeyFile;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The first region's store, on a disk that does not fail. Key rotations leave its own key alone.
 */
final class Backups {
  private static final Duration RESTORE_LIMIT = Duration.ofMinutes(10);
  private static final String KEY_FILE = "store.key";
  private static final int PORT = 7000;

  private final Path directory;

  Backups(Path directory) throws IOException {
    this.directory = directory;
    DataKeyFile.create(directory.resolve(KEY_FILE));
  }

  static String directives(Path directory, int shard) {
    return "snapshot-store \""
        + url(directory, "store/shard-" + (shard + 1))
        + "\"\narchive-interval-ms 3000\n";
  }

  private static String url(Path directory, String folder) {
    return "file:" + directory.resolve(folder) + "?key-file=" + directory.resolve(KEY_FILE);
  }

  /** Restores the matching keys into a new cluster, and returns its replies to the commands. */
  List<Reply> restore(String pattern, long timeMs, List<String> commands) throws IOException {
    String engram = Settings.launcher().toString();
    String target = "--dir=" + Files.createTempDirectory(directory, "restored-");
    Command.run(
            RESTORE_LIMIT,
            engram,
            "restore",
            url(directory, "store"),
            target,
            "--to-time=" + timeMs,
            "--key-pattern=" + pattern,
            "--single-node",
            "--heap=128m",
            "--port=" + PORT)
        .orFail();
    try (RespClient client =
        RespClient.connect(new Endpoint("127.0.0.1", PORT, null, null, null))) {
      List<Reply> replies = new ArrayList<>();
      for (String command : commands) {
        replies.add(client.call(command.split(" ", -1)));
      }
      client.send("SHUTDOWN", "NOSAVE");
      client.flush();
      return replies;
    }
  }
}
