package io.engramdb.node.json;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ModuleInfo;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Feature;
import java.io.IOException;
import java.util.List;

/** Registers the JSON commands and the value type {@code ReJSON-RL}. */
public final class JsonFeature implements Feature {
  @Override
  public ModuleInfo module() {
    return new ModuleInfo("ReJSON", 80800);
  }

  @Override
  public void declareDirectives(ConfigTable.Builder table) {
    JsonParameters.declare(table);
  }

  @Override
  public void followDirectives(ConfigScope config, ValueLimits limits) {
    JsonParameters.of(limits).follow(config);
  }

  @Override
  public List<CommandFamily> commands(ValueLimits limits) {
    return List.of(new JsonCommands(JsonParameters.of(limits), Layout.DEFAULT));
  }

  @Override
  public List<ModuleType> valueTypes() {
    return List.of(JsonDocument.TYPE);
  }

  @Override
  public List<byte[][]> translateReplicated(byte[][] words, SourceModules modules)
      throws IOException {
    return SourceWrites.translate(words, modules);
  }
}
