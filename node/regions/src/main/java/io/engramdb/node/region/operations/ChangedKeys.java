package io.engramdb.node.region.operations;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.engine.value.ByteRange;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The distinct keys that one command changes, in order. A single key needs no hash table. */
final class ChangedKeys {
  private @Nullable DatabaseKey last;
  private @Nullable Set<DatabaseKey> several;

  void add(int database, ByteRange key) {
    DatabaseKey previous = last;
    if (previous != null && previous.database() == database && matches(previous.array(), key)) {
      return;
    }
    DatabaseKey added = new DatabaseKey(database, Bytes.wrap(key.copy()));
    last = added;
    if (previous != null) {
      if (several == null) {
        several = new LinkedHashSet<>(List.of(previous));
      }
      several.add(added);
    }
  }

  private static boolean matches(byte[] name, ByteRange key) {
    int offset = key.offset();
    return Arrays.equals(name, 0, name.length, key.array(), offset, offset + key.length());
  }

  Collection<DatabaseKey> all() {
    if (several != null) {
      return several;
    }
    return last == null ? List.of() : List.of(last);
  }

  void clear() {
    last = null;
    several = null;
  }
}
