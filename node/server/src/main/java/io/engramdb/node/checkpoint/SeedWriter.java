package io.engramdb.node.checkpoint;

import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.rdb.DataSize;
import io.engramdb.node.rdb.RdbTee;
import io.engramdb.node.rdb.SavedStates;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbRefusal;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.RdbWriter;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotUpload;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Writes the first snapshot of one shard, and copies it to each of the shard's data nodes. */
@NullMarked
final class SeedWriter {
  /** Holds whatever a foreign file may hold. */
  private static final int RDB_VERSION = RdbVersion.NEWEST_WRITTEN;

  private static final int BUFFER_SIZE_BYTES = 1 << 16;

  private final ShardSeed.Target target;
  private final KeyRing keys;
  private final SnapshotHead head;
  private final SnapshotDirectory first;
  private final SnapshotUpload upload;
  private final RdbWriter writer;
  private final RdbDigest digest = new RdbDigest();
  private final DataSize size;

  SeedWriter(ShardSeed.Target target, KeyRing keys, ModuleTypes types) throws IOException {
    this.target = target;
    this.keys = keys;
    size = new DataSize(types);
    Genesis genesis = new Genesis(target.incarnation(), Genesis.DEFAULT_LEASE_DURATION_MS);
    head = new SnapshotHead(genesis, 0, ShardSeed.INDEX, 0, 0, 0);
    first = SnapshotDirectory.open(target.directories().getFirst(), () -> keys);
    upload = first.begin();
    writer = new RdbWriter(new UploadStream(upload), RDB_VERSION, false);
  }

  /** Writes the header and returns the visitor that takes functions and keys. */
  RdbVisitor begin() throws IOException {
    writer.header(writer.version());
    head.say(writer);
    if (target.slots().size() < SlotSet.COUNT) {
      SnapshotHead.writeSeedSlots(target.slots(), writer);
    }
    return new RdbTee(writer, new RdbTee(digest, size, (_, _) -> {}), (_, _) -> {});
  }

  /** Fails if the keys so far need more memory or flash than a node has. */
  void requireRoom(DataCapacity capacity) throws RdbRefusal {
    requireRoom(size.bytes(), capacity.totalBytes());
    requireRoom(size.residentBytes(), capacity.memoryBytes());
  }

  private static void requireRoom(long bytes, long maxDataBytes) throws RdbRefusal {
    if (bytes > maxDataBytes) {
      throw new RdbRefusal(
          RdbFault.LIMIT,
          "not enough memory: the keys up to here take more than the "
              + maxDataBytes
              + " bytes of data that a node may hold");
    }
  }

  /** Verifies and publishes the snapshot in every directory; returns its number of keys. */
  long publish(SavedStates states, long nowMs) throws IOException {
    states.writeTo(writer);
    writer.end();
    upload.complete();
    SnapshotManifest manifest = head.manifest(target.shard(), digest, upload, RDB_VERSION, nowMs);
    first.verify(upload, manifest);
    first.publish(upload, manifest);
    for (Path each : target.directories().subList(1, target.directories().size())) {
      copy(SnapshotDirectory.open(each, () -> keys), manifest);
    }
    return digest.keys();
  }

  /** Deletes the snapshot unless it is published. */
  void discard() {
    upload.abort();
  }

  private void copy(SnapshotDirectory to, SnapshotManifest manifest) throws IOException {
    SnapshotUpload upload = to.begin();
    byte[] buffer = new byte[BUFFER_SIZE_BYTES];
    try (InputStream in = Channels.newInputStream(first.openFile(manifest))) {
      for (int size = in.read(buffer); size >= 0; size = in.read(buffer)) {
        upload.write(buffer, size);
      }
    }
    upload.complete();
    to.verify(upload, manifest);
    to.publish(upload, manifest);
  }

  private static final class UploadStream extends OutputStream {
    private final SnapshotUpload to;

    UploadStream(SnapshotUpload to) {
      this.to = to;
    }

    @Override
    public void write(int oneByte) throws IOException {
      write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (offset == 0) {
        to.write(bytes, length);
      } else {
        byte[] part = Arrays.copyOfRange(bytes, offset, offset + length);
        to.write(part, length);
      }
    }
  }
}
