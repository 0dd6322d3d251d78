package io.engramdb.node.checkpoint;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.base.UnsupportedFeatureVersionException;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.rdb.SavedStates;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The AUX fields that precede the first key of an RDB file. No checksum has covered them yet. */
@NullMarked
public final class FileHead {
  final SnapshotHead.Reader reader = new SnapshotHead.Reader();
  boolean hasKeys;

  private FileHead() {}

  public static FileHead read(Path file, KeyRing keys) throws IOException {
    return read(
        file.toString(),
        visitor -> {
          try (RdbReader in = RdbReader.open(file, keys, RdbLimits.DEFAULT, ModulePolicy.SKIP)) {
            in.read(visitor);
          }
        });
  }

  /** Reads a file up to its first key. The name is for error messages. */
  public static FileHead read(String name, LoadedSnapshot.File file) throws IOException {
    FileHead head = new FileHead();
    try {
      file.read(head.new Visitor());
    } catch (FirstKey _) {
      head.hasKeys = true;
    } catch (RdbException | UnsupportedFeatureVersionException e) {
      throw new IOException(name + ": " + e.getMessage(), e);
    }
    return head;
  }

  /** The rows of the states that change at execution. */
  public SavedStates states() {
    return reader.states();
  }

  /** The slots of which the file has all keys; null if it does not say. Call it only once. */
  public @Nullable SlotSet slots() {
    ShardSlots slots = reader.coveredSlots();
    SlotSet owned = slots.owned();
    ShardSlots.Move leaving = slots.leaving();
    return owned == null || leaving == null ? owned : owned.plus(leaving.slots());
  }

  private static final class FirstKey extends IOException {
    private static final long serialVersionUID = 1L;
  }

  private final class Visitor extends KeyVisitor {
    @Override
    public void aux(byte[] name, byte[] value) throws IOException {
      reader.aux(name, value);
    }

    @Override
    public void skippedModuleKey(RdbKey key, String module, long sizeBytes) throws IOException {
      throw new FirstKey();
    }

    @Override
    protected void begin(RdbKey key, Kind kind, long count) throws IOException {
      throw new FirstKey();
    }
  }
}
