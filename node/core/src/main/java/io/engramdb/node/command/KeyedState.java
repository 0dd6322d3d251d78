package io.engramdb.node.command;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.ReplicatedState;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A replicated state that belongs to keys, and so may be as large as they are. Snapshots save it in
 * slices, and slot moves carry it along. It changes at execution, through effects of its own that
 * have no row in the command table.
 */
@NullMarked
public interface KeyedState extends ReplicatedState {

  /** Receives the rows of a {@link Walk}, also in the middle of a command. */
  interface RowSink {
    void add(byte[] row);

    /**
     * Adds rows that are too large to encode on the shard thread.
     *
     * @param rows may be called later, on any thread
     * @param heapBytes what it holds until then
     */
    void addLater(Rows rows, long heapBytes);
  }

  /** Rows that must be loaded in their order. */
  @FunctionalInterface
  interface Rows {
    void writeTo(Consumer<byte[]> sink);
  }

  /** Emits the rows as they were when it began, while the state keeps changing. */
  interface Walk {
    /** Emits about that many rows, and returns true once all are out. */
    boolean step(int rows);

    /** Emits nothing more. */
    void abandon();
  }

  /** Replaces a state with the rows of a snapshot, which need not fit into memory together. */
  interface Loader {
    /** May run on another thread than the one that loads the keys. */
    void add(byte[] row);

    /** Follows the last row and the last key. */
    void finish();
  }

  static List<KeyedState> allOf(Keyspaces keyspaces) {
    return keyspaces.states().all().stream()
        .filter(KeyedState.class::isInstance)
        .map(KeyedState.class::cast)
        .toList();
  }

  /** Returns the state that an effect belongs to, or null. Any thread. */
  static @Nullable KeyedState ownerOf(Args effect, List<KeyedState> states) {
    for (int i = 0; i < states.size(); i++) {
      if (states.get(i).owns(effect)) {
        return states.get(i);
      }
    }
    return null;
  }

  /** Whether this is one of its effects. Any thread. */
  boolean owns(Args effect);

  /** Returns the part of its effect that concerns these slots, or null. Any thread. */
  @Nullable Args restrict(Args effect, SlotSet slots);

  /** Returns the effect that adds an exported row to another shard's state. Any thread. */
  byte[][] effectOfRow(byte[] row);

  /** Applies one of its effects, from the log or from the source of a slot move. */
  void apply(int database, Args effect, CommandTable table);

  /** The latest time that the state refers to. A shard that imports it must pass that time. */
  long latestLogTime();

  /** Lets a primary log what the next owner of these slots must know. */
  void beforeRelease(SlotSet slots, long nowMs, EffectRecorder effects);

  Loader beginLoad();

  /**
   * Begins a walk, and ends an earlier one.
   *
   * @param exported the slots of an export; null for a snapshot
   */
  Walk beginWalk(@Nullable SlotSet exported, RowSink sink);
}
