package io.engramdb.node.encryption;

import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.objects.sealed.StoreEncryption;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a shard's backups and archive in a directory under the active key, so that they outlive
 * the old one. {@link #refresh} runs on a thread of its own.
 */
public final class StoreRotation {
  private static final Logger LOG = LoggerFactory.getLogger(StoreRotation.class);
  private static final String SHARD_FOLDER = SnapshotStore.SHARDS + "[0-9]+";
  private static final Pattern OBJECT = Pattern.compile("(archive|automatic|manual)/.*");

  /** Members may share the directory, so a replica waits this long for the primary's progress. */
  private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(10);

  /** A tool without the key can add an unencrypted object at any time. */
  private static final long RECHECK_NS = TimeUnit.MINUTES.toNanos(10);

  /** A pause lasts at least this multiple of a pass that has only read. */
  private static final int PAUSE_FACTOR = 10;

  /** The keys that a pass found while a key was active. */
  record Pass(long active, Set<Long> keyIds) {}

  private final DataKeys keys;
  private final Path root;
  private final String shard;
  private final BooleanSupplier leads;
  private final LongSupplier reserveBytes;
  private long staleObjects;
  private long progressNs = System.nanoTime();
  private long passNs = System.nanoTime();
  private long pauseNs;
  private String failure = "";
  private volatile @Nullable Pass latest;

  public StoreRotation(
      DataKeys keys, Path root, UUID shard, BooleanSupplier leads, LongSupplier reserveBytes) {
    this.keys = keys;
    this.root = root.toAbsolutePath().normalize();
    this.shard = "/" + shard + "/";
    this.leads = leads;
    this.reserveBytes = reserveBytes;
  }

  @Nullable Pass latest() {
    return latest;
  }

  /** Makes a pass if one is due. */
  public void refresh() {
    KeyMarker state = keys.state();
    Pass last = latest;
    long startNs = System.nanoTime();
    boolean same = last != null && last.active() == state.keyId();
    boolean idle = state.complete() && staleObjects == 0;
    if (same && startNs - passNs < (idle ? RECHECK_NS : pauseNs)) {
      return;
    }
    if (!same) {
      progressNs = startNs;
    }
    // This member's uploads are encrypted before the shard has agreed on a key. Until then a pass
    // only marks the store as partly encrypted, without which no tool could read all of it.
    boolean writes =
        state.keyId() != DataKeys.PLAINTEXT
            && (leads.getAsBoolean() || startNs - progressNs > PATIENCE_NS);
    long before = staleObjects;
    try {
      pass(state.keyId(), writes ? reserveBytes.getAsLong() : Long.MAX_VALUE);
    } catch (IOException | UncheckedIOException e) {
      report(e.toString());
    }
    passNs = System.nanoTime();
    pauseNs = Math.min(RECHECK_NS, PAUSE_FACTOR * (passNs - startNs));
    if (staleObjects != before) {
      progressNs = passNs;
    }
  }

  private void pass(long active, long reserve) throws IOException {
    KeyRing ring =
        active == DataKeys.PLAINTEXT
            ? keys.ring()
            : KeyRing.of(keys.ring().require(active, "the log")).and(keys.ring());
    Predicate<String> known = OBJECT.asMatchPredicate();
    List<StoreEncryption.Result> results = new ArrayList<>();
    results.add(new StoreEncryption(root, ring).run(known, name -> name.contains(shard), reserve));
    for (Path folder : removedShards()) {
      results.add(new StoreEncryption(folder, ring).run(known, _ -> true, reserve));
    }
    if (Thread.currentThread().isInterrupted()) {
      return;
    }
    Set<Long> ids = new HashSet<>();
    results.forEach(each -> ids.addAll(each.keyIds()));
    staleObjects = results.stream().mapToLong(StoreEncryption.Result::staleObjects).sum();
    latest = new Pass(active, ids);
    report(
        results.stream()
            .map(StoreEncryption.Result::failure)
            .filter(Objects::nonNull)
            .map(String::valueOf)
            .findFirst()
            .orElse(""));
  }

  /** A restore to an earlier time needs the folders of removed shards, which have no members. */
  private List<Path> removedShards() throws IOException {
    Path cluster =
        String.valueOf(root.getFileName()).matches(SHARD_FOLDER) ? root.getParent() : root;
    List<Path> removed = new ArrayList<>();
    if (cluster != null && Files.isDirectory(cluster)) {
      try (DirectoryStream<Path> folders =
          Files.newDirectoryStream(cluster, SnapshotStore.SHARDS + "[0-9]*")) {
        for (Path folder : folders) {
          if (!new DirectoryObjects(folder).list("removed-").isEmpty()) {
            removed.add(folder);
          }
        }
      }
    }
    return removed;
  }

  private void report(String current) {
    if (!current.isEmpty() && !current.equals(failure) && !Thread.currentThread().isInterrupted()) {
      LOG.error("Cannot encrypt the store in {} with the active key: {}", root, current);
    }
    failure = current;
  }
}
