package io.engramdb.node.base;

import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Shrinks the data when a request does not fit into the {@link MemoryBudget}. Shard thread only.
 */
@NullMarked
public interface RoomMaker {

  /** The room maker of a budget whose data never yield. */
  RoomMaker NONE =
      new RoomMaker() {
        @Override
        public boolean isActive() {
          return false;
        }

        @Override
        public boolean isUnfinished() {
          return false;
        }

        @Override
        public Result makeRoom(Shortage shortage) {
          return Result.IMPOSSIBLE;
        }
      };

  /** A key of one database. */
  record SparedKey(int database, Bytes name) {}

  /**
   * What one request needs.
   *
   * @param ownBytes the {@linkplain MemoryBudget#workingBytes working memory} that it would need if
   *     it were alone
   * @param availableBytes what must be {@linkplain MemoryBudget#availableBytes available} now
   * @param excessDataBytes by how much the data must shrink to stay below their ceiling
   * @param mayWait whether the request can ask again after {@link Result#UNFINISHED}
   * @param spared the keys that it uses, which are not evicted for it
   */
  record Shortage(
      long ownBytes,
      long availableBytes,
      long excessDataBytes,
      boolean mayWait,
      Set<SparedKey> spared) {

    /** The shortage of a buffer, which uses no keys. */
    public static Shortage ofBuffer(long ownBytes, long availableBytes, boolean mayWait) {
      return new Shortage(ownBytes, availableBytes, 0, mayWait, Set.of());
    }
  }

  /** What came of a shortage. */
  enum Result {
    /** The data have shrunk, so the request should be tried again. */
    MADE,
    /** The data have shrunk in part; other clients are served before the rest follows. */
    UNFINISHED,
    /** Shrinking the data cannot help. */
    IMPOSSIBLE
  }

  /** Whether the node's role and configuration let the data yield. */
  boolean isActive();

  /** Whether they may yield by eviction, and not only by moving to a flash tier. */
  default boolean evicts() {
    return false;
  }

  /** Whether the last attempt has ended with {@link Result#UNFINISHED}. */
  boolean isUnfinished();

  /** Frees the memory. While a command is executing, the result is {@link Result#IMPOSSIBLE}. */
  Result makeRoom(Shortage shortage);
}
