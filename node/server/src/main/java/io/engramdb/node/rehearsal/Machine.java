package io.engramdb.node.rehearsal;

import java.io.IOException;

/** The resources that a rehearsal takes from everything else on the machine. */
interface Machine {
  /** Without it, the write path reaches its final speed after a few hundred records. */
  boolean hasOptimizingCompiler();

  /** Throws if the process is too close to a limit to hold a scratch shard. */
  void checkLimits() throws IOException;

  /** Waits that long, and returns how many of the CPUs that this process may use were idle. */
  double measureIdleCpus(long durationMs) throws IOException;

  /** The CPU time of the whole process so far. */
  long processCpuMs() throws IOException;
}
