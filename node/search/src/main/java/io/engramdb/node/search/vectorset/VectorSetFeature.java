package io.engramdb.node.search.vectorset;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ModuleInfo;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ValueDivider;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Feature;
import java.util.List;
import java.util.Map;

/** Registers vector sets. */
public final class VectorSetFeature implements Feature {

  @Override
  public ModuleInfo module() {
    return new ModuleInfo("vectorset", 1);
  }

  @Override
  public List<CommandFamily> commands(ValueLimits limits) {
    return List.of(new WriteCommands(), new ReadCommands(), new SimilarityCommand());
  }

  @Override
  public List<ModuleType> valueTypes() {
    return List.of(VectorSetValue.TYPE);
  }

  @Override
  public Map<String, ValueDivider> dividers() {
    return Map.of(VectorSetValue.TYPE.name(), LoadRequest::divide);
  }
}
