package io.engramdb.node.restore;

import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.checkpoint.ShardSeed;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.config.StorageNames;
import io.engramdb.node.feature.Features;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.ReadWatcher;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Makes the data of RDB files the first data of a shard's nodes, before they start. */
public final class SeedFile {

  /**
   * The shard that gets them.
   *
   * @param id as the nodes' configuration has it
   * @param slots whose keys it gets
   * @param nodeDirectories {@code dir} of each data node
   */
  public record Shard(String id, SlotSet slots, List<Path> nodeDirectories) {}

  private SeedFile() {}

  /**
   * Plants files, all or nothing.
   *
   * @param capacity of each data node
   * @return what was planted, in words
   */
  public static String plant(
      List<Path> files,
      List<Shard> shards,
      int databases,
      DataCapacity capacity,
      ModulePolicy modules,
      ReadWatcher watcher)
      throws IOException {
    return plant(files, shards, databases, capacity, modules, watcher, KeyRing.EMPTY);
  }

  /** The same with keys, which decrypt the files. The first encrypts the seeds. */
  public static String plant(
      List<Path> files,
      List<Shard> shards,
      int databases,
      DataCapacity capacity,
      ModulePolicy modules,
      ReadWatcher watcher,
      KeyRing keys)
      throws IOException {
    List<ShardSeed.Target> targets = shards.stream().map(SeedFile::target).toList();
    ShardSeed.Terms terms =
        new ShardSeed.Terms(
            capacity,
            modules,
            key -> SlotHash.slotOf((int) key.database(), key.name()),
            watcher,
            Features.installed(),
            keys);
    ShardSeed.Report report =
        ShardSeed.plant(files, databases, targets, System.currentTimeMillis(), terms);
    return words(report)
        + report.warnings().stream()
            .map(each -> "\nwarning: " + each)
            .collect(Collectors.joining());
  }

  /** Slots that none of these snapshots of a cluster's shards covers. */
  public static SlotSet missingSlots(List<Path> files, KeyRing keys) throws IOException {
    return ShardSeed.missingSlots(files, keys);
  }

  private static ShardSeed.Target target(Shard shard) {
    List<Path> directories =
        shard.nodeDirectories().stream()
            .map(each -> each.resolve(StorageNames.SNAPSHOT_DIRECTORY))
            .toList();
    return new ShardSeed.Target(
        StorageNames.uuidOf(shard.id()), UUID.randomUUID(), shard.slots(), directories);
  }

  private static String words(ShardSeed.Report report) {
    List<Long> keys = report.keys();
    String words = keys.stream().mapToLong(Long::longValue).sum() + " keys";
    if (keys.size() > 1) {
      words +=
          IntStream.range(0, keys.size())
              .mapToObj(
                  i -> "for %s%d: %d keys".formatted(SnapshotStore.SHARDS, i + 1, keys.get(i)))
              .collect(Collectors.joining(", ", " (", ")"));
    }
    words +=
        report.expiredKeys() == 0 ? "" : ", " + report.expiredKeys() + " expired ones left out";
    if (report.droppedKeys() > 0) {
      words += ", " + report.droppedKeys() + " left out because another shard owns their slots";
    }
    words += report.functions() == 0 ? "" : ", " + report.functions() + " function libraries";
    words += report.definitions() == 0 ? "" : ", " + report.definitions() + " index definitions";
    return report.moduleKeys().isEmpty()
        ? words
        : words
            + "; left out because only modules understand them: "
            + report.moduleKeys().entrySet().stream()
                .map(each -> each.getValue() + " keys of " + each.getKey())
                .collect(Collectors.joining(", "));
  }
}
