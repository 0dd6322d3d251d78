package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.Diagnostics;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.StorageNames;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the diagnostics that members of all roles have. Thread-safe. */
final class ProcessDiagnostics {
  private static final String MACHINE_ID = machineId();

  private ProcessDiagnostics() {}

  static Diagnostics.Builder read(
      Configuration configuration, @Nullable Instant logExpiry, @Nullable Instant clientExpiry) {
    long expiryMs =
        Stream.concat(Stream.ofNullable(logExpiry), Stream.ofNullable(clientExpiry))
            .mapToLong(Instant::toEpochMilli)
            .min()
            .orElse(0);
    return disk(Path.of(configuration.text("dir"), StorageNames.LOG_DIRECTORY))
        .setDiskReserveBytes(configuration.number("log-disk-reserve"))
        .setClockUnixMs(System.currentTimeMillis())
        .setMachineId(MACHINE_ID)
        .setLogTls(configuration.flag("tls-cluster"))
        .setCertificateExpiryUnixMs(expiryMs);
  }

  private static Diagnostics.Builder disk(Path directory) {
    try {
      FileStore store = Files.getFileStore(directory);
      return Diagnostics.newBuilder()
          .setFileSystem(store.type())
          .setDiskTotalBytes(store.getTotalSpace())
          .setDiskFreeBytes(store.getUsableSpace());
    } catch (IOException unknown) {
      return Diagnostics.newBuilder();
    }
  }

  private static String machineId() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException unknown) {
      return "";
    }
  }
}
