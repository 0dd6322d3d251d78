package io.engramdb.node.array;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ValueDivider;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Feature;
import java.util.List;
import java.util.Map;

/** Registers arrays. They are a core type of Redis, so no module is listed. */
public final class ArrayFeature implements Feature {
  @Override
  public List<CommandFamily> commands(ValueLimits limits) {
    return List.of(new ArrayCommands());
  }

  @Override
  public List<ModuleType> valueTypes() {
    return List.of(ArrayValue.TYPE);
  }

  @Override
  public Map<String, ValueDivider> dividers() {
    return Map.of(ArrayValue.TYPE.name(), ArrayValue::divide);
  }
}
