package io.engramdb.it.changes;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Endpoint;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** An empty standalone server on loopback, whose databases receive the copies. */
public final class CopyServer implements AutoCloseable {
  private final Endpoint endpoint = Endpoint.plain(FreePorts.consecutive(1));
  private final Process process;

  private CopyServer(Path directory, String... program) throws IOException {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(List.of("--bind", "127.0.0.1", "--port", "" + endpoint.port()));
    command.addAll(List.of("--dir", Files.createDirectories(directory).toString()));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolveSibling(directory.getFileName() + ".log").toFile());
    builder.environment().put("ENGRAM_HEAP", "256m");
    process = builder.start();
  }

  public static CopyServer redis(Path directory) throws IOException {
    String program = System.getenv().getOrDefault("ENGRAM_ORACLE", "redis-server");
    return new CopyServer(directory, program, "--save", "");
  }

  public static CopyServer engram(Path directory) throws IOException {
    return new CopyServer(
        directory, Settings.launcher().toString(), "node", "--cluster-enabled", "no");
  }

  public RespClient connect(int database) throws IOException {
    Await.until(
        "the server of the copies takes writes",
        Cluster.UP_LIMIT,
        () -> {
          try (RespClient probe = RespClient.connect(endpoint)) {
            return !probe.call("DEL", "probe").isError();
          }
        });
    RespClient client = RespClient.connect(endpoint);
    client.call("SELECT", "" + database).orFail();
    return client;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
