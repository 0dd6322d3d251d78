package io.engramdb.node.engine;

import io.engramdb.node.base.Bytes;
import org.jspecify.annotations.NullMarked;

/** The name of a key in one database. The key need not exist. */
@NullMarked
public record DatabaseKey(int database, Bytes name) {
  public static DatabaseKey of(int database, Entry entry) {
    return new DatabaseKey(database, Bytes.wrap(entry.key()));
  }
}
