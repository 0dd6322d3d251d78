package io.engramdb.node.server;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.MemorySizing;
import io.engramdb.node.base.NativeBudget;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.feature.Features;
import io.engramdb.node.spreading.ProcessHealth;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the members of one process share: its features, heap, file locks and health.
 *
 * <p>The heap is divided into equal, fixed shares. A replica cannot refuse what its primary has
 * accepted, so its memory must not depend on the load of the shards beside it. Thread-safe.
 */
final class NodeRuntime {

  private static final long MIN_SHARE_BYTES = 128L << 20;
  private static final long MIN_VOTER_SHARE_BYTES = 64L << 20;

  /** The launcher sets it to the limit of the process's cgroup, if there is one. */
  private static final String MEMORY_LIMIT_PROPERTY = "engram.memoryLimitMb";

  private final ProcessHealth health = new ProcessHealth();
  private final Features features;
  private final int shares;
  private final long shareBytes;
  private final long nativeShareBytes;

  /** The pool without a directive or a flash tier; 0 for all that the limit leaves. */
  private final long defaultPoolBytes;

  private final ReplicaWatch replicas;
  private final Map<Path, Path> memberFilesByDirectory = new ConcurrentHashMap<>();

  /** Divides the heap of this JVM. */
  NodeRuntime(int shares) {
    this(shares, Runtime.getRuntime().maxMemory());
  }

  NodeRuntime(int shares, long heapBytes) {
    this(shares, heapBytes, Features.installed());
  }

  NodeRuntime(int shares, long heapBytes, Features features) {
    this.features = features;
    this.shares = shares;
    shareBytes = heapBytes / shares;
    Long limitMb = Long.getLong(MEMORY_LIMIT_PROPERTY);
    nativeShareBytes =
        limitMb == null
            ? NativeBudget.UNLIMITED
            : NativeBudget.shareOf(limitMb << 20, heapBytes, shares);
    defaultPoolBytes =
        limitMb != null && shares == 1 && MemorySizing.leavesSmallPool(limitMb << 20, heapBytes)
            ? MemorySizing.poolBytes(limitMb << 20)
            : 0;
    replicas = new ReplicaWatch(nativeShareBytes, System::nanoTime);
  }

  ReplicaWatch replicas() {
    return replicas;
  }

  Features features() {
    return features;
  }

  ProcessHealth health() {
    return health;
  }

  /** The most members that may run at once. */
  int shares() {
    return shares;
  }

  /** Returns an empty ledger for a shard. Discarding it releases all of its reservations. */
  MemoryBudget newBudget(Configuration configuration) throws ConfigException {
    boolean hasFlashTier = configuration.number("flash-size") > 0;
    long wantedBytes = configuration.number(MemorySizing.POOL_DIRECTIVE);
    if (wantedBytes > 0 && wantedBytes < NativeBudget.MIN_POOL_BYTES) {
      throw new ConfigException(MemorySizing.POOL_DIRECTIVE + " must be 0 or at least 64mb");
    }
    long poolBytes = wantedBytes > 0 || hasFlashTier ? wantedBytes : defaultPoolBytes;
    MemoryBudget budget = new MemoryBudget(shareBytes, hasFlashTier, nativeShareBytes, poolBytes);
    if (budget.poolBytes() < wantedBytes) {
      throw new ConfigException(
          String.format(
              Locale.ROOT,
              "%s is %d MB, but the memory limit leaves only %d MB beside the heap; set a smaller"
                  + " heap",
              MemorySizing.POOL_DIRECTIVE,
              wantedBytes >> 20,
              budget.poolBytes() >> 20));
    }
    return budget;
  }

  /** Checks that a member can run beside the others, and reserves its directory. */
  void admit(Path memberFile, LogSettings settings) throws ConfigException, IOException {
    long neededBytes = settings.self().keepsSnapshots() ? MIN_SHARE_BYTES : MIN_VOTER_SHARE_BYTES;
    if (shareBytes < neededBytes) {
      throw new ConfigException(
          String.format(
              Locale.ROOT,
              "each of %d shards gets only %d MB of the heap; set ENGRAM_HEAP to %dm or more",
              shares,
              shareBytes >> 20,
              (neededBytes >> 20) * shares));
    }
    // The log's file lock belongs to the process: a second attempt would even release it.
    Path directory = settings.log().directory().toFile().getCanonicalFile().toPath();
    Path other = memberFilesByDirectory.putIfAbsent(directory, memberFile);
    if (other != null) {
      throw new ConfigException(
          directory + " is in use by " + other + "; each member needs its own dir");
    }
  }

  /** Releases the directory of a member that has closed. */
  void release(Path memberFile) {
    memberFilesByDirectory.values().remove(memberFile);
  }
}
