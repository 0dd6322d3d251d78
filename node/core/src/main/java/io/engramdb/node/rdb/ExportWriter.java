package io.engramdb.node.rdb;

import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.snapshot.rdb.ModuleItems;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.store.PlainExport;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * Writes an RDB file for another server. It loads each value whose type has an {@linkplain
 * Value#exported exported form}, builds its cache, and writes that form. One thread.
 */
@NullMarked
public final class ExportWriter extends PlainExport {
  private static final long HOLDING_STEP_BYTES = 4 << 20;
  private static final int STEPS_PER_SIGN_OF_LIFE = 256;
  private static final byte[] SIGN_OF_LIFE = "indexing".getBytes(StandardCharsets.US_ASCII);

  /** Grants the memory for a loaded value. */
  @FunctionalInterface
  public interface Memory {
    /** Sets the total, which is 0 when the value has been written. */
    void hold(long bytes) throws IOException;
  }

  private final ModuleTypes types;
  private final Memory memory;
  private final boolean hasWaitingReader;
  private long neededBytes;
  private long heldBytes;

  private ExportWriter(
      OutputStream out, int version, ModuleTypes types, Memory memory, boolean hasWaitingReader) {
    super(out, version, /* compresses= */ !hasWaitingReader);
    this.types = types;
    this.memory = memory;
    this.hasWaitingReader = hasWaitingReader;
  }

  /** For a tool, in which a value may take most of the heap. */
  public static ExportWriter ofFile(OutputStream out, int version, ModuleTypes types) {
    Memory heap =
        bytes -> {
          if (bytes > Runtime.getRuntime().maxMemory() / 4 * 3) {
            throw new IOException("a value is too large for the memory of this process");
          }
        };
    return new ExportWriter(out, version, types, heap, /* hasWaitingReader= */ false);
  }

  /** Sends AUX fields while it builds a cache, because a replica gives up after a long silence. */
  public static ExportWriter ofReplica(
      OutputStream out, int version, ModuleTypes types, Memory memory) {
    return new ExportWriter(out, version, types, memory, /* hasWaitingReader= */ true);
  }

  @Override
  public void largeModule(RdbKey key, String module, int encodingVersion, ModuleItems items)
      throws IOException {
    ModuleType type = types.find(module);
    if (type != null && encodingVersion == ModuleType.EXTENDED_ENCODING) {
      ModuleRdb.Input extension = new ModuleRdb.Input(items, _ -> {});
      int inner = Math.toIntExact(extension.readLong());
      var _ = extension.readString();
      super.largeModule(key, module, inner, items);
      return;
    }
    if (type == null || !type.hasExportedForm()) {
      super.largeModule(key, module, encodingVersion, items);
      return;
    }
    ModuleValue value = ModuleRdb.load(module, encodingVersion, items, types, this::reserve);
    // Half as much again is left for the temporaries of saving.
    hold(value.sizeBytes() / 2 * 3);
    for (long step = 1; value.needsUpkeep(); step++) {
      value.upkeep();
      if (hasWaitingReader && step % STEPS_PER_SIGN_OF_LIFE == 0) {
        aux(SIGN_OF_LIFE, new byte[0]);
        flush();
      }
    }
    ValueToRdb.say(key, value.exported(), this);
    neededBytes = 0;
    if (heldBytes > 0) {
      heldBytes = 0;
      memory.hold(0);
    }
  }

  private void reserve(long bytes) {
    neededBytes += bytes;
    try {
      hold(neededBytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void hold(long bytes) throws IOException {
    if (bytes > heldBytes + HOLDING_STEP_BYTES) {
      memory.hold(bytes);
      heldBytes = bytes;
    }
  }
}
