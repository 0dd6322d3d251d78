package io.engramdb.node.checkpoint;

import io.engramdb.node.command.KeyedState;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.rdb.RdbToKeyspace;
import io.engramdb.node.rdb.SeedFilter;
import io.engramdb.snapshot.rdb.ModuleSkippingVisitor;
import io.engramdb.snapshot.rdb.RdbKey;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Reads parts of a snapshot, for tools that need only its slots or a few of its keys. */
@NullMarked
public final class PartialSnapshot {
  private PartialSnapshot() {}

  /** Returns the shard's slots at the snapshot. Reads only the start of the file. */
  public static ShardSlots slots(LoadedSnapshot.File file) throws IOException {
    return readHead(file).coveredSlots();
  }

  /** Loads the replicated states and no keys. Reads only the start of the file. */
  public static void loadStates(LoadedSnapshot.File file, Keyspaces into) throws IOException {
    adopt(readHead(file), into);
  }

  /** Loads the replicated states, the function libraries and the selected keys. */
  public static void load(
      LoadedSnapshot.File file, Predicate<byte[]> selected, RdbToKeyspace loader, Keyspaces into)
      throws IOException {
    SnapshotHead.Reader head = new SnapshotHead.Reader();
    // They may be as large as all keys.
    head.states().ignore(KeyedState.allOf(into));
    SeedFilter filter = new SeedFilter(List.of(loader), Integer.MAX_VALUE, Long.MIN_VALUE);
    filter.route(key -> selected.test(key.name()) ? 0 : -1);
    filter.onAux(head::aux);
    file.read(filter);
    loader.end();
    into.endCommand();
    adopt(head, into);
  }

  private static void adopt(SnapshotHead.Reader head, Keyspaces into) throws IOException {
    head.states().moveInto(into.states());
    into.features().set(head.featureVersion());
  }

  private static SnapshotHead.Reader readHead(LoadedSnapshot.File file) throws IOException {
    SnapshotHead.Reader head = new SnapshotHead.Reader();
    try {
      file.read(
          new ModuleSkippingVisitor() {
            @Override
            public void aux(byte[] name, byte[] value) throws IOException {
              head.aux(name, value);
            }

            @Override
            protected void begin(RdbKey key, Kind kind, long count) throws IOException {
              throw new EndOfHead();
            }
          });
    } catch (EndOfHead expected) {
      // All AUX fields precede the first key.
    }
    return head;
  }

  private static final class EndOfHead extends IOException {
    private static final long serialVersionUID = 1L;
  }
}
