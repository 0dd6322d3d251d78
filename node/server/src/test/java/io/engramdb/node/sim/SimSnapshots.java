package io.engramdb.node.sim;

import io.engramdb.node.checkpoint.ShardRestorer;
import io.engramdb.node.checkpoint.SnapshotPeers;
import io.engramdb.node.checkpoint.SnapshotSettings;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.rdb.KeyspacesToRdb;
import io.engramdb.node.shard.ReplayExecutor;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.txlog.api.MemberMessages;
import io.engramdb.txlog.api.RecordKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Snapshots of the nodes of a world, on a real disk. The nodes cut their logs, and bring snapshots
 * to each other; the world itself remembers the whole log, so that at the end each snapshot can be
 * judged by what the log makes up to its index.
 */
final class SimSnapshots {

  private static final UUID SHARD = new UUID(0, 1);

  /** A node makes one by itself after so many bytes of records. */
  private static final long LOG_SIZE_BYTES = 4000;

  private static final long MAX_PAUSE_NANOS = 20_000_000;
  private static final long FETCH_BYTES_PER_SECOND = 1 << 20;

  private final SimWorld world;
  private final Path root;
  private final Map<SimNode, SnapshotDirectory> openDirectories = new HashMap<>();
  private long stalledUntilNs;
  private SimDisks disks = new SimDisks();
  private long logSizeBytes = LOG_SIZE_BYTES;
  private long nanosPerWrite;

  SimSnapshots(SimWorld world) {
    this.world = world;
    try {
      root = Files.createTempDirectory("engram-sim");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Nodes that start from now on use these disks and this snapshot interval. */
  SimSnapshots on(SimDisks newDisks, long newLogSizeBytes) {
    disks = newDisks;
    logSizeBytes = newLogSizeBytes;
    return this;
  }

  /** Makes each write count as that much replay time; by default writes take none. */
  void chargeWrites(long ms) {
    nanosPerWrite = ms * 1_000_000;
  }

  /** Delays the tasks that the snapshot threads receive from now on. */
  void stallWriters(long ms) {
    stalledUntilNs = world.log().nowNs() + ms * 1_000_000;
  }

  private SnapshotDirectory directory(SimNode node) {
    try {
      return SnapshotDirectory.open(root.resolve(node.name()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The instance that the node's process uses. */
  SnapshotDirectory openDirectoryOf(SimNode node) {
    return openDirectories.get(node);
  }

  SnapshotSettings settings(SimNode node, SimScheduler scheduler, Random random) {
    SnapshotDirectory directory = directory(node);
    openDirectories.put(node, directory);
    long[] busyUntilNs = {0};
    return new SnapshotSettings(
        directory,
        task -> {
          // One task after the other, each after a while, as on a thread of its own.
          long now = world.log().nowNs();
          long free = Math.max(busyUntilNs[0], stalledUntilNs);
          busyUntilNs[0] = Math.max(now, free) + random.nextLong(MAX_PAUSE_NANOS) + 1;
          world.log().schedule(busyUntilNs[0] - now, () -> scheduler.execute(task));
        },
        new ShardRestorer(directory, SHARD, node::emptyKeyspaces, new ValueLimits()),
        SHARD,
        () -> logSizeBytes,
        peers(node, scheduler, random),
        disks.attach(node, directory.root()),
        shard -> nanosPerWrite * shard.keyspaces().writes().total());
  }

  private SnapshotPeers peers(SimNode node, SimScheduler scheduler, Random random) {
    MemberMessages messages = world.log().messages(node.name());
    return new SnapshotPeers(
        messages,
        () ->
            new SnapshotPeers.Holders(
                world.nodes().stream().filter(each -> each != node).map(SimNode::name).toList(),
                List.of()),
        () -> world.members().size() == 1,
        true,
        false,
        task -> world.log().schedule(random.nextLong(MAX_PAUSE_NANOS), () -> onNode(node, task)),
        () -> FETCH_BYTES_PER_SECOND,
        () -> world.beginAnew(node));
  }

  private void onNode(SimNode node, Runnable task) {
    if (node.isRunning()) {
      world.log().runOn(node.name(), task);
    }
  }

  /** Every snapshot that exists is what the log makes up to its index. Returns how many do. */
  int judge(SimNode node) {
    int found = 0;
    try {
      for (SnapshotManifest each : directory(node).list()) {
        found++;
        // Without slots, so that the digest includes the keys that a move hides.
        Keyspaces keyspaces = world.prepared(new Keyspaces(SimNode.DATABASES, null));
        ReplayExecutor replay = new ReplayExecutor(world.table(), keyspaces);
        world
            .log()
            .replayAgreed(
                each.index(),
                (term, index, kind, payload) -> {
                  if (kind == RecordKind.DATA) {
                    replay.apply(term, payload);
                  }
                });
        replay.dropOpenRun(each.term());
        String expected = digest(keyspaces);
        if (!expected.equals(each.digest())
            || replay.hasOpenRun()
            || replay.runningChecksum() != each.runningChecksum()
            || replay.lastStampMs() != each.timeMs()) {
          world.violation(
              "%s: snapshot %s is not the log's state: digest %s, checksum %d, time %d, open run %b"
                  .formatted(
                      node.name(),
                      each,
                      expected,
                      replay.runningChecksum(),
                      replay.lastStampMs(),
                      replay.hasOpenRun()));
        }
      }
    } catch (IOException e) {
      world.violation(node.name() + ": " + e);
    }
    return found;
  }

  private static String digest(Keyspaces keyspaces) {
    RdbDigest digest = new RdbDigest();
    KeyspacesToRdb.say(keyspaces, digest);
    return digest.value();
  }

  /** A bit of a node's file turns, while the node is down; 0 is the newest. */
  void damage(SimNode node, int place) throws IOException {
    SnapshotDirectory directory = directory(node);
    Path file = directory.file(directory.list().get(place));
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 4;
    Files.write(file, bytes);
  }

  void delete() {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
