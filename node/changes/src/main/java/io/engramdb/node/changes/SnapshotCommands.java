package io.engramdb.node.changes;

import io.engramdb.node.replication.CommandTarget;
import io.engramdb.node.replication.DatabaseMap;
import io.engramdb.node.replication.KeyWriter;
import io.engramdb.node.replication.StreamPlayer;
import io.engramdb.node.resharding.CommandSpool;
import io.engramdb.node.resharding.LargeStreamWriter;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Converts an RDB file to commands of bounded size that create its keys in an empty database.
 * Streams and undivided module values need RESTORE; all other types use their own commands.
 */
final class SnapshotCommands implements CommandTarget {
  private static final byte[] DEL = "DEL".getBytes(StandardCharsets.US_ASCII);

  /** A stream's RESTORE then fits Kafka's default limit of 1 MB, also in Base64. */
  private static final int MAX_RESTORED_PENDING = 8192;

  /** Receives the commands. */
  @FunctionalInterface
  interface Sink {
    void accept(int database, byte[][] words) throws IOException;
  }

  private final Sink sink;

  private SnapshotCommands(Sink sink) {
    this.sink = sink;
  }

  static void read(InputStream file, Path spoolDirectory, AtomicBoolean stop, Sink sink)
      throws IOException {
    DatabaseMap all = new DatabaseMap(null, false);
    KeyWriter keys = new KeyWriter(new SnapshotCommands(sink), all, 0, stop);
    keys.avoidPayloads();
    try (CommandSpool entries = new CommandSpool(spoolDirectory);
        CommandSpool claims = new CommandSpool(spoolDirectory)) {
      keys.copyStreamsExactly(
          new LargeStreamWriter(entries, claims, words -> sink.accept(keys.database(), words))
              .restoringAtMost(MAX_RESTORED_PENDING));
      RdbReader.of(file, RdbLimits.TRUSTED, ModulePolicy.FAIL).acceptModules(_ -> true).read(keys);
    }
  }

  @Override
  public void sendOfKey(byte[] key, boolean mayLeaveOut, int database, long offset, byte[]... words)
      throws IOException {
    // The DEL that precedes a value would look like a change, and the database is empty.
    if (!Arrays.equals(words[0], DEL)) {
      sink.accept(database, words);
    }
  }

  /** Function libraries are no keys. */
  @Override
  public void sendEverywhere(int database, long offset, byte[]... words) {}

  @Override
  public void send(int database, long offset, byte[]... words) {
    throw new IllegalStateException("a snapshot has no command stream");
  }

  @Override
  public void sendTransaction(List<StreamPlayer.Command> commands, long offset) {
    send(0, offset);
  }

  @Override
  public void sent(long offset, long selected) {}

  @Override
  public long sentOffset() {
    return 0;
  }
}
