package io.engramdb.node.checkpoint;

import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.engine.CatalogTable;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.ReplicatedStates;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.SavedStates;
import io.engramdb.node.rdb.SeedFilter;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.rdb.MemberSet;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.ReadWatcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives a shard that is not born yet its first data: makes of foreign RDB files a snapshot that
 * stands before the first entry of the log, the same for all its data nodes. The shard's first
 * record says that there was one, so that a node that has lost it stops instead of going on with
 * half of the data.
 */
public final class ShardSeed {

  /** Detecting duplicates may take a quarter of the heap; the loading node detects the rest. */
  private static final int DUPLICATE_CHECK_SHARE = 4;

  /** One string may take an eighth of the heap. */
  private static final int STRING_SHARE = 8;

  /** Index before the first one of any log. */
  public static final long INDEX = -1;

  /**
   * What was made.
   *
   * @param keys keys of each shard
   * @param expiredKeys keys left out because their time has passed
   * @param droppedKeys keys left out because their file does not own their slot
   * @param functions function libraries in it
   * @param moduleKeys keys left out because only a module understands them, by its name
   * @param definitions how many definitions of modules, such as indexes, were imported
   * @param warnings name those that were not, and links between keys that were cut
   */
  public record Report(
      List<Long> keys,
      long expiredKeys,
      long droppedKeys,
      long functions,
      Map<String, Long> moduleKeys,
      long definitions,
      List<String> warnings) {}

  /**
   * What must hold, and who hears how far it is.
   *
   * @param capacity of each data node
   * @param modules what to do with keys that only a module understands
   * @param slotOf slot of a key in a cluster
   * @param keys decrypt the files; the first encrypts the seeds
   */
  public record Terms(
      DataCapacity capacity,
      ModulePolicy modules,
      ToIntFunction<RdbKey> slotOf,
      ReadWatcher watcher,
      Features features,
      KeyRing keys) {
    /** Without encryption. */
    public Terms(
        DataCapacity capacity,
        ModulePolicy modules,
        ToIntFunction<RdbKey> slotOf,
        ReadWatcher watcher,
        Features features) {
      this(capacity, modules, slotOf, watcher, features, KeyRing.EMPTY);
    }

    /** With the installed features. */
    public Terms(
        DataCapacity capacity,
        ModulePolicy modules,
        ToIntFunction<RdbKey> slotOf,
        ReadWatcher watcher) {
      this(capacity, modules, slotOf, watcher, Features.installed());
    }

    /** None. */
    public static final Terms NONE =
        new Terms(
            DataCapacity.ofMemory(Long.MAX_VALUE), ModulePolicy.FAIL, key -> 0, ReadWatcher.NONE);
  }

  /**
   * A shard that receives the keys of its slots.
   *
   * @param directories of snapshots, one for each data node
   */
  public record Target(UUID shard, UUID incarnation, SlotSet slots, List<Path> directories) {}

  private ShardSeed() {}

  /** Slots that none of these snapshots of a cluster's shards covers. */
  public static SlotSet missingSlots(List<Path> files, KeyRing keys) throws IOException {
    return SeedSlots.of(files, keys).missing();
  }

  /**
   * Makes the snapshots of all shards, in one pass over the files. Keys of other slots are dropped.
   *
   * @param databases how many each shard has
   * @throws IOException a file is damaged or holds what the shard can't, or a disk failed; what was
   *     made until then is to be removed
   */
  public static Report plant(
      List<Path> files, int databases, List<Target> targets, long nowMs, Terms terms)
      throws IOException {
    List<SeedWriter> writers = new ArrayList<>();
    try {
      List<RdbVisitor> visitors = new ArrayList<>();
      for (Target target : targets) {
        writers.add(new SeedWriter(target, terms.keys(), terms.features().valueTypes()));
        visitors.add(writers.getLast().begin());
      }
      SeedFilter filter = new SeedFilter(visitors, databases, nowMs);
      SeedDefinitions definitions = new SeedDefinitions();
      filter.onModuleAux(
          (type, version, items) -> terms.features().readAux(type, version, items, definitions));
      SavedStates states = copy(files, filter, shardsBySlot(targets), writers, terms);
      definitions.rows().forEach(row -> states.addRow(CatalogTable.NAME, row));

      List<Long> keys = new ArrayList<>();
      for (SeedWriter writer : writers) {
        keys.add(writer.publish(states, nowMs));
      }
      return new Report(
          keys,
          filter.expiredKeys(),
          filter.droppedKeys(),
          filter.functions(),
          filter.moduleKeys(),
          definitions.count(),
          Stream.concat(definitions.warnings().stream(), filter.warnings().stream()).toList());
    } finally {
      writers.forEach(SeedWriter::discard);
    }
  }

