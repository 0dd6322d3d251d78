package io.engramdb.node.sketch.topk;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ModuleInfo;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.sketch.Sketches;
import java.util.List;

/** Registers top-k lists. */
public final class TopKFeature implements Feature {
  @Override
  public ModuleInfo module() {
    return Sketches.MODULE;
  }

  @Override
  public List<CommandFamily> commands(ValueLimits limits) {
    return List.of(new TopKCommands());
  }

  @Override
  public List<ModuleType> valueTypes() {
    return List.of(TopKValue.TYPE);
  }

  @Override
  public List<CommandError> replicatedErrors() {
    return List.of(TopKCommands.BAD_INCREMENT);
  }
}
