package io.engramdb.node.orchestration.local;

import static io.engramdb.node.orchestration.setup.SettingRules.require;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.snapshot.objects.DurableDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The directory of {@code engram up --regions}. Its regions are the subdirectories that hold a
 * cluster. {@code regions.json} records those that have yet to join, so that a later call completes
 * an interrupted one, and never recreates a region that was deleted.
 */
@NullMarked
public final class LocalRegions {
  public static final int MIN = 2;
  public static final int MAX = 5;

  private static final String FILE = "regions.json";
  private static final int FORMAT = 1;

  /**
   * The content of {@code regions.json}.
   *
   * @param pending the numbers of the regions that have not joined yet
   * @param seeded whether the unfinished creation began with data
   * @param snapshotStore the store in which each region has a folder
   */
  record Stored(int format, List<Integer> pending, boolean seeded, @Nullable String snapshotStore) {
    Stored {
      pending = List.copyOf(pending);
    }

    Stored withPending(List<Integer> numbers) {
      return new Stored(format, numbers, seeded && !numbers.isEmpty(), snapshotStore);
    }
  }

  private final ClusterDirectory files;

  public LocalRegions(Path directory) {
    files = new ClusterDirectory(directory);
  }

  public Path root() {
    return files.root();
  }

  /** Whether the directory was made for regions, even if none has been created yet. */
  public boolean exists() {
    return Files.isRegularFile(root().resolve(FILE));
  }

  /** Refuses a command that works on one cluster. */
  public void requireAbsent() {
    if (exists()) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION,
          "%s holds regions; choose one, for example with --dir %s"
              .formatted(root(), requireRegions().getFirst().files().root()));
    }
  }

  public List<LocalRegion> regions() {
    return upTo(MAX).filter(region -> region.files().holdsCluster()).toList();
  }

  public List<LocalRegion> requireRegions() {
    List<LocalRegion> regions = regions();
    if (regions.isEmpty()) {
      throw new AdminException(
          Reason.NOT_FOUND,
          "no region in %s yet; make them with: engram up --regions N --dir %s"
              .formatted(root(), root()));
    }
    return regions;
  }

  /** Returns the regions that have yet to join. They may not hold a cluster yet. */
  public List<LocalRegion> pending() {
    return read().pending().stream().map(number -> new LocalRegion(root(), number)).toList();
  }

  /** Whether an unfinished creation has loaded its first data already. */
  public boolean hasLoadedSeed() {
    return read().seeded() && !regions().isEmpty();
  }

  /** Returns the settings of the first region as the command line gave them. */
  public ClusterSettings commonSettings() {
    return RegionSettings.common(requireRegions().getFirst(), read().snapshotStore());
  }

  /** Keeps other commands off the whole directory. Each region has its own lock as well. */
  public DirectoryLock lock() {
    return DirectoryLock.forCommand(root());
  }

  /** Creates the first region from the seed, and records the others as pending. Starts nothing. */
  public void create(int count, ClusterSettings common, Seed seed, Progress progress) {
    if (files.holdsCluster()) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION,
          "the cluster in "
              + root()
              + " was made without --regions; use another --dir, or engram region add");
    }
    if (!exists()) {
      files.requireUsable();
    }
    checkNew(upTo(count).toList(), common);
    try {
      DurableDirectories.create(root());
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "can't use " + root(), e);
    }
    try (DirectoryLock _ = lock()) {
      if (!regions().isEmpty()) {
        throw new AdminException(
            Reason.FAILED_PRECONDITION, "there are regions in " + root() + " already");
      }
      files.write(
          FILE,
          new Stored(
              FORMAT,
              IntStream.rangeClosed(2, count).boxed().toList(),
              !seed.equals(Seed.NONE),
              common.directives().get(ClusterSettings.SNAPSHOT_STORE)));
      LocalRegion first = new LocalRegion(root(), 1);
      first.cluster(progress).create(RegionSettings.of(first, common), seed);
    }
  }

  /** Returns the regions up to this number that neither exist nor are pending. */
  public List<LocalRegion> missing(int count) {
    List<LocalRegion> known = Stream.concat(regions().stream(), pending().stream()).toList();
    for (LocalRegion region : known) {
      if (region.number() > count) {
        throw new AdminException(
            Reason.FAILED_PRECONDITION,
            String.format(
                Locale.ROOT,
                "%s has %s, so --regions %d is too few; leave the flag out, or use engram region"
                    + " remove",
                root(),
                region.name(),
                count));
      }
    }
    return upTo(count).filter(region -> !known.contains(region)).toList();
  }

  /** Records more regions as pending. Needs the {@link #lock}, as do the three methods below. */
  public void extend(List<LocalRegion> added) {
    checkNew(added, commonSettings());
    Stored stored = read();
    files.write(
        FILE,
        stored.withPending(
            Stream.concat(stored.pending().stream(), added.stream().map(LocalRegion::number))
                .toList()));
  }

  /** Creates the empty cluster of a pending region, with the first region's settings. */
  public void createPending(LocalRegion region, Progress progress) {
    region.cluster(progress).create(RegionSettings.of(region, commonSettings()), Seed.NONE);
  }

  /** Records that the pending regions have joined. */
  public void clearPending() {
    files.write(FILE, read().withPending(List.of()));
  }

  /** Abandons the joining of the regions with these names. */
  public void dropPending(Set<String> names) {
    files.write(
        FILE,
        read()
            .withPending(
                pending().stream()
                    .filter(region -> !names.contains(region.name()))
                    .map(LocalRegion::number)
                    .toList()));
  }

  /** Checks all new regions first, so that a refusal leaves none of them behind. */
  private void checkNew(List<LocalRegion> added, ClusterSettings common) {
    Map<Integer, LocalRegion> owners = new HashMap<>();
    regions().forEach(region -> claimPorts(owners, region, region.files().read()));
    Map<LocalRegion, ClusterFile> plans = new LinkedHashMap<>();
    forEach(
        added,
        region -> {
          ClusterSettings own = RegionSettings.of(region, common);
          SettingsCheck.creation(own);
          ClusterFile cluster = ClusterPlan.create(own);
          claimPorts(owners, region, cluster);
          plans.put(region, cluster);
        });
    forEach(
        added,
        region ->
            LocalCluster.requireResources(
                region.files(), Objects.requireNonNull(plans.get(region))));
  }

  private static void forEach(List<LocalRegion> regions, Consumer<LocalRegion> check) {
    for (LocalRegion region : regions) {
      try {
        check.accept(region);
      } catch (AdminException e) {
        throw new AdminException(e.reason(), region.name(), e);
      }
    }
  }

  private static void claimPorts(
      Map<Integer, LocalRegion> owners, LocalRegion region, ClusterFile cluster) {
    for (int port : Ports.of(cluster, cluster.members())) {
      LocalRegion owner = owners.computeIfAbsent(port, _ -> region);
      require(
          owner.equals(region),
          String.format(
              Locale.ROOT,
              "port %d also belongs to %s; the ports of regions are %d apart",
              port,
              owner.name(),
              RegionSettings.PORT_DISTANCE));
    }
  }

  private Stream<LocalRegion> upTo(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(number -> new LocalRegion(root(), number));
  }

  private Stored read() {
    Path file = root().resolve(FILE);
    Stored stored = ClusterDirectory.parse(file, Stored.class);
    if (stored.format() != FORMAT) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION,
          file + " has format " + stored.format() + "; this program reads format " + FORMAT);
    }
    return stored;
  }
}
