package io.engramdb.node.feature;

import io.engramdb.node.config.ConfigTable;

/** Adds the directives of the installed features to {@link ConfigTable#standard}. */
public final class InstalledDirectives implements ConfigTable.Extension {
  @Override
  public void declare(ConfigTable.Builder table) {
    Features.installed().declareDirectives(table);
  }
}
