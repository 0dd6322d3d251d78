package io.engramdb.node.rdb;

import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbRefusal;
import io.engramdb.snapshot.tool.KnownModules;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Loads the module values of a file outside of a shard, one at a time. Thread-safe. */
@NullMarked
public final class ModuleDecoder implements KnownModules {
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

  /** Returns the value in its type's current encoding. */
  ModuleData convert(ModuleData data) throws RdbRefusal {
    return ModuleRdb.save(load(data));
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
