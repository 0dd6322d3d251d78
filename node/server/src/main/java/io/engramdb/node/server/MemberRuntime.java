package io.engramdb.node.server;

import io.engramdb.node.config.ConfigException;
import java.io.IOException;

/** A member of a shard within a process. One thread starts, maintains and closes it. */
interface MemberRuntime {

  /** How often the owner calls {@link #maintain}. */
  long MAINTENANCE_INTERVAL_MS = 100;

  void start() throws ConfigException, IOException;

  /** Does periodic work that may block. */
  void maintain() throws ConfigException, IOException;

  /** Transfers leadership, closes the log and reports to the {@link MemberExit}. Any thread. */
  void stop();

  /** Releases ports, threads and memory, without a leadership transfer. Idempotent. */
  void close();
}
