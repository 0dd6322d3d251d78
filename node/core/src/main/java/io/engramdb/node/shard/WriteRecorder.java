package io.engramdb.node.shard;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.OperationRecorder;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Follows the commands of clients, to derive the operations that other clusters run. A transaction
 * or script calls these methods again for each of its commands. Shard thread only.
 */
@NullMarked
public interface WriteRecorder extends OperationRecorder, KeyChangeListener {

  /** Why the command cannot be recorded, or null. */
  @Nullable CommandError refuse(CommandSpec spec);

  /**
   * A script or transaction begins. Until {@link #releaseEvictions}, evictions are logged before
   * it, so their operations must precede its own.
   *
   * @return how many keys may be evicted in that way
   */
  default int reserveEvictions() {
    return 0;
  }

  /** The script or transaction has ended. */
  default void releaseEvictions() {}

  /** The handler runs next. Throws to refuse the command. */
  void starting(CommandSpec spec, Args args, int database);

  /** The handler has returned normally. Throws if there is no memory for the operations. */
  void succeeded();

  /** The command has ended, successfully or not, and all its effects are recorded. */
  void ended();
}
