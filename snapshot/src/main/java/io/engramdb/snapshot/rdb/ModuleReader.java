package io.engramdb.snapshot.rdb;

import io.engramdb.snapshot.rdb.ModuleData.Item;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads or steps over what modules write. Their items say their own sizes, so that is exact without
 * knowing the module.
 */
final class ModuleReader {
  static final int END = 0;
  private static final int SIGNED = 1;
  static final int UNSIGNED = 2;
  static final int FLOAT = 3;
  static final int DOUBLE = 4;
  static final int STRING = 5;

  /** What says whose data hangs on a key. */
  private static final int MODULES_MARK_BYTES = 4;

  static final int NAME_CHARS = 9;
  static final int VERSION_BITS = 10;
  static final int BITS_PER_CHAR = 6;
  static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

  private final RdbInput input;
  private final ModulePolicy policy;
  private Predicate<String> accepted = _ -> false;
  private Predicate<String> acceptedAux = _ -> false;
  private long skippedKeys;

  /** The offset of metadata that will be refused once its key is known, or -1. */
  private long refusedMetadata = -1;

  ModuleReader(RdbInput input, ModulePolicy policy) {
    this.input = input;
    this.policy = policy;
  }

  /** The values of these modules are read; the policy applies to all others. */
  void accept(Predicate<String> modules) {
    accepted = modules;
  }

  void acceptAux(Predicate<String> modules) {
    acceptedAux = modules;
  }

  /** A module's value: its id, then items. */
  void key(RdbKey key, RdbVisitor visitor, RdbLimits limits) throws IOException {
    long start = input.offset();
    long id = input.readLength();
    String module = name(id);
    if (accepted.test(module)) {
      deliver(key, module, encodingVersion(id), new StoredItems(), visitor, limits);
      return;
    }
    refuseIfAsked(start, "a value of", id);
    skipItems();
    skippedKeys++;
    visitor.skippedModuleKey(key, module, input.offset() - start);
  }

  /** An array counts as a module's value here, although Redis needs no module for it. */
  void array(RdbKey key, RdbVisitor visitor, RdbLimits limits) throws IOException {
    long start = input.offset();
    ModuleItems items = new ArrayReader(input);
    if (accepted.test(ArrayReader.MODULE)) {
      deliver(key, ArrayReader.MODULE, 0, items, visitor, limits);
      return;
    } else if (policy == ModulePolicy.FAIL) {
      throw input.fault(RdbFault.MODULE, start, "an array can't be read");
    }
    items.drainTo(ModuleSink.DISCARD);
    skippedKeys++;
    visitor.skippedModuleKey(key, ArrayReader.MODULE, input.offset() - start);
  }

  long skippedKeys() {
    return skippedKeys;
  }

  /**
   * A module's data outside of keys: its id, when it is to be loaded, then items. The values of an
   * accepted module are complete without it.
   */
  void aux(RdbVisitor visitor) throws IOException {
    long start = input.offset();
    long id = input.readLength();
    boolean wanted = acceptedAux.test(name(id));
    if (!wanted && !accepted.test(name(id))) {
      refuseIfAsked(start, "auxiliary data of", id);
    }
    long kind = input.readLength();
    if (kind != UNSIGNED) {
      throw input.fault(RdbFault.MALFORMED, start, "data of a module lacks its time of loading");
    }
    input.readLength();
    if (wanted) {
      StoredItems items = new StoredItems();
      visitor.moduleAux(name(id), encodingVersion(id), items);
      if (!items.ended) {
        skipItems();
      }
    } else {
      skipItems();
      visitor.skippedModuleAux(name(id), input.offset() - start);
    }
  }

  private final class StoredItems implements ModuleItems {
    boolean ended;

    @Override
    public @Nullable Item next() throws IOException {
      int opcode = ended ? END : readOpcode();
      ended = opcode == END;
      return ended ? null : readItem(opcode);
    }
  }

  /** What modules have attached to a key: how many, then for each four bytes and items. */
  void keyMetadata() throws IOException {
    long start = input.offset();
    if (policy == ModulePolicy.FAIL) {
      refusedMetadata = start;
    }
    long count = input.readCount(MODULES_MARK_BYTES + 1);
    for (long i = 0; i < count; i++) {
      input.skip(MODULES_MARK_BYTES);
      skipItems();
    }
  }

