package io.engramdb.node.region.membership;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.link.LinkTerms;
import io.engramdb.node.replication.BatchLoader;
import io.engramdb.node.replication.CommandTarget;
import io.engramdb.node.replication.SourceLink;
import io.engramdb.node.replication.StreamPlayer;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.Provenance;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a copy into this primary's shard: one batch runs on the shard thread while the copying
 * thread fills the next. It fails once the primary, the slots or the membership have changed.
 * Created on the shard thread, and used by one other.
 */
final class CopyTarget implements CommandTarget {
  private static final long BATCH_BYTES = 256 << 10;
  private static final int MAX_DELETIONS = 256;
  private static final int SCAN_STEPS = 1024;

  private final LocalShard local;
  private final FeatureShard shard;
  private final RegionGroup group;
  private final Provenance provenance;
  private final long epoch;
  private final long slotsVersion;
  private final int databases;
  private final BatchLoader loader;
  private SlotSet slots = SlotSet.NONE;
  private List<byte[]> rows = new ArrayList<>();

  /** Of {@link #deleteKeys}; the wait for each step publishes it. */
  private long cursor;

  CopyTarget(LocalShard local, RegionGroup group, Region source) {
    this.local = local;
    this.group = group;
    shard = local.shard();
    provenance = new Provenance(Provenance.Cause.REPLICATION, source.name());
    epoch = shard.epoch();
    slotsVersion = shard.keyspaces().slots().version();
    databases = LinkTerms.databases(shard.keyspaces());
    loader = new BatchLoader(shard, local.host().scheduler(), this::checkWanted, BATCH_BYTES);
  }

  Path directory() {
    return local.host().storage().directory();
  }

  /** Deletes what an interrupted attempt has left. An export's first row resets the journals. */
  void deleteKeys(SlotSet doomed) throws IOException {
    for (int database = 0; database < databases; database++) {
      int scanned = database;
      do {
        loader.submit(_ -> deleteSome(scanned, doomed));
        loader.finish();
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
    } while (cursor != 0 && ++steps < SCAN_STEPS && deletions.size() < MAX_DELETIONS);
    keyspaces.endCommand();
    execute(deletions);
  }

  /** What follows is one export of these slots. */
  void begin(SlotSet exported) {
    slots = exported;
  }

  void addJournalRow(byte[] row) throws IOException {
    rows.add(row);
    loader.count(row.length);
    flushIfFull();
  }

  /** The export is complete. */
  void finish() throws IOException {
    flush();
    SlotSet copied = slots;
    loader.submit(_ -> shard.changeStates(List.of(local.copyProgress().adding(group, copied))));
    loader.finish();
  }

  @Override
  public void sendOfKey(byte[] key, boolean mayLeaveOut, int database, long offset, byte[]... words)
      throws IOException {
    send(database, offset, words);
  }

  @Override
  public void send(int database, long offset, byte[]... words) throws IOException {
    loader.add(database, words);
    flushIfFull();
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

  private void flushIfFull() throws IOException {
    if (loader.isFull()) {
      flush();
    }
  }

  private void flush() throws IOException {
    List<byte[]> fullRows = rows;
    SlotSet exported = slots;
    rows = new ArrayList<>();
    loader.submit(
        commands -> {
          importRows(exported, fullRows);
          execute(commands);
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
    if (batch.stream().anyMatch(command -> command.database() >= databases)) {
      throw new IOException("it has more databases");
    }
    CommandError failure = batch.isEmpty() ? null : shard.runFor(provenance, batch);
    if (failure != null) {
      throw new IOException("a key was refused: " + failure.getMessage());
    }
  }

  private void checkMemory() throws IOException {
    if (shard.keyspaces().exceeds(shard.dataLimitBytes())) {
      throw new IOException("the keys do not fit into this region's memory");
    }
  }

  private void checkWanted() throws IOException {
    RegionGroup current = local.group();
    if (current == null
        || current.hasJoined()
        || !current.id().equals(group.id())
        || current.ownId() != group.ownId()
        || !shard.state().leads()
        || shard.epoch() != epoch
        || shard.keyspaces().slots().version() != slotsVersion) {
      throw new IOException("the primary, its slots or its group changed");
    }
  }
}
