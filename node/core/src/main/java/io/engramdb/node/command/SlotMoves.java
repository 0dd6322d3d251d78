package io.engramdb.node.command;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.engine.StateChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Port: moves slots between the shards of a cluster. Implemented by the wiring. Shard thread only;
 * nothing here blocks.
 */
public interface SlotMoves {
  /** Replaces OK as the reply to a release, if the shard {@link #hasJoinedSlots}. */
  String JOINED = "JOINED";

  /** Where there are no other shards. */
  SlotMoves NONE =
      new SlotMoves() {
        @Override
        public void begin(Move move) {
          throw new IllegalStateException("there are no other shards");
        }

        @Override
        public int cancel(@Nullable String id) {
          return 0;
        }

        @Override
        public List<Task> tasks() {
          return List.of();
        }

        @Override
        public void changed() {}

        @Override
        public @Nullable StateChange dependencyOn(String shard, long index) {
          return null;
        }

        @Override
        public boolean hasJoinedSlots() {
          return false;
        }
      };

  /**
   * Slots that this node has brought here, or is bringing, as its primary.
   *
   * @param source id of the shard that has, or had, them
   * @param state copying, completed, canceled or failed
   * @param lastError empty if there was none
   * @param endedMs 0 while it runs, as for {@code pausedMs}
   * @param pausedMs how long nobody could be answered about their keys
   */
  record Task(
      String id,
      SlotSet slots,
      String source,
      String state,
      String lastError,
      long createdMs,
      long startedMs,
      long endedMs,
      long pausedMs) {}

  /** Begins to bring slots here that the log calls arriving. */
  void begin(Move move);

  /**
   * Gives up what runs.
   *
   * @param id null for whatever it is
   * @return how many tasks are given up
   */
  int cancel(@Nullable String id);

  /** The newest ones, in the order in which they began. */
  List<Task> tasks();

  /** A command has changed which slots the shard has. */
  void changed();

  /**
   * The change that tells a restore that the rest of this log needs another shard's log up to an
   * index. Null if the feature version has no such change.
   */
  @Nullable StateChange dependencyOn(String shard, long index);

  /** Whether one request may have written one of this shard's slots together with another. */
  boolean hasJoinedSlots();
}
