package io.engramdb.node.sketch.cuckoo;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.LogText;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ModuleInfo;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.sketch.ChunkedArrays;
import io.engramdb.node.sketch.Sketches;
import java.io.IOException;
import java.util.List;

/** Registers cuckoo filters. */
public final class CuckooFeature implements Feature {
  private static final String LOADCHUNK = "CF.LOADCHUNK";

  @Override
  public ModuleInfo module() {
    return Sketches.MODULE;
  }

  @Override
  public void declareDirectives(ConfigTable.Builder table) {
    CuckooParameters.declare(table);
  }

  @Override
  public void followDirectives(ConfigScope config, ValueLimits limits) {
    CuckooParameters.of(limits).follow(config);
  }

  @Override
  public List<CommandFamily> commands(ValueLimits limits) {
    return List.of(new CuckooCommands(CuckooParameters.of(limits)));
  }

  @Override
  public List<ModuleType> valueTypes() {
    return List.of(CuckooValue.TYPE);
  }

  /** RedisBloom replicates the header of a filter that it loads in chunks, but not its data. */
  @Override
  public List<byte[][]> translateReplicated(byte[][] words, SourceModules modules)
      throws IOException {
    if (words.length == 4
        && words[0].length == LOADCHUNK.length()
        && Args.of(words[0]).is(0, LOADCHUNK)
        && Args.of(words[2]).longOr(0, 0) == ChunkedArrays.HEADER_CURSOR
        && !modules.isEngram()) {
      modules.warn(
          "the source does not replicate the data of CF.LOADCHUNK, so the cuckoo filter "
              + LogText.of(Bytes.wrap(words[1]))
              + " lacks its items until the next full copy");
    }
    return List.of();
  }
}