  /** Call once the name of a key has been read, so that the refusal can name it. */
  void checkMetadata() throws RdbException {
    if (refusedMetadata >= 0) {
      throw input.fault(
          RdbFault.MODULE, refusedMetadata, "what a module has attached to a key can't be read");
    }
  }

  private void refuseIfAsked(long start, String what, long id) throws RdbException {
    if (policy == ModulePolicy.FAIL) {
      int version = encodingVersion(id);
      throw input.fault(
          RdbFault.MODULE,
          start,
          what + " module \"" + name(id) + "\" (its encoding " + version + ") can't be read");
    }
  }

  private int readOpcode() throws IOException {
    long start = input.offset();
    long opcode = input.readLength();
    if (opcode < END || opcode > STRING) {
      throw input.fault(RdbFault.MALFORMED, start, "data of a module has an undefined item");
    }
    return (int) opcode;
  }

  private void skipItems() throws IOException {
    for (int opcode = readOpcode(); opcode != END; opcode = readOpcode()) {
      switch (opcode) {
        case SIGNED, UNSIGNED -> input.readLength();
        case FLOAT -> input.skip(Float.BYTES);
        case DOUBLE -> input.skip(Double.BYTES);
        default -> input.skipString();
      }
    }
  }

  /** Reads all items of a value, and passes them on whole or one by one, as the visitor asks. */
  private void deliver(
      RdbKey key,
      String module,
      int encodingVersion,
      ModuleItems items,
      RdbVisitor visitor,
      RdbLimits limits)
      throws IOException {
    long wholeBytes = visitor.wholeModuleBytes(module);
    List<Item> held = new ArrayList<>();
    long heldBytes = 0;
    int longest = 0;
    for (Item item = items.next(); item != null; item = items.next()) {
      held.add(item);
      heldBytes += item.heapBytes();
      if (heldBytes > wholeBytes) {
        ModuleItems all = new LargeItems(new ArrayDeque<>(held), items, limits.valueSizeBytes());
        held.clear();
        visitor.largeModule(key, module, encodingVersion, all);
        all.drainTo(ModuleSink.DISCARD);
        return;
      }
      // Items that are in memory at once have the limit of one string together.
      checkSize(heldBytes, Math.min(limits.stringSizeBytes(), limits.valueSizeBytes()));
      // The string buffer already accounts for the longest one.
      input.memory().retain((long) ModuleData.ITEM_BYTES + Math.min(item.blobBytes(), longest));
      longest = Math.max(longest, item.blobBytes());
    }
    visitor.module(key, new ModuleData(module, encodingVersion, held));
  }

  private void checkSize(long bytes, long maxBytes) throws RdbException {
    if (bytes > maxBytes) {
      throw input.fault(
          RdbFault.LIMIT,
          input.offset(),
          "a value is longer than the limit of " + maxBytes + " bytes");
    }
  }

  /** The items that were held, and then the unread ones. */
  private final class LargeItems implements ModuleItems {
    private final Queue<Item> held;
    private final ModuleItems unread;
    private final long maxBytes;
    private long totalBytes;

    LargeItems(Queue<Item> held, ModuleItems unread, long maxBytes) {
      this.held = held;
      this.unread = unread;
      this.maxBytes = maxBytes;
    }

    @Override
    public @Nullable Item next() throws IOException {
      Item item = held.isEmpty() ? unread.next() : held.remove();
      totalBytes += item == null ? 0 : item.heapBytes();
      checkSize(totalBytes, maxBytes);
      return item;
    }
  }

  private Item readItem(int opcode) throws IOException {
    return switch (opcode) {
      case SIGNED, UNSIGNED -> new ModuleData.Int64(input.readLength());
      case FLOAT -> new ModuleData.Float32(Float.intBitsToFloat((int) input.readLittle(4)));
      case DOUBLE -> new ModuleData.Float64(Double.longBitsToDouble(input.readLittle(8)));
      default -> new ModuleData.Blob(input.readString());
    };
  }

  static int encodingVersion(long id) {
    return (int) id & (1 << VERSION_BITS) - 1;
  }

  static String name(long id) {
    StringBuilder name = new StringBuilder(NAME_CHARS);
    for (int i = NAME_CHARS - 1; i >= 0; i--) {
      int bits = (int) (id >>> VERSION_BITS + BITS_PER_CHAR * i) & (1 << BITS_PER_CHAR) - 1;
      name.append(ALPHABET.charAt(bits));
    }
    return name.toString();
  }
}
