package io.engramdb.node.command;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * The keys that a request may create beside its first key, although it does not name them.
 * Transactions across shards lock them, and other requests wait for those locks.
 */
@NullMarked
public record CreatedKeys(Function<Args, List<byte[]>> names) implements CommandTrait {
  public static final CreatedKeys NONE = new CreatedKeys(_ -> List.of());
}
