package io.engramdb.node.server;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.txlog.ratis.LogCreation;
import java.io.IOException;

/** Creates a member's log ahead of its first start, which then needs no {@code log-create}. */
public final class NewLog {
  private NewLog() {}

  public static void create(Configuration configuration) throws ConfigException, IOException {
    LogCreation.create(LogSettings.of(configuration).log());
  }
}
