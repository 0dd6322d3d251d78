package io.engramdb.snapshot.rdb;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A visitor that needs no items of module values, so that a reader holds none for it. */
@NullMarked
public abstract class ModuleSkippingVisitor extends KeyVisitor {
  /** A module value of any size. */
  protected void beginModule(RdbKey key, String module) throws IOException {
    begin(key, Kind.MODULE, 1);
  }

  @Override
  public final void module(RdbKey key, ModuleData data) throws IOException {
    beginModule(key, data.module());
  }

  @Override
  public final long wholeModuleBytes(String module) {
    return 0;
  }

  @Override
  public final ModuleSink beginLargeModule(RdbKey key, String module, int encodingVersion)
      throws IOException {
    beginModule(key, module);
    return ModuleSink.DISCARD;
  }
}
