package io.engramdb.snapshot.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.snapshot.archive.ArchiveException;
import io.engramdb.snapshot.archive.Segment;
import io.engramdb.snapshot.archive.SegmentBuilder;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.StoreFault;
import io.engramdb.snapshot.store.SampleSnapshot;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores from a store in which a lifecycle rule has made old objects unreadable. */
@NullMarked
class ColdStorageTest {
  private static final UUID SHARD = new UUID(1, 2);
  private static final UUID LOST = new UUID(3, 4);
  private static final UUID PRESENT = new UUID(5, 6);
  private static final long DAY_MS = Duration.ofDays(1).toMillis();

  private final Set<String> cold = new HashSet<>();
  private final Path temp;
  private final SnapshotStore store;

  ColdStorageTest(@TempDir Path temp) {
    this.temp = temp;
    ObjectStore real = new DirectoryObjects(temp);
    store =
        new SnapshotStore(
            (ObjectStore)
                Proxy.newProxyInstance(
                    ObjectStore.class.getClassLoader(),
                    new Class<?>[] {ObjectStore.class},
                    (_, method, args) -> {
                      if (method.getName().equals("open") && cold.contains((String) args[0])) {
                        throw new StoreException(StoreFault.COLD, "thaw " + args[0]);
                      }
                      try {
                        return method.invoke(real, args);
                      } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                      }
                    }));
  }

  /** Stores a segment with one write at the start of a day, which it covers. Returns its name. */
  private String archive(UUID history, long index, int day) throws IOException {
    SegmentBuilder builder =
        SegmentBuilder.behind(SHARD, history, index, index - 1, 0, index - 1, 0);
    builder.data((byte) 1, 1, index, day * DAY_MS, 0, new byte[1]);
    builder.covered((day + 1) * DAY_MS - 1);
    Segment segment = builder.end(index);
    store.archive().put(segment);
    String name = segment.head().name();
    Files.setLastModifiedTime(temp.resolve(name), FileTime.fromMillis((day + 1) * DAY_MS));
    return name;
  }

  /** Returns the name of the manifest. */
  private String snapshot(UUID history, long index, int day) throws IOException {
    SampleSnapshot sample = SampleSnapshot.make(temp.resolve("sample"), history, 1, day * DAY_MS);
    SnapshotManifest of = sample.manifest();
    SnapshotManifest manifest =
        new SnapshotManifest(
            SHARD,
            history,
            0,
            index,
            0,
            0,
            0,
            of.leaseMs(),
            of.keys(),
            of.digest(),
            of.sizeBytes(),
            of.crc32c(),
            of.rdbVersion(),
            of.createdMs());
    return store.publish(SnapshotSeries.AUTOMATIC, manifest, sample.file()).path() + ".manifest";
  }

  private RestorePlan noonOf(int day) throws IOException {
    return new RestorePlanner(store, null).plan(new RestoreTarget.Time(day * DAY_MS + DAY_MS / 2));
  }

  private void assertNeeds(String name, int day) {
    IOException refusal = assertThrows(IOException.class, () -> noonOf(day));
    assertTrue(String.valueOf(refusal.getMessage()).contains("thaw " + name), refusal::toString);
  }

  @Test
  void aHistoryThatHadEndedIsNotNeeded() throws IOException {
    String segment = archive(LOST, 1, 10);
    cold.addAll(Set.of(segment, snapshot(LOST, 1, 10)));
    archive(PRESENT, 1, 100);
    assertEquals(PRESENT, noonOf(100).history().incarnation());
    assertNeeds(segment, 10);
    RestoreTarget newest = new RestoreTarget.Newest();
    assertThrows(ArchiveException.class, () -> new RestorePlanner(store, null).plan(newest));
    assertEquals(1, new RestorePlanner(store, PRESENT.toString()).plan(newest).lastIndex());
  }

  @Test
  void whatPrecedesTheBaseOfAPlanIsNotNeeded() throws IOException {
    String first = archive(PRESENT, 1, 10);
    cold.addAll(Set.of(first, snapshot(PRESENT, 1, 10), archive(PRESENT, 2, 11)));
    snapshot(PRESENT, 2, 12);
    archive(PRESENT, 3, 12);
    assertEquals(3, noonOf(12).lastIndex());
    assertNeeds(first, 10);
  }

  @Test
  void aLogIsNeverReplayedWithoutTheSeedThatItFollows() throws IOException {
    String seed = snapshot(PRESENT, -1, 10);
    archive(PRESENT, 1, 10);
    cold.add(seed);
    assertNeeds(seed, 10);
    cold.clear();
    assertEquals(-1, Objects.requireNonNull(noonOf(10).base()).manifest().index());
    Files.writeString(temp.resolve(seed), "damaged");
    assertThrows(ArchiveException.class, () -> noonOf(10));
  }
}
