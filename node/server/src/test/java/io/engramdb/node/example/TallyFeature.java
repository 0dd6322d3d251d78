package io.engramdb.node.example;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.LoggedState;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.extension.ServerFeature;
import java.util.List;

/** Arrays of counters, with a unit for each shard and notes for the whole cluster. */
public final class TallyFeature implements ServerFeature {
  @Override
  public void declareDirectives(ConfigTable.Builder table) {
    table.integer(TallyLimits.MAX_AMOUNT, Long.MAX_VALUE, 0, Long.MAX_VALUE).clusterWide();
  }

  @Override
  public void followDirectives(ConfigScope config, ValueLimits limits) {
    config.followNumber(TallyLimits.MAX_AMOUNT, max -> TallyLimits.of(limits).maxAmount = max);
  }

  @Override
  public List<CommandFamily> commands(ValueLimits limits) {
    return List.of(new TallyCommands(TallyLimits.of(limits)));
  }

  @Override
  public List<ModuleType> valueTypes() {
    return List.of(Tally.TYPE);
  }

  @Override
  public List<LoggedState> newStates() {
    return List.of(new TallyUnit());
  }

  @Override
  public List<CatalogKind> catalogKinds() {
    return List.of(TallyCommands.NOTES);
  }

  @Override
  public List<CommandFamily> install(Host host) {
    EditCounter edits = new EditCounter();
    host.shard().changes().subscribe(edits);
    return List.of(EditQuery.serve(host, edits));
  }
}
