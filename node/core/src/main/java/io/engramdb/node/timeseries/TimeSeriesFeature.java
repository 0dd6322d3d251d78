package io.engramdb.node.timeseries;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ModuleInfo;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ValueDivider;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Feature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Registers time series. The search module adds {@link LabelCommands}, which need a whole node. */
public final class TimeSeriesFeature implements Feature {
  public static final ModuleInfo MODULE = new ModuleInfo("timeseries", 80800);

  static final FeatureVersion REQUIRED_VERSION = FeatureVersion.CLOCK_STEPS;

  @Override
  public ModuleInfo module() {
    return MODULE;
  }

  @Override
  public void declareDirectives(ConfigTable.Builder table) {
    SeriesParameters.declare(table);
  }

  @Override
  public void followDirectives(ConfigScope config, ValueLimits limits) {
    SeriesParameters.of(limits).follow(config);
  }

  @Override
  public List<CommandFamily> commands(ValueLimits limits) {
    return List.of(new SeriesCommands(SeriesParameters.of(limits)));
  }

  @Override
  public List<ModuleType> valueTypes() {
    return List.of(SeriesFormat.TYPE);
  }

  @Override
  public Map<String, ValueDivider> dividers() {
    return Map.of(SeriesFormat.NAME, SeriesParts::divide);
  }

  /** Engram sends the writes to a destination, which its target has made already. */
  @Override
  public List<CommandError> replicatedErrors() {
    return List.of(SeriesErrors.TOO_OLD);
  }

  /** Divides a TS.MADD by its keys, which may be on different shards here. */
  @Override
  public List<byte[][]> translateReplicated(byte[][] words, SourceModules modules) {
    if (words.length % 3 != 1 || !Args.of(words[0]).is(0, "TS.MADD")) {
      return List.of();
    }
    List<byte[][]> parts = new ArrayList<>();
    int start = 1;
    for (int at = 4; at <= words.length; at += 3) {
      if (at == words.length || !Arrays.equals(words[at], words[start])) {
        parts.add(
            Words.command(
                "TS.MADD", words[start], List.of(Arrays.copyOfRange(words, start + 1, at))));
        start = at;
      }
    }
    return parts.size() > 1 ? parts : List.of();
  }
}
