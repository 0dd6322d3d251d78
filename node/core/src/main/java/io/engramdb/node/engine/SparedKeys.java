package io.engramdb.node.engine;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.RoomMaker.SparedKey;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The keys that an eviction must not choose. */
@NullMarked
public interface SparedKeys {
  SparedKeys NONE = (_, _) -> false;

  boolean contains(int database, Entry entry);

  static SparedKeys of(Set<SparedKey> keys) {
    return keys.isEmpty()
        ? NONE
        : (database, entry) -> keys.contains(new SparedKey(database, Bytes.wrap(entry.key())));
  }
}
