package io.engramdb.node.checkpoint;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.ReplicatedState;
import io.engramdb.node.engine.SnapshotWalk;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.rdb.EntriesToBatch;
import io.engramdb.node.rdb.KeyImage;
import io.engramdb.node.rdb.ModuleImage;
import io.engramdb.node.rdb.RdbTee;
import io.engramdb.node.rdb.SavedStates;
import io.engramdb.node.rdb.ValueToRdb;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.RdbWriter;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotUpload;
import io.engramdb.snapshot.time.ClockHistory;
import io.engramdb.snapshot.time.ClockRecorder;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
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

  /**
   * How long the shard thread waits for a snapshot whose memory it needs: to end, and then to stop.
   */
  private static final long RECLAIM_WAIT_MS = 3000;

  /** Entries between two looks at what a slice has cost. */
  private static final int ENTRIES_PER_STEP = 16;

  /** Steps of one slice at most. */
  private static final int STEPS_PER_SLICE = 64;

  /** Bytes of one slice, but for the last entry's. */
  private static final long SLICE_BYTES = 128 << 10;

  /** Time of one slice, but for the last entry's. */
  private static final long SLICE_NANOS = 500_000;

  /** The AUX field of an export that holds one loaded script, as in RDB files of Redis 6. */
  private static final byte[] SCRIPT = "lua".getBytes(StandardCharsets.US_ASCII);

  final SnapshotHead head;

  private ClockHistory clockHistory = ClockHistory.NONE;

  /** Epoch whose records the snapshot contains uncommitted; 0 if all of them were committed. */
  final long epoch;

  final long startedMs;
  final long startedNanos;
  final long totalKeys;
  final long changeCount;
  final SpaceGuard guard;

  private final SnapshotDirectory directory;
  private final SnapshotStream stream;
  private final RdbWriter writer;
  private final RdbDigest digest = new RdbDigest();
  private final RdbVisitor keys;
  private final EntriesToBatch smallKeys;
  private final SnapshotWalk walk;
  private final SnapshotPace pace;

  private final Keyspaces keyspaces;

  /** Large keys, to be written when the walk is over; then of the thread of snapshots. */
  private final ArrayDeque<KeyImage> images = new ArrayDeque<>();

  private final ColdKeys cold;
  private final KeyedRows keyedRows;
  private boolean walked;

  private final CommandMemory memory;
  private final SnapshotMemory held;
  private final long pauseAtBytes;
  private final long giveUpAtBytes;

  /** Whether the snapshot thread has taken over, and whether it is done. */
  private boolean publishing;

  private final CountDownLatch published = new CountDownLatch(1);
  private boolean awaited;
  private volatile @Nullable String cancelled;

  /** Bytes of values that may still be in memory twice. */
  private long imageBytesLeft;

  /** Whether images may still be written. */
  private final AtomicBoolean needsImages = new AtomicBoolean(true);

  /** The states that change at commit, as of the snapshot's index; null until that commits. */
  private @Nullable SavedStates atCommit;

  private FeatureVersion versionAtCommit = FeatureVersion.INITIAL;

  /** Why it will come to nothing; null as long as it may. Shard thread only. */
  private @Nullable String broken;

  /** Begins a snapshot or, if slots are given, a {@link SlotExport} of them. */
  SnapshotRun(
      SnapshotHead head,
      @Nullable SlotSet slots,
      Shard shard,
      SnapshotSettings settings,
      ShardScheduler clock)
      throws IOException {
    this.head = head;
    memory = shard.memory();
    held = new SnapshotMemory(memory);
    imageBytesLeft = memory.budget().heapBytes() / IMAGES_HEAP_SHARE;
    pauseAtBytes = memory.budget().queueLimitBytes(PAUSE_AT_BYTES);
    giveUpAtBytes = Math.min(GIVE_UP_AT_BYTES, imageBytesLeft);
    keyspaces = shard.keyspaces();
    epoch = shard.pipeline().inFlightCount() > 0 ? shard.pipeline().epoch() : 0;
    directory = settings.directory();
    startedMs = clock.wallMs();
    startedNanos = clock.nanoTime();
    totalKeys = keyspaces.keyCount();
    changeCount = keyspaces.writes().total();
    guard = new SpaceGuard(settings.disk(), shard.limits().logDiskLow);
    pace = new SnapshotPace(shard);
    // Only commands fill the queue beyond the walk's limit. An export is not verified here.
    long verifiesUpToBytes = slots == null ? pauseAtBytes + pauseAtBytes / 2 : 0;
    stream =
        new SnapshotStream(
            directory,
            settings.writer(),
            guard,
            pauseAtBytes,
            verifiesUpToBytes,
            this::stopIfCancelled);
    // Neither compressed nor summed: that would be the shard's time. The newer version only where
    // it
    // is needed: fewer servers read it.
    writer = RdbWriter.unsummed(stream, version(keyspaces));
    keys = slots != null ? writer : new RdbTee(writer, digest, (name, value) -> {});
    smallKeys = new EntriesToBatch(keys);
    cold = new ColdKeys(clock, settings.writer(), keys, pauseAtBytes, this::abandon);
    keyedRows = new KeyedRows(writer, this::abandon, this::abandonIfBehind);
    writer.header(writer.version());
    if (slots == null) {
      writeSnapshotHeader();
      shard.pipeline().afterInFlight(() -> saveCommitted(shard.replay().clock()));
      walk = SnapshotWalk.begin(keyspaces, this::show);
    } else {
      writeExportHeader();
      atCommit = new SavedStates();
      walk = SnapshotWalk.beginSlots(keyspaces, slots, this::show);
    }
    keyedRows.begin(keyspaces, slots);
  }

  private void writeSnapshotHeader() throws IOException {
    head.say(writer);
    SnapshotVersion.write(keyspaces.features().current(), writer);
    // At once, while they are those of this index.
    SavedStates.of(
            keyspaces.states(), state -> !state.changesAtCommit() && !(state instanceof KeyedState))
        .writeTo(writer);
    writeLibraries();
    for (int i = 0; i < keyspaces.count(); i++) {
      int size = keyspaces.database(i).size();
      if (size > 0) {
        writer.databaseSize(i, size, keyspaces.database(i).expiringCount());
      }
    }
  }

  private void saveCommitted(ClockRecorder recorder) {
    versionAtCommit = keyspaces.features().current();
    atCommit = SavedStates.of(keyspaces.states(), ReplicatedState::changesAtCommit);
    if (keyspaces.features().current().supportsClockSteps()) {
      clockHistory = recorder.history();
    }
  }

  private void writeExportHeader() throws IOException {
    for (Bytes script : keyspaces.scripts().all().values()) {
      writer.aux(SCRIPT, script.array());
    }
    writeLibraries();
  }

  private void writeLibraries() throws IOException {
    for (Bytes library : keyspaces.scripts().libraries().values()) {
      keys.function(library.array());
    }
  }

  /** Charges the current run, if any, to the budget, which may take the memory back. */
  static void track(MemoryBudget budget, Supplier<@Nullable SnapshotRun> current) {
    budget.track(
        MemoryBudget.Use.SNAPSHOT,
        () -> current.get() instanceof SnapshotRun run ? run.memoryBytes() : 0);
    budget.addReclaimer(
        bytes -> {
          if (current.get() instanceof SnapshotRun run) {
            run.reclaim();
          }
        });
  }

  private static int version(Keyspaces keyspaces) {
    if (keyspaces.hasValuesOfRedis88()) {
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
      long bytesBefore = sizeBytes();
      if (!smallKeys.add(database, entry, expireAtMs)) {
        showAlone(new RdbKey(database, entry.key(), expireAtMs), entry);
      } else if (sizeBytes() > bytesBefore) {
        memory.force(sizeBytes() - bytesBefore);
      } else {
        return;
      }
      stream.markBoundary(sizeBytes());
    } catch (IOException | ColdReadException e) {
      abandon(String.valueOf(e.getMessage()));
    }
    abandonIfBehind();
  }

  private void showAlone(RdbKey key, Entry entry) throws IOException {
    if (entry.isCold() && !cold.isFull()) {
      cold.add(key, entry.pin());
      return;
    }
    Value value = entry.stringObject() instanceof StringValue string ? string : entry.peekValue();
    long valueBytes = value.sizeBytes();
    boolean imaged =
        valueBytes > LARGE_VALUE_BYTES
            && (valueBytes <= imageBytesLeft || stream.waitingBytes() + valueBytes > pauseAtBytes);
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
  }

  private void abandonIfBehind() {
    if (stream.waitingBytes() > giveUpAtBytes) {
      abandon("more is changed than the disk takes");
    }
  }

  private KeyImage image(RdbKey key, Value value) {
    if (value instanceof ModuleValue module
        && (module.copiesInConstantTime() || keyspaces.modules().types().isDivisible(module))) {
      Value copy = module.copy();
      return to -> ValueToRdb.say(key, copy, to);
    }
    KeyImage image = KeyImage.of(key, value, held.elementImages);
    if (value instanceof ModuleValue module && image instanceof ModuleImage shared) {
      long valueBytes = module.sizeBytes();
      keyspaces.modules().share(module, () -> detach(shared, valueBytes));
    }
    return image;
  }

  private void detach(ModuleImage image, long valueBytes) {
    if (image.isShared()) {
      // This may abandon the snapshot, or wait until it is written.
      memory.force(valueBytes);
    }
    if (needsImages.get() && image.isShared()) {
      held.imageDetached(valueBytes);
      image.detach();
    }
  }

  /** It has ended, well or not: commands may overwrite everything again. Shard thread. */
  void release() {
    keyspaces.modules().releaseShared();
  }

  /** Nothing more is written; the walk must be taken to its end all the same. */
  void abandon(String why) {
    if (broken == null) {
      broken = why;
      walk.abandon();
      keyedRows.abandon();
      cold.abandon();
      if (!publishing) {
        releaseImages();
        release();
      }
    }
  }

  /** Ends the snapshot at any stage, unless the snapshot thread has already verified it. */
  void cancel(String why) {
    if (publishing) {
      cancelled = why;
    } else {
      abandon(why);
    }
  }

  private void releaseImages() {
    images.forEach(KeyImage::discard);
    images.clear();
    keyedRows.releaseLarge();
    needsImages.set(false);
    held.imagesReleased();
  }

  /** The heap that this snapshot holds. */
  long memoryBytes() {
    boolean writing = publishing && published.getCount() > 0;
    return stream.bufferBytes()
        + walk.droppedBytes()
        + held.retainedBytes()
        + cold.memoryBytes()
        + keyedRows.memoryBytes()
        + (writing ? scratchBytes() : 0);
  }

  /** Whether the snapshot thread needs much of the heap, even if the data are discarded. */
  boolean holdsLargeValues() {
    return publishing && held.imagedBytes() + scratchBytes() >= memory.budget().overdraftBytes();
  }

  private long scratchBytes() {
    return Math.max(held.scratchBytes(), cold.scratchBytes());
  }

  /** Gives memory back: waits if only the snapshot thread has work left, and gives up otherwise. */
  void reclaim() {
    if (memoryBytes() - stream.bufferBytes() < memory.budget().overdraftBytes()) {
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
        cancelled = "its memory is needed";
        var _ = published.await(RECLAIM_WAIT_MS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Makes room for what the snapshot thread will allocate; this may abandon the snapshot. */
  void prepareEnd() {
    if (broken() == null) {
      memory.force(scratchBytes());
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

  /** Whether the disk is behind, or the collector needs the CPU. */
  private boolean mustPause() {
    return broken == null
        && (stream.waitingBytes() > pauseAtBytes || memory.budget().pacer().delaysWrites());
  }

  /** Bytes so far, what stands in the encoder included. */
  long sizeBytes() {
    return writer.sizeBytes();
  }

  /** Visits all entries in slices, between which commands run. */
  void walk(ShardScheduler scheduler, Runnable whenDone) {
    if (stream.failure() instanceof IOException failure) {
      abandon(String.valueOf(failure.getMessage()));
    }
    if (mustPause()) {
      scheduler.schedule(() -> walk(scheduler, whenDone), 1);
      return;
    }
    long startNanos = scheduler.nanoTime();
    long startBytes = sizeBytes();
    for (int i = 0; i < STEPS_PER_SLICE && !walked && !cold.hasBacklog(); i++) {
      walked = keyedRows.step(ENTRIES_PER_STEP) && walk.step(ENTRIES_PER_STEP);
      if (sizeBytes() - startBytes > SLICE_BYTES
          || scheduler.nanoTime() - startNanos > SLICE_NANOS) {
        break;
      }
    }
    stream.markBoundary(sizeBytes());
    cold.advance();
    if (walked && cold.isDrained()) {
      whenDone.run();
      return;
    }
    // Unlike execute, this lets the event loop poll its sockets first, even without a pause.
    scheduler.scheduleMicros(
        () -> walk(scheduler, whenDone), pace.pauseMicros(walked || cold.hasBacklog()));
  }

  /** All keys were met: the snapshot thread takes over. */
  void end() {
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

  /** Writes what is left of an export. The importer verifies its checksum. */
  SeekableByteChannel export() throws IOException {
    try {
      return writeRest().detachDecrypted();
    } finally {
      releaseImages();
      published.countDown();
    }
  }

  private SnapshotUpload writeRest() throws IOException {
    stream.handOver();
    smallKeys.flush();
    while (!images.isEmpty()) {
      // An image may copy its value before it writes the first block.
      stopIfCancelled();
      images.removeFirst().say(keys);
    }
    keyedRows.writeLarge();
    releaseImages();
    cold.writeLarge();
    Objects.requireNonNull(atCommit, "the index is not committed").writeTo(writer);
    // Again, because a rise may have been in flight when the head was written.
    SnapshotVersion.write(versionAtCommit, writer);
    writer.end();
    stream.flush();
    return stream.complete();
  }

  private void stopIfCancelled() {
    if (cancelled != null) {
      throw new CancellationException(cancelled);
    }
  }

  private void stopVerifyingIfNeeded() {
    stopIfCancelled();
    if (!guard.hasRoom()) {
      throw new CancellationException(SpaceGuard.NO_ROOM);
    }
  }

  private SnapshotManifest write(UUID shard, long nowMs) throws IOException {
    SnapshotUpload upload = writeRest();
    upload.complete();
    SnapshotManifest manifest =
        head.manifest(shard, digest, upload, writer.version().number(), nowMs)
            .withClock(clockHistory);
    directory.verify(upload, manifest, stream.verifier(), _ -> stopVerifyingIfNeeded());
    directory.publish(upload, manifest);
    return manifest;
  }

  /** Removes what was written. */
  void discard() {
    needsImages.set(false);
    held.elementImages.close();
    cold.releaseLarge();
    stream.abort();
  }
}
