package io.engramdb.node.region.history;

import io.engramdb.node.base.SpoolFile;
import io.engramdb.node.checkpoint.DiskSpace;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * A merge sort in bounded memory, through encrypted temporary files. Add all items, then read them
 * once. An input that fits in memory needs no file. One thread.
 */
final class ExternalSort implements Closeable {
  /** Items are ordered by {@code key}, as unsigned bytes. */
  static final class Item {
    final byte[] key;
    final byte[] value;

    Item(byte[] key, byte[] value) {
      this.key = key;
      this.value = value;
    }

    long sizeBytes() {
      return ITEM_OVERHEAD_BYTES + key.length + value.length;
    }
  }

  private static final long ITEM_OVERHEAD_BYTES = 64;

  /** This many runs of one level are merged into one of the next. Each has 128 KiB of buffers. */
  private static final int FAN_IN = 16;

  private final Path directory;
  private final DiskSpace disk;
  private final long memoryBytes;
  private final List<Item> buffer = new ArrayList<>();

  /** In order of falling level. */
  private final List<Run> runs = new ArrayList<>();

  private long bufferedBytes;
  private @Nullable PriorityQueue<Run> merging;

  ExternalSort(Path directory, DiskSpace disk, long memoryBytes) {
    this.directory = directory;
    this.disk = disk;
    this.memoryBytes = memoryBytes;
  }

  void add(Item item) throws IOException {
    buffer.add(item);
    bufferedBytes += item.sizeBytes();
    if (bufferedBytes >= memoryBytes) {
      writeBuffer();
    }
  }

  /** Returns the next item in order, or null after the last. */
  @Nullable Item next() throws IOException {
    if (merging == null) {
      if (!runs.isEmpty()) {
        writeBuffer();
      }
      buffer.sort((a, b) -> Arrays.compareUnsigned(b.key, a.key));
      merging = startMerge(runs);
    }
    return buffer.isEmpty() ? poll(merging) : buffer.removeLast();
  }

  private void writeBuffer() throws IOException {
    buffer.sort((a, b) -> Arrays.compareUnsigned(a.key, b.key));
    Run run = newRun(0, bufferedBytes);
    for (Item item : buffer) {
      run.write(item);
    }
    buffer.clear();
    bufferedBytes = 0;
    while (runs.size() >= FAN_IN && runs.get(runs.size() - FAN_IN).level == runs.getLast().level) {
      mergeLastRuns();
    }
  }

  private void mergeLastRuns() throws IOException {
    List<Run> parts = List.copyOf(runs.subList(runs.size() - FAN_IN, runs.size()));
    long bytes = parts.stream().mapToLong(part -> part.sizeBytes).sum();
    Run merged = newRun(parts.getFirst().level + 1, bytes);
    PriorityQueue<Run> queue = startMerge(parts);
    for (Item item = poll(queue); item != null; item = poll(queue)) {
      merged.write(item);
    }
    for (Run part : parts) {
      part.file.close();
    }
    runs.removeAll(parts);
  }

  /** The log is on the same disk, and must keep its reserve. */
  private Run newRun(int level, long bytes) throws IOException {
    if (disk.measureFreeBytes() - bytes < disk.reserveBytes()) {
      throw new IOException("not enough disk space for sorting in " + directory);
    }
    Run run = new Run(new SpoolFile(directory), level);
    runs.add(run);
    return run;
  }

  private static PriorityQueue<Run> startMerge(List<Run> parts) throws IOException {
    PriorityQueue<Run> queue =
        new PriorityQueue<>(Comparator.comparing(run -> run.nextKey, Arrays::compareUnsigned));
    for (Run run : parts) {
      run.in = new DataInputStream(run.file.input());
      if (run.readKey()) {
        queue.add(run);
      }
    }
    return queue;
  }

  private static @Nullable Item poll(PriorityQueue<Run> queue) throws IOException {
    Run run = queue.poll();
    if (run == null) {
      return null;
    }
    Item item = new Item(run.nextKey, run.readField());
    if (run.readKey()) {
      queue.add(run);
    }
    return item;
  }

  @Override
  public void close() throws IOException {
    for (Run run : runs) {
      run.file.close();
    }
  }

  /** A sorted file. A value is read only when its turn has come, since it may be large. */
  private static final class Run {
    private final SpoolFile file;
    private final DataOutputStream out;
    private final int level;
    private DataInputStream in = new DataInputStream(InputStream.nullInputStream());
    private byte[] nextKey = {};
    private long count;
    private long sizeBytes;

    Run(SpoolFile file, int level) {
      this.file = file;
      this.level = level;
      out = new DataOutputStream(file.output());
    }

    void write(Item item) throws IOException {
      out.writeInt(item.key.length);
      out.write(item.key);
      out.writeInt(item.value.length);
      out.write(item.value);
      count++;
      sizeBytes += 2L * Integer.BYTES + item.key.length + item.value.length;
    }

    boolean readKey() throws IOException {
      if (count == 0) {
        return false;
      }
      count--;
      nextKey = readField();
      return true;
    }

    byte[] readField() throws IOException {
      byte[] field = new byte[in.readInt()];
      in.readFully(field);
      return field;
    }
  }
}
