package io.engramdb.node.engine;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Xxh3;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A part of a shard's replicated state that is no key. Snapshots, rebuilds and restores handle all
 * parts alike, through {@link ReplicatedStates}. A feature implements {@link LoggedState}.
 *
 * <p>An instance belongs to one {@link Keyspaces}, and to the thread that owns those. A rebuild
 * fills a second instance and passes it to {@link #takeOver}, so references to the first stay
 * valid.
 */
@NullMarked
public interface ReplicatedState {

  /** Identifies the state in the log and in snapshots: lower-case letters, digits and hyphens. */
  String name();

  /**
   * Returns the state as rows, which later changes must not affect. A snapshot holds exactly the
   * rows of its log index. The initial state has none, so an unused feature stores nothing.
   */
  List<byte[]> saveRows();

  /** Replaces the state with saved rows. The list is modifiable and belongs to the callee. */
  void loadRows(List<byte[]> rows);

  /** Returns to the initial state. */
  default void reset() {
    loadRows(new ArrayList<>());
  }

  /** Replaces the state with that of another instance, which is not used afterwards. */
  default void takeOver(ReplicatedState other) {
    loadRows(new ArrayList<>(other.saveRows()));
  }

  /** Returns a hash that is equal on all members at the same log index. */
  default long digest() {
    return saveRows().stream().mapToLong(row -> Xxh3.hash64(row, row.length)).sum();
  }

  /** Returns the estimated heap, for the memory budget. Must take constant time. */
  long heapBytes();

  /**
   * Whether a primary applies a change only when its record commits. Otherwise it applies the
   * change at once, as for a key: replies that read it wait for the commit, and a rebuild undoes it
   * if the record is lost. State that acts outside of replies, such as permissions, must wait
   * (R17).
   */
  default boolean changesAtCommit() {
    return false;
  }

  /** Whether every shard of a restored cluster starts with the {@link #restorable} rows. */
  default boolean survivesRestore() {
    return false;
  }

  /**
   * Selects and merges the rows for a restore; by default, it drops repetitions. The input may come
   * from several shards and from earlier results of this method. Does not use the instance's state.
   */
  default List<byte[]> restorable(List<byte[]> rows) throws IOException {
    return rows.stream().map(Bytes::wrap).distinct().map(Bytes::array).toList();
  }
}
