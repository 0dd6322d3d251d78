package io.engramdb.node.engine;

import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ModuleValue} that knows its key: its database indexes it, and it may refer to other
 * keys, which must be on the same shard. Shard thread only.
 */
@NullMarked
public interface LinkedValue {

  /** Creates the index for all values of this type in one database. */
  ValueIndex newIndex();

  /** The keys that it refers to. They may have been deleted since. */
  List<byte[]> linkedKeys();

  /** A copy that knows no key and refers to none. */
  ModuleValue unlinked();

  /**
   * Updates the values that refer to this one, after RENAME or MOVE has removed it from its key.
   *
   * @param newKey null if it leaves the database
   */
  void relink(Keyspace database, byte @Nullable [] newKey);

  /** The value as COPY, DUMP and MIGRATE take it. */
  static Value withoutLinks(Value value) {
    return value instanceof LinkedValue linked ? linked.unlinked() : value;
  }

  /** Whether it refers to a key of another shard. */
  default boolean leavesShard(Keyspace database) {
    return linkedKeys().stream().anyMatch(database::isHidden);
  }
}
