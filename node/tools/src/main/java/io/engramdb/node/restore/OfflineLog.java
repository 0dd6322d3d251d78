package io.engramdb.node.restore;

import io.engramdb.node.base.LogText;
import io.engramdb.node.config.StorageNames;
import io.engramdb.node.encryption.KeyCheck;
import io.engramdb.node.encryption.RecordCipher;
import io.engramdb.node.shard.EffectCodec;
import io.engramdb.node.shard.EffectReader;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.ratis.LogFiles;
import io.engramdb.txlog.ratis.LogRepair;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The log of a stopped member together with its snapshots, for {@code engram log}. */
@NullMarked
public final class OfflineLog implements Closeable {
  /** The state of a log, as in {@link LogRepair.Report}, with the verdict in lower case. */
  public record Report(
      String verdict,
      String problem,
      long lastKeptIndex,
      long lostEntries,
      long unreadableEntries,
      List<String> otherVoters) {
    /** Returns whether entries that may have been acknowledged are missing here. */
    public boolean lacksEntries() {
      return verdict.equals("damaged") || verdict.equals("recovering");
    }
  }

  /**
   * A logged command that a repair would drop.
   *
   * @param command its name and first argument, escaped for a terminal
   */
  public record LostWrite(long index, String time, int database, String command) {}

  private final LogRepair log;
  private final KeyRing keys;
  private final RecordCipher cipher = new RecordCipher();
  private final LogFiles files;
  private final LogPosition snapshot;
  private EffectReader effects = new EffectReader();
  private long previousIndex;

  /** Locks the log in a member's {@code dir}; the log directory itself is accepted too. */
  public OfflineLog(Path directory) throws IOException {
    this(directory, KeyRing.EMPTY);
  }

  /** The same for a member that may be encrypted. A data member needs the keys of its start. */
  public OfflineLog(Path directory, KeyRing keys) throws IOException {
    Path root = logDirectory(directory).toAbsolutePath().normalize();
    this.keys = keys;
    files = new LogFiles(root);
    log = new LogRepair(root);
    try {
      Path snapshots = root.resolveSibling(StorageNames.SNAPSHOT_DIRECTORY);
      if (Files.exists(snapshots)) {
        KeyCheck.requireForLog(root, keys);
      }
      snapshot = startPosition(log, snapshots, keys);
    } catch (IOException e) {
      log.close();
      throw e;
    }
  }

  private static Path logDirectory(Path directory) throws IOException {
    Path root =
        LogRepair.isLog(directory) ? directory : directory.resolve(StorageNames.LOG_DIRECTORY);
    if (!LogRepair.isLog(root)) {
      throw new IOException(
          directory + " holds no log; name the directory of one member, such as .engram/node-a");
    }
    return root;
  }

  /** See {@link LogRepair#dump}. Needs no snapshot. */
  public static List<String> dump(Path directory, Consumer<String> lines) throws IOException {
    try (LogRepair log = new LogRepair(logDirectory(directory))) {
      return log.dump(lines);
    }
  }

  /** Checks the log without changing it, passing on each readable write that a repair drops. */
  public Report check(Consumer<LostWrite> lost) throws IOException {
    authenticate();
    LogRepair.Report found =
        log.check(
            snapshot,
            (term, index, kind, payload) -> {
              if (index != previousIndex + 1) {
                effects = new EffectReader();
              }
              previousIndex = index;
              if (kind == RecordKind.DATA) {
                decryptAndDescribe(term, index, payload, lost);
              }
            });
    return new Report(
        found.verdict().name().toLowerCase(Locale.ROOT),
        found.problem(),
        found.lastKeptIndex(),
        found.lostEntries(),
        found.unreadableEntries(),
        found.otherVoters());
  }

  /** Drops what the check reported; returns where the original files are kept. */
  public Path repair() throws IOException {
    return log.repair(snapshot);
  }

  /** Checksums find accidents only. A log voter's records are checked if their key is given. */
  private void authenticate() throws IOException {
    if (keys.first() == null) {
      return;
    }
    try {
      files.scan(
          (term, index, kind, payload) -> {
            try {
              if (kind == RecordKind.DATA) {
                cipher.decrypt(keys, term, index, payload);
              }
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    } catch (UncheckedIOException e) {
      throw new IOException(Objects.requireNonNull(e.getCause()).getMessage(), e);
    }
  }

  private void decryptAndDescribe(long term, long index, byte[] record, Consumer<LostWrite> lost) {
    try {
      byte[] payload = cipher.decrypt(keys, term, index, record);
      if (EffectCodec.isReadable(payload)) {
        describe(term, index, payload, lost);
      }
    } catch (IOException e) {
      lost.accept(new LostWrite(index, "-", -1, "(" + e.getMessage() + ")"));
    }
  }

  private void describe(long term, long index, byte[] payload, Consumer<LostWrite> lost) {
    String time = Instant.ofEpochMilli(EffectCodec.timeMs(payload)).toString();
    List<List<EffectReader.Effect>> batches;
    try {
      batches = effects.read(term, payload);
    } catch (IllegalStateException e) {
      lost.accept(new LostWrite(index, time, -1, "(part of a large write that began earlier)"));
      return;
    }
    for (List<EffectReader.Effect> batch : batches) {
      for (EffectReader.Effect effect : batch) {
        String command =
            Arrays.stream(effect.words())
                .limit(2)
                .map(LogText::word)
                .collect(Collectors.joining(" "));
        lost.accept(new LostWrite(index, time, effect.database(), command));
      }
    }
  }

  /** Chooses as a start does: the newest intact snapshot of the newest history. */
  private static LogPosition startPosition(LogRepair log, Path folder, KeyRing keys)
      throws IOException {
    LogPosition floor = log.floor();
    if (Files.notExists(folder)) {
      return floor; // A log-only voter.
    }
    SnapshotDirectory directory = SnapshotDirectory.open(folder, () -> keys);
    List<SnapshotManifest> all =
        directory.list().stream().filter(each -> each.shard().equals(log.shard())).toList();
    UUID history =
        all.stream()
            .max(Comparator.comparingLong(SnapshotManifest::createdMs))
            .map(SnapshotManifest::incarnation)
            .orElse(null);
    String cause = "";
    for (SnapshotManifest each : all) {
      if (each.incarnation().equals(history) && each.index() >= Math.max(0, floor.index())) {
        try {
          directory.read(each, new RdbDigest());
          return new LogPosition(each.term(), each.index());
        } catch (IOException e) {
          cause = ": " + e.getMessage();
        }
      }
    }
    if (floor.index() >= 0) {
      throw new IOException(
          "the log is compacted up to "
              + floor
              + ", and no snapshot in "
              + folder
              + " reaches that far"
              + cause);
    }
    return LogPosition.NONE;
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
