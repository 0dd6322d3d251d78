package io.engramdb.it.harness;

import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A SeaweedFS process that serves S3 on loopback, with one access key. */
@NullMarked
public final class SeaweedServer implements AutoCloseable {
  private final int port = FreePorts.consecutive(4);
  private final Process process;

  public SeaweedServer(Path directory, String key, String secret) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(
        directory.resolve("s3.json"),
        """
        {"identities": [{"name": "test", "actions": ["Admin"],
          "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
        """
            .formatted(key, secret));
    ProcessBuilder weed =
        new ProcessBuilder(
            "weed",
            "server",
            "-dir=.",
            "-ip=127.0.0.1",
            "-ip.bind=127.0.0.1",
            "-master.telemetry=false",
            "-s3",
            "-s3.port.iceberg=0",
            "-s3.config=s3.json",
            "-master.volumeSizeLimitMB=64",
            "-volume.max=40");
    int next = port;
    for (String service : List.of("s3", "master", "volume", "filer")) {
      weed.command().add("-" + service + ".port=" + next++);
    }
    process =
        weed.directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(Settings.target().resolve("weed.log").toFile())
            .start();
  }

  public int port() {
    return port;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
