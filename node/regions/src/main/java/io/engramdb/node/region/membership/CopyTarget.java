package io.engramdb.node.region.membership;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.replication.CommandTarget;
import io.engramdb.node.replication.SourceLink;
import io.engramdb.node.replication.StreamPlayer;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.shard.Provenance;
import io.engramdb.node.shard.Shard;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Writes a copy into this primary's shard: one batch runs on the shard thread while the copying
 * thread fills the next. It fails once the primary, the slots or the membership have changed.
 * Created on the shard thread, and used by one other.
 */
final class CopyTarget implements CommandTarget {
  private static final long BATCH_BYTES = 256 << 10;
  private static final int BATCH_ITEMS = 256;
  private static final int SCAN_STEPS = 1024;
  private static final long RETRY_MS = 2;

  @FunctionalInterface
  private interface Step {
    void run() throws IOException;
  }

  private final LocalShard local;
  private final Shard shard;
  private final RegionGroup group;
  private final Provenance provenance;
  private final long epoch;
  private final long slotsVersion;
  private final int databases;
  private SlotSet slots = SlotSet.NONE;
  private List<Effect> commands = new ArrayList<>();
  private List<byte[]> rows = new ArrayList<>();
  private long batchBytes;
  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

  /** Of {@link #deleteKeys}; the wait for each step publishes it. */
  private long cursor;

  CopyTarget(LocalShard local, RegionGroup group, Region source) {
    this.local = local;
    this.group = group;
    shard = local.shard();
    provenance = new Provenance(Provenance.Cause.REPLICATION, source.name());
    epoch = shard.pipeline().epoch();
    slotsVersion = shard.keyspaces().slots().version();
    databases = shard.keyspaces().count();
  }

  Path directory() {
    return local.host().directory();
  }

  /** Deletes what an interrupted attempt has left. An export's first row resets the journals. */
  void deleteKeys(SlotSet doomed) throws IOException {
    for (int database = 0; database < databases; database++) {
      int scanned = database;
      do {
        submit(() -> deleteSome(scanned, doomed));
        awaitRunning();
      } while (cursor != 0);
    }
  }

  private void deleteSome(int database, SlotSet doomed) throws IOException {
    Keyspaces keyspaces = shard.keyspaces();
    List<Effect> deletions = new ArrayList<>();
    keyspaces.beginCommand(shard.nowMs(), ExpiryMode.REPLAY, false);
    int steps = 0;
    do {
      cursor =
          keyspaces
              .database(database)
              .scan(
                  cursor,
                  entry -> {
                    byte[] key = entry.key();
                    if (doomed.contains(SlotHash.slotOf(key, 0, key.length))) {
                      deletions.add(
                          new Effect(database, new byte[][] {SourceLink.ascii("DEL"), key}));
                    }
                  });
    } while (cursor != 0 && ++steps < SCAN_STEPS && deletions.size() < BATCH_ITEMS);
    keyspaces.endCommand();
    execute(deletions);
  }

  /** What follows is one export of these slots. */
  void begin(SlotSet exported) {
    slots = exported;
  }

  void addJournalRow(byte[] row) throws IOException {
    rows.add(row);
    added(row.length);
  }

  /** The export is complete. */
  void finish() throws IOException {
    flush();
    SlotSet copied = slots;
    submit(
        () -> shard.replicated().changeStates(List.of(local.copyProgress().adding(group, copied))));
    awaitRunning();
  }

  @Override
  public void sendOfKey(byte[] key, boolean mayLeaveOut, int database, long offset, byte[]... words)
      throws IOException {
    send(database, offset, words);
  }

  @Override
  public void send(int database, long offset, byte[]... words) throws IOException {
    commands.add(new Effect(database, words));
    added(StreamPlayer.Command.sizeBytes(words));
  }

  /** Leaves out function libraries, which are regional. */
  @Override
  public void sendEverywhere(int database, long offset, byte[]... words) {}

  @Override
  public void sendTransaction(List<StreamPlayer.Command> queued, long offset) {
    throw new UnsupportedOperationException("an export has no transactions");
  }

  @Override
  public void sent(long offset, long selected) {}

  @Override
  public long sentOffset() {
    return 0;
  }

  private void added(long bytes) throws IOException {
    batchBytes += bytes;
    if (batchBytes >= BATCH_BYTES || commands.size() + rows.size() >= BATCH_ITEMS) {
      flush();
    }
  }

  private void flush() throws IOException {
    List<Effect> fullCommands = commands;
    List<byte[]> fullRows = rows;
    SlotSet exported = slots;
    commands = new ArrayList<>();
    rows = new ArrayList<>();
    batchBytes = 0;
    submit(
        () -> {
          importRows(exported, fullRows);
          execute(fullCommands);
          checkMemory();
        });
  }

  private void importRows(SlotSet exported, List<byte[]> batch) throws IOException {
    try {
      if (!batch.isEmpty() && !local.journal().importRows(exported, batch)) {
        throw new IOException("the shard has refused its journals");
      }
    } catch (IllegalArgumentException damaged) {
      throw new IOException("a journal is damaged: " + damaged.getMessage(), damaged);
    }
  }

  private void execute(List<Effect> batch) throws IOException {
    if (batch.stream().anyMatch(command -> !shard.keyspaces().provides(command.database()))) {
      throw new IOException("it has more databases");
    }
    CommandError failure =
        batch.isEmpty() ? null : shard.replicated().runFor(provenance, batch, shard.nowMs());
    if (failure != null) {
      throw new IOException("a key was refused: " + failure.getMessage());
    }
  }

  private void checkMemory() throws IOException {
    if (shard.keyspaces().exceeds(shard.dataLimitBytes())) {
      throw new IOException("the keys do not fit into this region's memory");
    }
  }

  private void submit(Step step) throws IOException {
    awaitRunning();
    CompletableFuture<Void> done = new CompletableFuture<>();
    running = done;
    local.host().scheduler().execute(() -> runOnShard(step, done));
  }

  private void runOnShard(Step step, CompletableFuture<Void> done) {
    RegionGroup current = local.group();
    if (current == null
        || current.hasJoined()
        || !current.id().equals(group.id())
        || current.ownId() != group.ownId()
        || !shard.state().leads()
        || shard.pipeline().epoch() != epoch
        || shard.keyspaces().slots().version() != slotsVersion) {
      done.completeExceptionally(new IOException("the primary, its slots or its group changed"));
      return;
    }
    if (!local.isPrimary() || !shard.hasRoomForInternalWrites()) {
      local.host().scheduler().schedule(() -> runOnShard(step, done), RETRY_MS);
      return;
    }
    shard.beginTurn();
    try {
      step.run();
      done.complete(null);
    } catch (IOException e) {
      done.completeExceptionally(e);
    } finally {
      shard.runEnded();
    }
  }

  private void awaitRunning() throws IOException {
    try {
      running.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the node is stopping");
    } catch (ExecutionException e) {
      throw new IOException(
          String.valueOf(e.getCause() == null ? e : e.getCause().getMessage()), e);
    }
  }
}
