package io.engramdb.control.snapshot;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.store.PrivateFiles;
import io.engramdb.snapshot.objects.DurableDirectories;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** RDB files from the console. They are kept for a day. */
public final class Uploads {
  private static final String ARN_PREFIX = "arn:engram:upload:::";
  private static final Pattern ARN = Pattern.compile(ARN_PREFIX + "([0-9a-f-]{36}\\.rdb)");
  private static final Duration RETENTION = Duration.ofDays(1);
  private static final int CHUNK_BYTES = 1 << 20;

  /** Clusters keep their logs on the same disk. */
  private static final long DISK_RESERVE_BYTES = 1L << 30;

  private final Path directory;

  public Uploads(Path directory) throws IOException {
    this.directory = directory;
    PrivateFiles.createDirectory(directory);
  }

  /** Stores a file and returns its ARN for {@code SnapshotArns}. */
  public String save(InputStream rdb) throws IOException {
    Path file = directory.resolve(UUID.randomUUID() + ".rdb");
    try (FileOutputStream out = new FileOutputStream(file.toFile())) {
      byte[] chunk = new byte[CHUNK_BYTES];
      for (int length; (length = rdb.readNBytes(chunk, 0, chunk.length)) > 0; ) {
        if (directory.toFile().getUsableSpace() < DISK_RESERVE_BYTES) {
          throw new ApiException(
              413,
              "RequestEntityTooLargeException",
              "The upload would leave less than 1 GiB of disk space.");
        }
        out.write(chunk, 0, length);
      }
      out.getFD().sync();
      DurableDirectories.sync(directory);
    } catch (IOException | RuntimeException e) {
      Files.deleteIfExists(file);
      throw e;
    }
    return ARN_PREFIX + file.getFileName();
  }

  public void deleteExpired(Instant now) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        if (Files.getLastModifiedTime(file).toInstant().plus(RETENTION).isBefore(now)) {
          Files.delete(file);
        }
      }
    }
  }

  Optional<Path> find(String arn) {
    Matcher upload = ARN.matcher(arn);
    return upload.matches()
        ? Optional.of(directory.resolve(upload.group(1))).filter(Files::exists)
        : Optional.empty();
  }
}
