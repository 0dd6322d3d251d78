package io.engramdb.node.durability;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.SnapshotWalk;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.rdb.KeyImage;
import io.engramdb.node.rdb.RdbTee;
import io.engramdb.node.rdb.ValueToRdb;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbWriter;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotUpload;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One snapshot on its way: from the walk over the data, on the shard's thread, to the complete and
 * verified file, on the thread of snapshots.
 */
final class SnapshotRun {

  /** Encoded bytes that may wait for the disk before the walk pauses. */
  private static final int PAUSE_AT_BYTES = 8 << 20;

  /**
   * Encoded bytes that may wait for the disk at all: commands that change more than it takes end
   * the snapshot, not the process.
   */
  static final long GIVE_UP_AT_BYTES = 64 << 20;

  /**
   * What is larger is not encoded on the shard's thread, which would stand still: a millisecond for
   * so much.
   */
  private static final long LARGE_VALUE_BYTES = 256 << 10;

  /**
   * Values that may be in memory twice, as they were and as they have become, are at most one part
   * in this many of the heap; the rest is encoded at once if the write queue has room for it.
   */
  private static final int IMAGES_HEAP_SHARE = 8;

  /** How long the shard thread waits for the end of a snapshot whose memory it needs. */
  private static final long RECLAIM_WAIT_MS = 3000;

  final SnapshotHead head;

  /** Epoch whose records the snapshot contains uncommitted; 0 if all of them were committed. */
  final long epoch;

  final long startedMs;
  final long startedNanos;
  final long totalKeys;
  final long changeCount;

  private final SnapshotDirectory directory;
  private final SnapshotStream stream;
  private final RdbWriter writer;
  private final RdbDigest digest = new RdbDigest();
  private final RdbTee keys;
  private final SnapshotWalk walk;

  private final Keyspaces keyspaces;

  /** Large keys, to be written when the walk is over; then of the thread of snapshots. */
  private final ArrayDeque<KeyImage> images = new ArrayDeque<>();

  private final CommandMemory memory;
  private final SnapshotMemory held;
  private final long pauseAtBytes;
  private final long giveUpAtBytes;

  /** Whether the snapshot thread has taken over, and whether it is done. */
  private boolean publishing;

  private final CountDownLatch published = new CountDownLatch(1);
  private boolean awaited;
  private volatile boolean cancelled;

  /** Bytes of values that may still be in memory twice. */
  private long imageBytesLeft;

  /** Whether images may still be written. An object of its own: hashes keep it for long. */
  private final AtomicBoolean needsImages = new AtomicBoolean(true);

  private List<String> users = List.of();

  /** Why it will come to nothing; null as long as it may. Shard thread only. */
  private @Nullable String broken;

  SnapshotRun(
      SnapshotHead head,
      long epoch,
      Keyspaces keyspaces,
      CommandMemory memory,
      SnapshotDirectory directory,
      Executor background,
      long startedMs,
      long startedNanos)
      throws IOException {
    this.head = head;
    this.memory = memory;
    held = new SnapshotMemory(memory);
    imageBytesLeft = memory.budget().heapBytes() / IMAGES_HEAP_SHARE;
    pauseAtBytes = memory.budget().queueLimitBytes(PAUSE_AT_BYTES);
    giveUpAtBytes = Math.min(GIVE_UP_AT_BYTES, imageBytesLeft);
    this.keyspaces = keyspaces;
    this.epoch = epoch;
    this.directory = directory;
    this.startedMs = startedMs;
    this.startedNanos = startedNanos;
    totalKeys = keyspaces.keyCount();
    changeCount = keyspaces.writes().total();
    stream = new SnapshotStream(directory, background);
    // Neither compressed nor summed: that would be the shard's time. The newer version only where
    // it
    // is needed: fewer servers read it.
    writer = RdbWriter.unsummed(stream, version(keyspaces));
    keys = new RdbTee(writer, digest, (name, value) -> {});
    writer.header(writer.version());
    head.say(writer);
    // At once, while they are those of this index.
    SnapshotHead.sayScripts(keyspaces.scripts(), writer);
    SnapshotHead.saySource(keyspaces.source(), writer);
    SnapshotHead.saySlots(keyspaces.slots(), writer);
    for (Bytes library : keyspaces.scripts().libraries().values()) {
      keys.function(library.array());
    }
    for (int i = 0; i < keyspaces.count(); i++) {
      int size = keyspaces.database(i).size();
      if (size > 0) {
        writer.databaseSize(i, size, keyspaces.database(i).expiringCount());
      }
    }
    walk = SnapshotWalk.begin(keyspaces, this::show);
  }

