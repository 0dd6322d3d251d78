package io.engramdb.node.sketch.countmin;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ModuleInfo;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.sketch.Sketches;
import java.util.List;

/** Registers count-min sketches. */
public final class CountMinFeature implements Feature {
  @Override
  public ModuleInfo module() {
    return Sketches.MODULE;
  }

  @Override
  public List<CommandFamily> commands(ValueLimits limits) {
    return List.of(new CountMinCommands());
  }

  @Override
  public List<ModuleType> valueTypes() {
    return List.of(CountMinValue.TYPE);
  }

  @Override
  public List<CommandError> replicatedErrors() {
    return List.of(CountMinCommands.OVERFLOW);
  }
}
