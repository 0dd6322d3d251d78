package io.engramdb.node.changes;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.v1.ShardReply.Status;
import io.engramdb.node.checkpoint.BackgroundMemory;
import io.engramdb.node.checkpoint.SlotExport;
import io.engramdb.node.extension.ServerFeature;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshots that this node holds for readers. Shard thread only, but for {@link #close}. */
final class Exports implements AutoCloseable {
  static final int MAX_EXPORTS = 128;
  static final long IDLE_MS = 60_000;

  /** Time to repeat the last read, in case its reply is lost. */
  private static final long FINISHED_MS = 10_000;

  private static final long SWEEP_MS = 250;
  private static final long BEGIN_POLL_MS = 5;

  /** The reader's window and pieces, and a stream that is not yet known to be large. */
  private static final long READER_BYTES = 3L * ExportReader.WINDOW_BYTES;

  private static final Logger LOG = LoggerFactory.getLogger(Exports.class);

  private final ServerFeature.Host host;
  private final Map<Long, Entry> entries = new ConcurrentHashMap<>();
  private boolean sweeping;

  Exports(ServerFeature.Host host) {
    this.host = host;
  }

  int size() {
    return entries.size();
  }

  /** Returns the part's export once it has an index. It requests one for a part without. */
  Entry find(Part part, long id) {
    Entry entry = entries.get(id);
    boolean placed = part.incarnation() != null;
    if (entry == null && !placed) {
      entry = request(id, part.slots());
    }
    if (entry == null || (placed && !entry.serves(part))) {
      throw new Refusal(Status.MISSING, "the snapshot is lost");
    }
    entry.keepFor(IDLE_MS);
    try {
      entry.refresh();
    } catch (IOException e) {
      drop(entry);
      throw new Refusal(placed ? Status.MISSING : Status.RETRY, "no snapshot: " + e.getMessage());
    }
    if (entry.index < 0) {
      throw new Refusal(Status.PENDING, "the snapshot waits for an earlier one");
    }
    return entry;
  }

  private Entry request(long id, SlotSet wanted) {
    SlotSet slots = ShardService.ownedOnPrimary(host.shard(), wanted);
    if (entries.size() >= MAX_EXPORTS) {
      entries.values().stream().filter(each -> each.finished).findAny().ifPresent(this::drop);
    }
    if (entries.size() >= MAX_EXPORTS || host.storage().isShort()) {
      throw Refusal.retry(
          host.storage().isShort() ? "the disk is nearly full" : "too many snapshots are open");
    }
    Entry entry = new Entry(id, slots);
    entries.put(id, entry);
    host.scheduler().execute(entry::awaitBegin);
    if (!sweeping) {
      sweeping = true;
      host.scheduler().schedule(this::sweep, SWEEP_MS);
    }
    return entry;
  }

  private void sweep() {
    long nowNs = host.scheduler().nanoTime();
    for (Entry entry : entries.values()) {
      if (nowNs - entry.dropNs >= 0 || host.storage().isShort()) {
        drop(entry);
      }
    }
    sweeping = !entries.isEmpty();
    if (sweeping) {
      host.scheduler().schedule(this::sweep, SWEEP_MS);
    }
  }

  void drop(Entry entry) {
    entries.remove(entry.id, entry);
    entry.memory.release();
    entry.close();
  }

  @Override
  public void close() {
    entries.values().forEach(Entry::close);
  }

  /** One export. */
  final class Entry {
    private final long id;
    private final SlotSet slots;
    private final SlotExport export;
    private final long slotsVersion = host.shard().keyspaces().slots().version();
    private final BackgroundMemory memory = new BackgroundMemory(host.shard());
    private volatile @Nullable ExportReader reader;
    private long index = -1;
    private long timeMs;
    private long dropNs;
    private boolean finished;

    private Entry(long id, SlotSet slots) {
      this.id = id;
      this.slots = slots;
      export = host.durable().exportSlots(slots);
    }

    long index() {
      return index;
    }

    long timeMs() {
      return timeMs;
    }

    SlotSet slots() {
      return slots;
    }

    private boolean serves(Part part) {
      return index >= 0
          && part.position().index() == index + 1
          && part.slots().minus(slots).isEmpty();
    }

    private void keepFor(long durationMs) {
      dropNs = host.scheduler().nanoTime() + TimeUnit.MILLISECONDS.toNanos(durationMs);
    }

    void finish() {
      finished = true;
      keepFor(FINISHED_MS);
    }

    private void awaitBegin() {
      try {
        refresh();
        if (index < 0 && entries.containsKey(id)) {
          host.scheduler().schedule(this::awaitBegin, BEGIN_POLL_MS);
        }
      } catch (IOException e) {
        LOG.debug("An export failed before it began; its next read reports that", e);
      }
    }

    private void refresh() throws IOException {
      export.poll();
      if (index < 0 && export.pin().index() != Long.MAX_VALUE) {
        if (host.shard().keyspaces().slots().version() != slotsVersion) {
          throw new IOException("slots are moving");
        }
        index = export.pin().index();
        timeMs = host.shard().nowMs();
      }
    }

    /** Returns the reader once the file is complete and memory is available. */
    ExportReader reader() throws IOException {
      ExportReader open = reader;
      if (open != null) {
        return open;
      }
      SeekableByteChannel file = export.poll();
      if (file == null) {
        throw new Refusal(Status.PENDING, "the snapshot is being written");
      }
      long fileBytes = file.size();
      long bytes = Math.min(READER_BYTES, 16 * fileBytes) + memory.convertingBytes(fileBytes);
      if (!memory.tryHold(bytes)) {
        entries.values().stream().filter(each -> each.finished).forEach(Exports.this::drop);
        throw new Refusal(Status.PENDING, "the snapshot waits for memory");
      }
      open = new ExportReader(file, host.storage().directory());
      reader = open;
      return open;
    }

    private void close() {
      ExportReader open = reader;
      if (open != null) {
        open.close();
      }
      try {
        export.close();
      } catch (IOException e) {
        LOG.warn("Cannot close an export", e);
      }
    }
  }
}