  private static int version(Keyspaces keyspaces) {
    if (keyspaces.hasStreamsOfRedis88()) {
      return RdbVersion.REDIS_8_8;
    }
    for (int i = 0; i < keyspaces.count(); i++) {
      if (keyspaces.database(i).expiringHashCount() > 0) {
        return RdbVersion.REDIS_7_4;
      }
    }
    return RdbVersion.REDIS_7_2;
  }

  private void show(int database, Entry entry, long expireAtMs) {
    if (broken != null) {
      return;
    }
    try {
      RdbKey key = new RdbKey(database, entry.key(), expireAtMs);
      Value value = entry.value();
      long valueBytes = value.sizeBytes();
      boolean imaged =
          valueBytes > LARGE_VALUE_BYTES
              && (valueBytes <= imageBytesLeft
                  || stream.waitingBytes() + valueBytes > pauseAtBytes);
      memory.force(imaged ? SnapshotMemory.indexBytes(value) : valueBytes);
      if (broken != null) {
        return;
      }
      if (imaged) {
        held.imageTaken(value);
        imageBytesLeft -= valueBytes;
        images.add(image(key, value));
      } else {
        ValueToRdb.say(key, value, keys);
      }
    } catch (IOException e) {
      abandon(String.valueOf(e.getMessage()));
    }
    if (stream.waitingBytes() > giveUpAtBytes) {
      abandon("more is changed than the disk takes");
    }
  }

  private KeyImage image(RdbKey key, Value value) {
    if (value instanceof StringValue string) {
      keyspaces.keepString(string.array());
    }
    return KeyImage.of(key, value, needsImages::get);
  }

  /** It has ended, well or not: commands may overwrite everything again. Shard thread. */
  void release() {
    keyspaces.releaseStrings();
  }

  /** Nothing more is written; the walk must be taken to its end all the same. */
  void abandon(String why) {
    if (broken == null) {
      broken = why;
      walk.abandon();
      if (!publishing) {
        releaseImages();
        release();
      }
    }
  }

  private void releaseImages() {
    images.clear();
    needsImages.set(false);
    held.imagesReleased();
  }

  /** The heap that this snapshot holds. */
  long memoryBytes() {
    boolean writing = publishing && published.getCount() > 0;
    return stream.waitingBytes()
        + walk.droppedBytes()
        + held.retainedBytes()
        + (writing ? held.scratchBytes() : 0);
  }

  /** Gives memory back: waits if only the snapshot thread has work left, and gives up otherwise. */
  void reclaim() {
    if (memoryBytes() - stream.waitingBytes() < memory.budget().overdraftBytes()) {
      return;
    }
    if (!publishing) {
      abandon("its memory is needed");
      return;
    }
    if (awaited) {
      return;
    }
    awaited = true;
    try {
      if (!published.await(RECLAIM_WAIT_MS, TimeUnit.MILLISECONDS)) {
        cancelled = true;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Makes room for what the snapshot thread will allocate; this may abandon the snapshot. */
  void prepareEnd() {
    if (broken() == null) {
      memory.force(held.scratchBytes());
    }
  }

  /** Why it comes to nothing, or null. */
  @Nullable String broken() {
    return walk.isForgotten() ? "the data were thrown away" : broken;
  }

  /** Keys met so far. */
  long shownKeys() {
    return walk.shown();
  }

  /** Whether the disk is behind. */
  boolean mustPause() {
    return broken == null && stream.waitingBytes() > pauseAtBytes;
  }

  /** Bytes so far, what stands in the encoder included. */
  long sizeBytes() {
    return writer.sizeBytes();
  }

  /** Goes on with some entries; true if all were met. */
  boolean step(int entries) {
    return walk.step(entries);
  }

  /** All keys were met: the file will end with these users. */
  void end(List<String> lastUsers) {
    users = lastUsers;
    publishing = true;
  }

  // --- on the thread of snapshots

  /**
   * Writes what is left, reads the file back, compares it, and makes it exist.
   *
   * @return what makes it a snapshot
   */
  SnapshotManifest publish(UUID shard, long nowMs) throws IOException {
    try {
      return write(shard, nowMs);
    } finally {
      releaseImages();
      published.countDown();
    }
  }

  private SnapshotManifest write(UUID shard, long nowMs) throws IOException {
    stream.handOver();
    while (!images.isEmpty()) {
      if (cancelled) {
        throw new CancellationException("its memory is needed");
      }
      images.removeFirst().say(keys);
    }
    releaseImages();
    SnapshotHead.sayUsers(users, writer);
    writer.end();
    stream.flush();
    SnapshotUpload upload = stream.complete();
    SnapshotManifest manifest =
        head.manifest(shard, digest, upload, writer.version().number(), nowMs);
    directory.verify(upload, manifest);
    directory.publish(upload, manifest);
    return manifest;
  }

  /** Removes what was written. */
  void discard() {
    needsImages.set(false);
    stream.abort();
  }
}
