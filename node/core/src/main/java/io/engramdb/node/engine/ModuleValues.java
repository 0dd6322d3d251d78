package io.engramdb.node.engine;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.ModuleValue;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The module types that one {@link Keyspaces} may hold, and the values of them that a snapshot
 * shares. Shard thread only, except for {@link #types}.
 */
public final class ModuleValues {
  private final Map<ModuleValue, Runnable> shared = new WeakHashMap<>();
  private ModuleTypes types = ModuleTypes.NONE;

  /** Sets the types, before the databases are used. */
  public void register(ModuleTypes registered) {
    types = registered;
  }

  public ModuleTypes types() {
    return types;
  }

  /** Runs the action once, before the next edit of the value, unless it is released by then. */
  public void share(ModuleValue value, Runnable beforeEdit) {
    shared.put(value, beforeEdit);
  }

  public void releaseShared() {
    shared.clear();
  }

  void beforeEdit(Entry entry) {
    if (!shared.isEmpty()) {
      unshare(entry.moduleValue());
    }
  }

  /** Runs the action of a shared value now. */
  public void unshare(@Nullable ModuleValue value) {
    Runnable action = shared.remove(value);
    if (action != null) {
      action.run();
    }
  }

  /** No node could load a snapshot with a value of an unregistered type. */
  void checkRegistered(ModuleValue value) {
    String name = value.moduleType().name();
    if (!types.contains(name)) {
      Invariant.check(false, "no feature registers the module type " + name);
    }
  }
}
