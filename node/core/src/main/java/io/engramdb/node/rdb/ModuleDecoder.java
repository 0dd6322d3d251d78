package io.engramdb.node.rdb;

import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleItems;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbRefusal;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.tool.KnownModules;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Loads the module values of a file outside of a shard, one at a time. Thread-safe. */
@NullMarked
public final class ModuleDecoder implements KnownModules {
  /** A divisible value is loaded only if its items take at most this fraction of the memory. */
  private static final int WHOLE_VALUE_DIVISOR = 12;

  /** Below the limit of one string, which also applies to a whole value. */
  private static final long MAX_WHOLE_VALUE_BYTES = 256 << 20;

  private final ModuleTypes types;
  private final Set<String> auxTypes;
  private final long maxBytes;

  /** A value may take most of this process's heap. */
  public ModuleDecoder(ModuleTypes types) {
    this(types, Runtime.getRuntime().maxMemory() / 4 * 3);
  }

  /** Refuses a value whose loader requests more than {@code maxBytes} in total. */
  public ModuleDecoder(ModuleTypes types, long maxBytes) {
    this(types, Set.of(), maxBytes);
  }

  private ModuleDecoder(ModuleTypes types, Set<String> auxTypes, long maxBytes) {
    this.types = types;
    this.auxTypes = auxTypes;
    this.maxBytes = maxBytes;
  }

  /** Returns a decoder that also accepts these modules' data outside of keys. */
  public ModuleDecoder withAux(Set<String> names) {
    return new ModuleDecoder(types, names, maxBytes);
  }

  @Override
  public boolean containsAux(String name) {
    return auxTypes.contains(name);
  }

  @Override
  public boolean contains(String name) {
    return types.contains(name);
  }

  @Override
  public void check(ModuleData data) throws RdbRefusal {
    load(data);
  }

  @Override
  public byte @Nullable [] describe(ModuleData data) throws RdbRefusal {
    return load(data).describe();
  }

  @Override
  public long wholeValueBytes(String name) {
    return types.isDivisible(name)
        ? Math.min(maxBytes / WHOLE_VALUE_DIVISOR, MAX_WHOLE_VALUE_BYTES)
        : Long.MAX_VALUE;
  }

  /** The type's divider validates the items, because it needs no memory for the whole value. */
  @Override
  public void checkLarge(String name, int encodingVersion, ModuleItems items) throws IOException {
    new ModuleDivision(types, _ -> {}).divide(new byte[0], name, encodingVersion, items);
  }

  /** Passes the value on in its type's current encoding, and returns it. */
  ModuleValue convert(RdbKey key, ModuleData data, RdbVisitor to) throws IOException {
    ModuleValue value = load(data);
    ModuleRdb.write(key, value, to);
    return value;
  }

  private ModuleValue load(ModuleData data) throws RdbRefusal {
    long[] reservedBytes = {0};
    try {
      return ModuleRdb.load(
          data,
          types,
          bytes -> {
            reservedBytes[0] += bytes;
            if (reservedBytes[0] > maxBytes) {
              throw new TooLarge();
            }
          });
    } catch (TooLarge _) {
      throw new RdbRefusal(RdbFault.LIMIT, "a value is too large for the memory of this process");
    }
  }

  private static final class TooLarge extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }
}
