package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.Advice;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.restore.ClusterDisk;
import io.engramdb.node.restore.Restore;
import io.engramdb.node.restore.RestoreProgress;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.node.restore.SeedFile;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The data with which a new cluster begins. All of it is there before there is a cluster: whatever
 * fails leaves none.
 */
public final class ClusterSeed {
  private final ClusterDirectory files;
  private final ClusterFile cluster;
  private final ModulePolicy modules;
  private final Progress output;

  public ClusterSeed(
      ClusterDirectory files, ClusterFile cluster, ModulePolicy modules, Progress output) {
    this.files = files;
    this.cluster = cluster;
    this.modules = modules;
    this.output = output;
  }

  /** Brings data from a store, and begins with them. */
  public void restore(RestoreRequest request) {
    Path directory = files.root().resolve("restore-" + UUID.randomUUID());
    try {
      Files.createDirectory(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      RestoreRequest keyed = request.withDataKey(cluster.settings().dataKeyFile());
      plant(new Restore(keyed, new ClusterKeys(files, cluster).ring()).fetch(directory, output));
    } catch (IOException e) {
      throw new AdminException(Reason.INVALID_ARGUMENT, "can't restore: " + e.getMessage());
    } finally {
      if (!remove(directory)) {
        output.message("left behind, delete it: " + directory);
      }
    }
  }

  /** Begins with the keys of all these files: each shard gets those of its slots. */
  public void plant(List<Path> rdbs) {
    List<Path> directories =
        cluster.members().stream().filter(ClusterMember::keepsSnapshots).map(files::of).toList();
    for (Path each : directories) {
      if (Files.exists(each)) {
        throw new AdminException(
            Reason.INVALID_ARGUMENT, each + " is there already; --from-rdb needs an unused --dir");
      }
    }
    String names = rdbs.stream().map(Path::toString).collect(Collectors.joining(", "));
    try {
      long sizeBytes = 0;
      for (Path each : rdbs) {
        sizeBytes += Files.size(each);
      }
      ClusterDisk.requireRoom(
          files.root().resolve("seed"), sizeBytes * directories.size() / cluster.shards().size());
      output.message(names + ": " + plant(rdbs, sizeBytes));
    } catch (IOException e) {
      directories.forEach(ClusterSeed::remove);
      throw new AdminException(
          Reason.INVALID_ARGUMENT, "can't begin with " + names + ": " + e.getMessage() + hint(e));
    }
  }

  private String plant(List<Path> rdbs, long sizeBytes) throws IOException {
    ClusterSettings settings = cluster.settings();
    List<SeedFile.Shard> shards = cluster.shards().stream().map(this::shard).toList();
    try (RestoreProgress.Meter progress = output.meter("loading", "keys", sizeBytes)) {
      return SeedFile.plant(
          rdbs,
          shards,
          settings.clusterEnabled() ? DatabaseSlots.COUNT : settings.databases(),
          new DataCapacity(MemberConfig.dataShare(settings), settings.flashBytes()),
          modules,
          progress,
          new ClusterKeys(files, cluster).ring());
    }
  }

  private SeedFile.Shard shard(ShardEntry shard) {
    return new SeedFile.Shard(
        shard.id(),
        SlotSet.parse(shard.initialSlots()),
        cluster.membersOf(shard).stream()
            .filter(ClusterMember::keepsSnapshots)
            .map(files::of)
            .toList());
  }

  private static String hint(Throwable failure) {
    if (failure instanceof NoSuchFileException) {
      return ": there is no such file";
    }
    if (!(failure instanceof RdbException rdb)) {
      return failure.getCause() == null ? "" : hint(failure.getCause());
    }
    return switch (rdb.fault()) {
      case LIMIT -> Advice.MORE_MEMORY.text();
      case MODULE -> Advice.SKIP_MODULES.text();
      case TRUNCATED, CHECKSUM -> Advice.DAMAGED_FILE.text();
      default -> "";
    };
  }

  /** What stays is in the way of the next attempt, which says that it is there. */
  private static boolean remove(Path directory) {
    try {
      ClusterDirectory.delete(directory);
      return true;
    } catch (AdminException leftBehind) {
      return false;
    }
  }
}
