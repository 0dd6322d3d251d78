package io.engramdb.node.bloom;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ModuleInfo;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.sketch.Sketches;
import java.util.List;

/** Registers Bloom filters. */
public final class BloomFeature implements Feature {
  static final FeatureVersion REQUIRED_VERSION = FeatureVersion.EXTENSIONS;

  @Override
  public ModuleInfo module() {
    return Sketches.MODULE;
  }

  @Override
  public void declareDirectives(ConfigTable.Builder table) {
    BloomParameters.declare(table);
  }

  @Override
  public void followDirectives(ConfigScope config, ValueLimits limits) {
    BloomParameters.of(limits).follow(config);
  }

  @Override
  public List<CommandFamily> commands(ValueLimits limits) {
    return List.of(new BloomCommands(BloomParameters.of(limits)));
  }

  @Override
  public List<ModuleType> valueTypes() {
    return List.of(RedisScheme.TYPE, ValkeyScheme.TYPE);
  }

  @Override
  public List<CommandError> replicatedErrors() {
    return List.of(BloomCommands.FULL);
  }
}
