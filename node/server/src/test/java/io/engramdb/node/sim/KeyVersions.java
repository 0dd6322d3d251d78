package io.engramdb.node.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyInspector;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.shard.ReplayExecutor;
import io.engramdb.txlog.api.RecordKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Every committed value of some strings, in order, whichever shard has owned them. Unlike the final
 * values, these include what has been overwritten, has expired or was evicted.
 */
@NullMarked
final class KeyVersions {
  /** The value of a key that does not exist. */
  static final String ABSENT = "";

  private final Map<String, List<String>> versions = new TreeMap<>();
  private final Map<SimWorld, Replica> replicas = new HashMap<>();

  KeyVersions(List<String> keys) {
    keys.forEach(key -> versions.put(key, new ArrayList<>(List.of(ABSENT))));
  }

  List<String> of(String key) {
    return Objects.requireNonNull(versions.get(key));
  }

  /** The token of the request that has written a value. */
  static String tokenOf(String value) {
    return value.substring(value.lastIndexOf(',', value.length() - 2) + 1);
  }

  /** Replays what a shard has just committed. Call it after each of the shard's events. */
  void follow(SimWorld shard) {
    replicas.computeIfAbsent(shard, Replica::new).catchUp();
  }

  private static String valueOf(Keyspaces keyspaces, String key) {
    Entry entry = new KeyInspector(keyspaces.database(0)).find(key.getBytes(UTF_8));
    return entry != null && entry.peekValue() instanceof StringValue string
        ? new String(string.toArray(), UTF_8)
        : ABSENT;
  }

  private final class Replica {
    private final SimWorld shard;
    private final Keyspaces keyspaces;
    private final ReplayExecutor replay;
    private long appliedIndex = -1;

    Replica(SimWorld shard) {
      this.shard = shard;
      keyspaces = shard.emptyKeyspaces();
      replay = new ReplayExecutor(shard.table(), keyspaces);
      replay.filter(
          effect -> {
            sample();
            return effect;
          });
    }

    private void catchUp() {
      long firstIndex = appliedIndex + 1;
      appliedIndex = shard.log().agreedIndex();
      shard.log().replayAgreed(firstIndex, appliedIndex, this::apply);
    }

    private void apply(long term, long index, RecordKind kind, byte[] payload) {
      if (kind == RecordKind.DATA) {
        replay.apply(term, payload);
        sample();
      }
    }

    private void sample() {
      var owned = keyspaces.slots().owned();
      versions.forEach(
          (key, values) -> {
            if (owned != null && owned.contains(SimCluster.slotOf(key))) {
              String value = valueOf(keyspaces, key);
              if (!Objects.equals(value, values.getLast())) {
                values.add(value);
              }
            }
          });
    }
  }
}
