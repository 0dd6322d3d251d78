package io.engramdb.node.importer;

import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.feature.Features;
import io.engramdb.node.replication.SourceLink;
import java.util.Set;

/**
 * The keys that the newest commands of a source's shard have written and not deleted, with the
 * target's database numbers. One thread at a time.
 */
final class RecentWrites {
  static final long MAX_BYTES = 8 << 20;
  private static final Set<String> DELETIONS = Set.of("DEL", "UNLINK");

  private final CommandKeys commands = new CommandKeys(Features.installed());
  private final KeySet keys = new KeySet(MAX_BYTES);

  void add(int database, byte[][] words) {
    boolean deletes = DELETIONS.contains(SourceLink.name(words));
    commands.visitWrittenKeys(
        database,
        words,
        (name, keyDatabase) -> {
          Key key = new Key(keyDatabase, name);
          keys.remove(key);
          while (!deletes && key.heapBytes() <= MAX_BYTES && !keys.add(key)) {
            keys.take(1);
          }
        });
  }

  boolean contains(int database, byte[] name) {
    return keys.contains(new Key(database, name));
  }
}
