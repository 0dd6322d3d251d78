package io.engramdb.node.changes;

import io.engramdb.node.admin.StatusSource;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.command.CommandError;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/** The reads that clients have sent to this node, and what it holds for readers. Shard thread. */
final class ChangesMetrics implements StatusSource {
  private final ShardService service;
  private final LongSupplier appliedIndex;
  private final IntSupplier awaitedReaders;
  private long reads;
  private long events;
  private long bytes;
  private long errors;
  private long expired;
  private long restarts;
  private int blocked;

  ChangesMetrics(ShardService service, LongSupplier appliedIndex, IntSupplier awaitedReaders) {
    this.awaitedReaders = awaitedReaders;
    this.service = service;
    this.appliedIndex = appliedIndex;
  }

  void read(int eventCount, long eventBytes) {
    reads++;
    events += eventCount;
    bytes += eventBytes;
  }

  void failed(CommandError error) {
    errors++;
    expired += error.code().equals(ChangeErrors.EXPIRED) ? 1 : 0;
  }

  void restarted() {
    restarts++;
  }

  void blocked(int change) {
    blocked += change;
  }

  @Override
  public void describe(MemberStatus.Builder status) {
    status.setAwaitedReaders(awaitedReaders.getAsInt());
  }

  @Override
  public String section() {
    return "changes";
  }

  @Override
  public void report(Sink sink) {
    long next = appliedIndex.getAsLong() + 1;
    long lag = Math.max(0, next - service.pins().oldestReadIndex().orElse(next));
    sink.counter("reads", "Successful CHANGES READ commands", reads);
    sink.counter("events", "Events sent to clients", events);
    sink.counter("sent_bytes", "Size of those events", bytes);
    sink.counter("errors", "CHANGES commands that failed after their arguments were read", errors);
    sink.counter("expired_cursors", "CURSOREXPIRED errors", expired);
    sink.counter("snapshot_restarts", "Snapshots that were lost and begun again", restarts);
    sink.counter("archive_reads", "Reads that needed the archive", service.archiveReads().sum());
    sink.gauge("blocked_readers", "Clients that wait for a change", blocked);
    sink.gauge("readers", "Cursors that have recently read this node's log", service.pins().size());
    sink.gauge("reader_lag_records", "Records after the slowest one's last read", (double) lag);
    sink.gauge("awaited_readers", "Cursors for which a scale-in waits", awaitedReaders.getAsInt());
    sink.gauge("snapshots", "Snapshots held for readers", service.exports().size());
  }

  @Override
  public void reset() {
    reads = 0;
    events = 0;
    bytes = 0;
    errors = 0;
    expired = 0;
    restarts = 0;
    service.archiveReads().reset();
  }
}
