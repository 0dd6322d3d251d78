package io.engramdb.node.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.UnsupportedFeatureVersionException;
import io.engramdb.node.checkpoint.LoadedSnapshot;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rise of the feature version on real nodes. */
@NullMarked
@Tag("cluster")
class FeatureVersionTest {
  private static final int LATEST = FeatureVersion.LATEST.number();
  private static final String[] QUICK_ELECTIONS = {
    "election-timeout-min-ms 300", "election-timeout-max-ms 600"
  };

  @TempDir Path root;

  private static boolean isFenced(Path directory) throws Exception {
    return Files.readString(directory.resolve("log/identity"), ISO_8859_1)
        .contains("feature version " + LATEST);
  }

  @Test
  void aLoneServerRisesBeforeItsFirstWriteAndKeepsTheVersion() throws Exception {
    try (LoneNode node = new LoneNode(root, "--enable-debug-command", "yes")) {
      node.client.ask("SET k v");
      assertEquals(LATEST, node.number("catalog", "feature_version"));
      assertTrue(isFenced(root));
      node.awaitReply("DEBUG RELOAD", reply -> reply.startsWith("+OK"));
      assertEquals(LATEST, node.number("catalog", "feature_version"));
    }
  }

  /** A lone server's directory: SET before 1, a snapshot, SET after 2. */
  private void unpackFixture(boolean withSnapshot) throws IOException {
    unpackFixture("feature-version-2.zip", root, withSnapshot);
  }

  static void unpackFixture(String name, Path root, boolean withSnapshot) throws IOException {
    try (ZipInputStream zip =
        new ZipInputStream(FeatureVersionTest.class.getResourceAsStream("/stored/" + name))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (withSnapshot || !entry.getName().startsWith("snapshots/")) {
          Path file = root.resolve(entry.getName());
          Files.createDirectories(file.getParent());
          Files.copy(zip, file);
        }
      }
    }
  }

  @Test
  void theStoredDirectoryAndLogOfVersionTwoOpen() throws Exception {
    unpackFixture(false);
    try (LoneNode node = new LoneNode(root)) {
      assertEquals("*2|$1|1|$1|2|", node.client.ask("MGET before after"));
    }
  }

  @Test
  void theStoredSnapshotOfVersionTwoStatesIt() throws Exception {
    unpackFixture(true);
    SnapshotDirectory snapshots = SnapshotDirectory.open(root.resolve("snapshots"));
    SnapshotManifest manifest = snapshots.list().getFirst();
    assertEquals(
        FeatureVersion.EXTENSIONS,
        load(manifest, to -> snapshots.read(manifest, to)).features().current());

    byte[] later = "feature version 99, which needs a newer build of Engram".getBytes(ISO_8859_1);
    LoadedSnapshot.File file = to -> to.aux("engram-feature-version".getBytes(ISO_8859_1), later);
    assertEquals(
        String.format(
            Locale.ROOT,
            "the data has feature version 99, but this build supports only %d; use a newer build",
            LATEST),
        assertThrows(UnsupportedFeatureVersionException.class, () -> load(manifest, file))
            .getMessage());
  }

  private static Keyspaces load(SnapshotManifest manifest, LoadedSnapshot.File file)
      throws IOException {
    return LoadedSnapshot.load(
            manifest, file, new Keyspaces(1, null), new ValueLimits(), Long.MAX_VALUE)
        .keyspaces();
  }

  @Test
  void aSnapshotterThatIsDownHoldsEveryShardBack() throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode home = cluster.addShard("0-8191", 1).getFirst();
      List<TestNode> other = cluster.addShard("8192-16383", 2);
      TestNode snapshotter = other.getLast();
      snapshotter.role = "snapshotter";
      home.start(QUICK_ELECTIONS);
      other.getFirst().start(QUICK_ELECTIONS);
      for (TestNode node : List.of(home, other.getFirst())) {
        node.await("INFO catalog", "catalog_state:active");
        node.await("INFO catalog", "feature_version_held_by:" + snapshotter.name + "\r");
        assertTrue(node.ask("INFO catalog").contains("feature_version:1\r"));
        assertFalse(isFenced(node.directory));
      }

      snapshotter.start(QUICK_ELECTIONS);
      for (TestNode node : cluster.nodes()) {
        node.await("INFO catalog", "feature_version:" + LATEST + "\r");
        assertTrue(node.ask("INFO catalog").contains("feature_version_held_by:\r"));
        assertTrue(isFenced(node.directory));
      }
    }
  }
}
