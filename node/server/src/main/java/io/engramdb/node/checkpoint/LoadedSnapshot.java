package io.engramdb.node.checkpoint;

import io.engramdb.node.command.KeyedState;
import io.engramdb.node.engine.KeyspaceObserver;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.rdb.RdbPipe;
import io.engramdb.node.rdb.RdbTee;
import io.engramdb.node.rdb.RdbToKeyspace;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.time.ClockHistory;
import io.engramdb.txlog.api.LogPosition;
import java.io.IOException;
import java.util.List;

/** A snapshot in memory, and where the log goes on. Belongs to whoever takes it. */
public record LoadedSnapshot(SnapshotHead head, Keyspaces keyspaces, ClockHistory clock) {

  /** Shows the keys of a snapshot's file, which is compared with its manifest on the way. */
  public interface File {
    void read(RdbVisitor to) throws IOException;
  }

  /**
   * Loads a snapshot for a tool, and compares what was loaded with its manifest. Keyed states are
   * left out: they may be larger than memory, and no restore brings them back.
   *
   * @param into where the keys go, empty; it has no keys if this fails
   * @param maxSizeBytes estimated bytes that they may take
   */
  public static LoadedSnapshot load(
      SnapshotManifest manifest, File file, Keyspaces into, ValueLimits limits, long maxSizeBytes)
      throws IOException {
    return load(
        manifest,
        file,
        into,
        new RdbToKeyspace(into, limits, maxSizeBytes),
        List.of(),
        RdbPipe.Source::read);
  }

  /**
   * As {@link #load}, with keyed states and without a size limit. A second thread parses the file
   * and computes its digest.
   */
  static LoadedSnapshot loadInParallel(
      SnapshotManifest manifest, File file, Keyspaces into, ValueLimits limits) throws IOException {
    return load(
        manifest,
        file,
        into,
        new RdbToKeyspace(into, limits, Long.MAX_VALUE),
        KeyedState.allOf(into),
        RdbPipe::run);
  }

  private interface Transport {
    void run(RdbPipe.Source source, RdbVisitor visitor) throws IOException;
  }

  private static LoadedSnapshot load(
      SnapshotManifest manifest,
      File file,
      Keyspaces into,
      RdbToKeyspace loader,
      List<KeyedState> keyedStates,
      Transport transport)
      throws IOException {
    try {
      into.observe(KeyspaceObserver.NONE);
      RdbDigest digest = new RdbDigest();
      SnapshotHead.Reader remarks = new SnapshotHead.Reader();
      remarks.states().ignore(KeyedState.allOf(into));
      KeyedLoad keyed = new KeyedLoad(keyedStates, remarks.states());
      loader.expectKeys(manifest.keys());
      transport.run(to -> file.read(new RdbTee(digest, to, remarks::aux).withSizeHints()), loader);
      loader.end();
      into.endCommand();
      SnapshotDirectory.compare(manifest, digest);
      SnapshotHead head = remarks.head();
      SnapshotHead said = SnapshotHead.of(manifest);
      if (!head.equals(said) || loader.keys() != manifest.keys()) {
        throw new IOException("the snapshot says " + head + ", its manifest " + said);
      }
      // After the checks, so that damage is never reported as an unknown state.
      remarks.states().moveInto(into.states());
      keyed.finish();
      into.features().set(remarks.featureVersion());
      return new LoadedSnapshot(head, into, manifest.clock());
    } catch (IOException | RuntimeException failure) {
      // The collector would free their memory, but not their records on flash.
      into.resetKeys();
      keyedStates.forEach(KeyedState::reset);
      throw failure;
    }
  }

  /** Position of the newest entry that it contains. */
  public LogPosition position() {
    return new LogPosition(head.term(), head.index());
  }
}