  private static int[] shardsBySlot(List<Target> targets) {
    int[] shards = new int[SlotSet.COUNT];
    Arrays.setAll(
        shards,
        slot ->
            IntStream.range(0, targets.size())
                .filter(shard -> targets.get(shard).slots().contains(slot))
                .findFirst()
                .orElse(-1));
    return shards;
  }

  /** Returns the replicated states that every shard starts with. */
  private static SavedStates copy(
      List<Path> files,
      SeedFilter filter,
      int[] shardsBySlot,
      List<SeedWriter> writers,
      Terms terms)
      throws IOException {
    long tracked =
        Runtime.getRuntime().maxMemory() / DUPLICATE_CHECK_SHARE / RdbLimits.TRACKED_SIZE_BYTES;
    MemberSet seen = new MemberSet((int) Math.min(RdbLimits.MAX_TRACKED, tracked));
    filter.compare(key -> seen.add(key.name(), key.database()));
    Keyspaces empty = terms.features().attach(Keyspaces.growing());
    ReplicatedStates known = empty.states();
    SavedStates states = new SavedStates();
    // They may be as large as the keys, and do not survive a restore.
    states.ignore(KeyedState.allOf(empty));
    filter.onAux(states::add);
    ModuleTypes moduleTypes = terms.features().valueTypes();
    filter.convertModules(moduleTypes);
    long doneBytes = 0;
    SeedSlots slots = SeedSlots.of(files, terms.keys());
    for (int i = 0; i < files.size(); i++) {
      Path file = files.get(i);
      int number = i;
      long beforeBytes = doneBytes;
      filter.route(
          key -> {
            int slot = terms.slotOf().applyAsInt(key);
            return slots.has(number, slot) ? shardsBySlot[slot] : -1;
          });
      try (RdbReader reader = RdbReader.open(file, terms.keys(), limits(), terms.modules())) {
        filter.listen(
            keys -> {
              terms.watcher().at(keys, beforeBytes + reader.fileOffset());
              for (SeedWriter writer : writers) {
                writer.requireRoom(terms.capacity());
              }
            });
        reader.acceptModuleAux(terms.features().auxTypes()::contains);
        reader.acceptModules(moduleTypes::contains).read(filter);
        requireNoMoreData(file, reader);
      } catch (RdbException e) {
        throw files.size() == 1 ? e : new IOException(file + ": " + e.getMessage(), e);
      }
      states.retainRestorable(known);
      doneBytes += Files.size(file);
    }
    return states;
  }

  /** A damaged length must end in a message, not in an exhausted heap. */
  private static RdbLimits limits() {
    long stringBytes = Runtime.getRuntime().maxMemory() / STRING_SHARE;
    return RdbLimits.DEFAULT.withStringSizeBytes(
        (int) Math.min(RdbLimits.DEFAULT.stringSizeBytes(), stringBytes));
  }

  /** Padding may follow an RDB file, but not the commands of an AOF, nor a second file. */
  private static void requireNoMoreData(Path file, RdbReader reader) throws IOException {
    if (!reader.isAtEnd() && "*#RV".indexOf(reader.unconsumed()[0]) >= 0) {
      throw new IOException(
          file
              + " has more data after its RDB part, which would be lost: it is an append-only file,"
              + " or several files joined together");
    }
  }
}
