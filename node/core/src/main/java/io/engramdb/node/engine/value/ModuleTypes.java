package io.engramdb.node.engine.value;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The registered module types. Immutable. */
public final class ModuleTypes {
  public static final ModuleTypes NONE = new ModuleTypes(List.of());

  /** A cold key has one byte for its type. The module types follow the built-in ones. */
  private static final int FIRST_TAG = ValueCodec.tagOf(ValueType.MODULE);

  private static final int MAX_TAG = 0xFF;

  private final List<ModuleType> types;
  private final List<String> names;
  private final Map<String, ValueDivider> dividers;

  /** Throws {@link IllegalArgumentException} if two types have the same name. */
  public ModuleTypes(List<ModuleType> types) {
    this(types, Map.of());
  }

  /** The same with dividers, by their types' names. */
  public ModuleTypes(List<ModuleType> types, Map<String, ValueDivider> dividers) {
    this.types = List.copyOf(types);
    this.dividers = Map.copyOf(dividers);
    names = types.stream().map(ModuleType::name).toList();
    if (names.stream().distinct().count() < names.size()) {
      throw new IllegalArgumentException("a module type is registered twice: " + names);
    }
    if (FIRST_TAG + types.size() - 1 > MAX_TAG) {
      throw new IllegalArgumentException("too many module types: " + types.size());
    }
  }

  public boolean contains(String name) {
    return names.contains(name);
  }

  public @Nullable ModuleType find(String name) {
    int index = names.indexOf(name);
    return index < 0 ? null : types.get(index);
  }

  /** Whether the type has a divider, so that its values may exceed the value limit. */
  public boolean isDivisible(String name) {
    return dividers.containsKey(name);
  }

  public boolean isDivisible(@Nullable Value value) {
    return value instanceof ModuleValue module && isDivisible(module.moduleType().name());
  }

  /** The divider of a divisible type. */
  public ValueDivider dividerOf(String name) {
    return Objects.requireNonNull(dividers.get(name), name);
  }

  /** Extends {@link ValueCodec#tagOf} to a registered type. Valid only in this process. */
  public int tagOf(ModuleType type) {
    return FIRST_TAG + names.indexOf(type.name());
  }

  /** Returns null for the tag of a built-in type. */
  public @Nullable ModuleType ofTag(int tag) {
    return tag < FIRST_TAG ? null : types.get(tag - FIRST_TAG);
  }
}
