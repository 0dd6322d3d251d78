package io.engramdb.node.engine;

import io.engramdb.node.base.Bytes;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The name of a key in one database. The key need not exist. */
@NullMarked
public record DatabaseKey(int database, Bytes name) {
  public static DatabaseKey of(int database, Entry entry) {
    return new DatabaseKey(database, Bytes.wrap(entry.key()));
  }

  // The generated methods use method handles, which are slow until they are fully compiled.
  @Override
  public int hashCode() {
    return 31 * database + name.hashCode();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof DatabaseKey key && database == key.database && name.equals(key.name);
  }
}
