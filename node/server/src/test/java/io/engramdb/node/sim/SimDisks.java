package io.engramdb.node.sim;

import io.engramdb.node.checkpoint.DiskSpace;
import io.engramdb.txlog.api.LogStatus;
import io.engramdb.txlog.api.TxLog;
import java.io.File;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The disks of a world's nodes. Each holds a node's simulated log and its real snapshots. */
@NullMarked
final class SimDisks {
  private final NavigableMap<Long, Integer> recordBytes = new TreeMap<>();
  private final Map<String, Disk> disks = new HashMap<>();

  /** A disk without a limit until a test sets one. */
  final class Disk implements DiskSpace {
    long capacityBytes = Long.MAX_VALUE;
    long reserveBytes;

    /** The least that was free at any measurement. */
    long leastFreeBytes = Long.MAX_VALUE;

    private @Nullable File snapshots;
    private @Nullable TxLog log;

    long usedBytes() {
      long bytes = log == null ? 0 : logBytes(log.status());
      File[] files = snapshots == null ? null : snapshots.listFiles();
      for (File file : files == null ? new File[0] : files) {
        bytes += file.length();
      }
      return bytes;
    }

    @Override
    public long freeBytes() {
      long free = capacityBytes == Long.MAX_VALUE ? capacityBytes : capacityBytes - usedBytes();
      leastFreeBytes = Math.min(leastFreeBytes, free);
      return free;
    }

    @Override
    public long measureFreeBytes() {
      return freeBytes();
    }

    @Override
    public long reserveBytes() {
      return reserveBytes;
    }

    @Override
    public boolean holdsSnapshots() {
      return true;
    }
  }

  Disk of(SimNode node) {
    return disks.computeIfAbsent(node.name(), _ -> new Disk());
  }

  Disk attach(SimNode node, Path snapshots) {
    Disk disk = of(node);
    disk.snapshots = snapshots.toFile();
    return disk;
  }

  /** The bytes of the records that a log holds. */
  long logBytes(LogStatus status) {
    return recordBytes.tailMap(status.firstIndex()).entrySet().stream()
        .filter(record -> record.getKey() <= status.flushedIndex())
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /** Wraps a node's log so that its size is that of its records, and counts against its disk. */
  TxLog weigh(SimNode node, TxLog log) {
    of(node).log = log;
    return (TxLog)
        Proxy.newProxyInstance(
            TxLog.class.getClassLoader(),
            new Class<?>[] {TxLog.class},
            (_, method, arguments) -> {
              Object result = method.invoke(log, arguments);
              if (method.getName().equals("propose")) {
                recordBytes.put(((TxLog.PositionHolder) arguments[6]).index, (int) arguments[5]);
              }
              return result instanceof LogStatus status ? weighed(status) : result;
            });
  }

  private LogStatus weighed(LogStatus status) {
    return new LogStatus(
        status.term(),
        status.leader(),
        status.leading(),
        status.firstIndex(),
        status.commitIndex(),
        status.appliedIndex(),
        status.flushedIndex(),
        logBytes(status),
        status.peers());
  }
}
