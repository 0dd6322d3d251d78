package io.engramdb.node.history;

import io.engramdb.node.checkpoint.LoadedSnapshot;
import io.engramdb.node.checkpoint.PartialSnapshot;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.command.WrittenKeys;
import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.engine.KeyspaceObserver;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.RdbToKeyspace;
import io.engramdb.node.restore.PointInTime;
import io.engramdb.node.shard.ReplayExecutor;
import io.engramdb.snapshot.store.SnapshotManifest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the part of a shard's state on which one key depends.
 *
 * <p>The first pass keeps the names of the key's hash slot, in all databases. That suffices unless
 * a command such as RENAME has crossed slots, which scripts and clusters without cluster mode
 * allow. The pass then only collects which keys such commands connect, and a second pass keeps the
 * key's group.
 */
final class PartialReplay {
  private final ValueLimits limits = new ValueLimits();
  private final Features features = Features.installed();
  private final CommandTable table = PointInTime.table(limits, features);
  private final long maxBytes;
  private final KeyGroups groups = new KeyGroups();
  private final ShardLog log;
  private Predicate<byte[]> kept;
  private boolean crossed;
  private boolean skipsSnapshot;

  private PartialReplay(ShardLog log, Predicate<byte[]> kept, long maxBytes) {
    this.maxBytes = maxBytes;
    this.log = log;
    this.kept = kept;
  }

  /** Returns keyspaces that have the key, if it existed, and the shard's replicated states. */
  static Keyspaces run(ShardLog log, int database, byte[] key, long maxBytes) throws IOException {
    int slot = CommandKeys.slotOf(key);
    PartialReplay replay =
        new PartialReplay(log, each -> CommandKeys.slotOf(each) == slot, maxBytes);
    Keyspaces state =
        replay.pass(log.initialSlots().kept().contains(CommandKeys.slotOf(database, key)));
    if (!replay.crossed) {
      return state;
    }
    state.resetKeys();
    int group = replay.groups.group(key);
    replay.kept = each -> replay.groups.group(each) == group;
    replay.crossed = false;
    return replay.pass(true);
  }

  private Keyspaces pass(boolean loadsKeys) throws IOException {
    skipsSnapshot = !loadsKeys;
    Keyspaces state = features.attach(Keyspaces.growing());
    state.observe(KeyspaceObserver.NONE);
    ReplayExecutor executor = new ReplayExecutor(table, state);
    List<KeyedState> keyed = KeyedState.allOf(state);
    // No value depends on such a state, and it would need the keys that are left out.
    executor.filter(effect -> KeyedState.ownerOf(effect, keyed) == null ? select(effect) : null);
    LoadedSnapshot.File snapshot = log.snapshot();
    if (snapshot != null) {
      if (loadsKeys) {
        PartialSnapshot.load(snapshot, kept, new RdbToKeyspace(state, limits, maxBytes), state);
      } else {
        PartialSnapshot.loadStates(snapshot, state);
      }
      SnapshotManifest manifest = Objects.requireNonNull(log.plan().base()).manifest();
      executor.restore(manifest.runningChecksum(), manifest.logTime(), manifest.records());
    }
    ShardLog.Reader reader = log.reader();
    while (reader.readSegment(record -> executor.apply(record.term(), record.payload()))) {
      if (state.usedBytes() > maxBytes) {
        throw new IOException("the keys that this key depends on exceed " + maxBytes + " bytes");
      }
    }
    return state;
  }

  private @Nullable Args select(Args effect) {
    CommandSpec spec = table.resolve(effect);
    if (spec == null) {
      return effect;
    }
    List<byte[]> keys = new ArrayList<>(1);
    for (KeySpec each : spec.keys()) {
      each.visit(effect, place -> keys.add(effect.copy(place)));
    }
    if (keys.isEmpty()) {
      // Without the snapshot's libraries these could fail, and no key depends on them.
      return spec.fullName().startsWith("function") ? null : effect;
    }
    // In a cluster, a value from another database comes from another slot, which may be in the
    // snapshot.
    crossed |=
        skipsSnapshot
            && WrittenKeys.targetDatabase(spec, effect, -1) >= 0
            && kept.test(keys.getFirst());
    return switch (spec.name()) {
      case "del", "unlink" -> keptPart(effect, 1);
      case "mset", "msetnx" -> keptPart(effect, 2);
      default -> keepsAll(keys) ? effect : null;
    };
  }

  /** For commands whose keys do not influence each other. */
  private @Nullable Args keptPart(Args effect, int wordsPerKey) {
    List<byte[]> words = new ArrayList<>();
    words.add(effect.copy(0));
    for (int place = 1; place < effect.count(); place += wordsPerKey) {
      if (kept.test(effect.copy(place))) {
        for (int i = 0; i < wordsPerKey; i++) {
          words.add(effect.copy(place + i));
        }
      }
    }
    return words.size() == 1 || crossed ? null : Args.of(words.toArray(byte[][]::new));
  }

  private boolean keepsAll(List<byte[]> keys) {
    boolean keepsFirst = kept.test(keys.getFirst());
    for (byte[] other : keys.subList(1, keys.size())) {
      crossed |= kept.test(other) != keepsFirst;
      groups.join(keys.getFirst(), other);
    }
    return keepsFirst && !crossed;
  }
}
