package io.engramdb.node.sketch.tdigest;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ModuleInfo;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.sketch.Sketches;
import java.util.List;

/** Registers t-digests. */
public final class TDigestFeature implements Feature {
  @Override
  public ModuleInfo module() {
    return Sketches.MODULE;
  }

  @Override
  public List<CommandFamily> commands(ValueLimits limits) {
    return List.of(new TDigestWrites(), new TDigestQueries());
  }

  @Override
  public List<ModuleType> valueTypes() {
    return List.of(TDigestValue.TYPE);
  }
}
