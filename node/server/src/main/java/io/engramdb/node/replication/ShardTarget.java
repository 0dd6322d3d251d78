package io.engramdb.node.replication;

import io.engramdb.node.engine.ReplicationSource;
import io.engramdb.node.replication.BatchRunner.Batch;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a source's commands to this node's shard, in batches: one runs while the next one is
 * filled. Each batch of the stream ends with its offset, in the same run, so that whoever is
 * primary next goes on behind exactly what was applied. One thread.
 */
final class ShardTarget implements CommandTarget {
  /** From this size on a batch is full; one command, or transaction, may exceed it. */
  private static final long BATCH_BYTES = 64 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(ShardTarget.class);

  private final ServerAddress source;
  private final int databases;
  private final BatchRunner runner;
  private final BatchLoader batch;

  /** The history that the data here are of; null while they are a part of it. */
  private @Nullable String replicationId;

  private long sentOffset = -1;
  private long selected;
  private long submittedOffset = -1;
  private long logIndex = -1;

  ShardTarget(ServerAddress source, int databases, BatchRunner runner) {
    this.source = source;
    this.databases = databases;
    this.runner = runner;
    batch = runner.loader(BATCH_BYTES);
  }

  /** Forgets what was not handed over; the data here stay as they are. */
  void reset() {
    batch.discard();
    sentOffset = submittedOffset;
  }

  /** Everything that is here goes, and a snapshot's keys follow. */
  void beginSnapshot() throws IOException {
    replicationId = null;
    // What was reached in an older history must not be acknowledged in this one.
    sentOffset = -1;
    clear(ReplicationSource.ofLoading(source.host(), source.port()));
  }

  /** The snapshot broke off: nothing of it stays. */
  void abandonSnapshot() throws IOException {
    reset();
    settle();
    clear(ReplicationSource.ofServer(source.host(), source.port()));
    finish();
  }

  private void clear(List<String> known) throws IOException {
    add(0, SourceLink.ascii("FLUSHALL"));
    add(0, SourceLink.ascii("FUNCTION"), SourceLink.ascii("FLUSH"));
    submit(known);
  }

  /** Everything of the source up to an offset is here, and its commands follow. */
  void beginStream(String id, long offset, long database) throws IOException {
    flush();
    replicationId = id;
    sentOffset = offset;
    selected = database;
    // It may be another server now.
    logIndex = -1;
    submit(reached(id));
    finish();
  }

  @Override
  public void sendOfKey(byte[] key, boolean mayLeaveOut, int database, long offset, byte[]... words)
      throws IOException {
    sendEverywhere(database, offset, words);
  }

  @Override
  public void sendEverywhere(int database, long offset, byte[]... words) throws IOException {
    add(database, words);
    if (batch.isFull()) {
      flush();
    }
  }

  @Override
  public void send(int database, long offset, byte[]... words) throws IOException {
    add(database, words);
  }

  @Override
  public void sendTransaction(List<StreamPlayer.Command> commands, long offset) throws IOException {
    for (StreamPlayer.Command each : commands) {
      add(each.database(), each.words());
    }
  }

  private void add(int database, byte[]... words) throws ImportException {
    if (database < 0 || database >= databases) {
      throw new ImportException(
          "the source uses database " + database + ", and here are " + databases + " of them");
    }
    batch.add(database, words);
  }

  @Override
  public void sent(long offset, long newSelected) throws IOException {
    sentOffset = offset;
    selected = newSelected;
    if (batch.isFull()) {
      flush();
    }
  }

  /** The source has said that this is the position of its log; -1: it has said nothing. */
  void reached(long index) {
    logIndex = Math.max(logIndex, index);
  }

  @Override
  public long sentOffset() {
    return sentOffset;
  }

  /** Hands over what there is, once what was handed over before has run. */
  void flush() throws IOException {
    if (batch.isEmpty() && sentOffset == submittedOffset) {
      return;
    }
    String id = batch.isEmpty() ? null : replicationId;
    submit(id == null ? List.of() : reached(id));
  }

  private List<String> reached(String id) {
    return ReplicationSource.ofReached(source.host(), source.port(), id, sentOffset, selected);
  }

  private void submit(List<String> known) throws IOException {
    long offset = sentOffset;
    long index = logIndex;
    batch.submit(commands -> runner.run(new Batch(commands, known, offset, index)));
    submittedOffset = offset;
  }

  /**
   * Waits until what was handed over has run.
   *
   * @throws IOException if it could not
   */
  void finish() throws IOException {
    batch.finish();
  }

  /** Waits until nothing of ours is on its way, whatever became of it. */
  void settle() throws BatchRunner.EndedException {
    try {
      finish();
    } catch (BatchRunner.EndedException e) {
      throw e;
    } catch (IOException e) {
      // That was said when it happened, or the connection broke at the same time.
      LOG.debug("before the connection was lost: {}", e.getMessage());
    }
  }
}
