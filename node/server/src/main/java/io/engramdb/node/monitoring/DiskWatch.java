package io.engramdb.node.monitoring;

import io.engramdb.node.base.Futures;
import io.engramdb.node.checkpoint.DiskSpace;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the free space of the log's disk on its own thread, more often when it is scarce. */
public final class DiskWatch implements DiskSpace, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
  private static final long INTERVAL_MS = 500;
  private static final long SCARCE_INTERVAL_MS = 50;

  /** More than the log and a snapshot write in one long interval. */
  private static final long SCARCE_BYTES = 1L << 30;

  private final Path directory;
  private final Path snapshots;
  private final LongSupplier reserveBytes;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("disk-watch").daemon().factory());
  private volatile @Nullable FileStore store;
  private volatile boolean holdsSnapshots = true;
  private volatile long freeBytes = Long.MAX_VALUE;

  public DiskWatch(Path directory, Path snapshots, LongSupplier reserveBytes) {
    this.directory = directory;
    this.snapshots = snapshots;
    this.reserveBytes = reserveBytes;
  }

  public void start() {
    var _ = thread.submit(this::look);
  }

  private void look() {
    Futures.guarded(() -> freeBytes = measureFreeBytes()).run();
    long pauseMs = freeBytes - reserveBytes() < SCARCE_BYTES ? SCARCE_INTERVAL_MS : INTERVAL_MS;
    // After close() this throws, and the executor discards the exception.
    var _ = thread.schedule(this::look, pauseMs, TimeUnit.MILLISECONDS);
  }

  @Override
  public long measureFreeBytes() {
    try {
      FileStore known = store;
      if (known == null) {
        // Finding it parses the mount table.
        known = Files.getFileStore(directory);
        holdsSnapshots = device(directory).equals(device(snapshots));
        store = known;
      }
      return known.getUsableSpace();
    } catch (IOException e) {
      // The log notices a broken disk by itself, and ends the process.
      LOG.debug("free space of {}", directory, e);
      return freeBytes;
    }
  }

  /** Two mounts of one file system are different file stores, but share their device. */
  private static Object device(Path path) throws IOException {
    return Files.getAttribute(path, "unix:dev");
  }

  @Override
  public long freeBytes() {
    return freeBytes;
  }

  @Override
  public long reserveBytes() {
    return reserveBytes.getAsLong();
  }

  @Override
  public boolean holdsSnapshots() {
    return holdsSnapshots;
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
