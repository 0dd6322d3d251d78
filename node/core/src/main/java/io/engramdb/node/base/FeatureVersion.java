package io.engramdb.node.base;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * What the members of a cluster may write to their logs, snapshots and peers. Code asks the
 * predicate of a capability, and never compares numbers.
 */
@NullMarked
public enum FeatureVersion {
  INITIAL(0),
  CATALOG(1),
  EXTENSIONS(2),
  CLOCK_STEPS(3),
  EXTENDED_TRANSACTIONS(4);

  /** The newest version that this build supports. A cluster rises to it by itself. */
  public static final FeatureVersion LATEST = values()[values().length - 1];

  private final int number;

  FeatureVersion(int number) {
    this.number = number;
  }

  /** Returns the version with this number, which must not exceed that of {@link #LATEST}. */
  public static FeatureVersion of(long number) {
    return Arrays.stream(values()).filter(each -> each.number == number).findFirst().orElseThrow();
  }

  /** Returns the number that is stored, sent and shown. */
  public int number() {
    return number;
  }

  public boolean isAtLeast(FeatureVersion required) {
    return number >= required.number;
  }

  /** Whether logs and snapshots state this version. Earlier ones follow from the catalog. */
  public boolean isStored() {
    return isAtLeast(EXTENSIONS);
  }

  /** Whether users and parameters are cluster-wide. */
  public boolean supportsCatalog() {
    return isAtLeast(CATALOG);
  }

  /** Whether logs and snapshots may hold named state, such as the catalog's own rows. */
  public boolean supportsReplicatedState() {
    return isAtLeast(EXTENSIONS);
  }

  /** Whether peers understand messages in the protobuf envelope. */
  public boolean supportsPeerEnvelope() {
    return isAtLeast(EXTENSIONS);
  }

  /** Whether a shard with unencrypted data may begin to encrypt its records. */
  public boolean supportsEncryptedLog() {
    return isAtLeast(EXTENSIONS);
  }

  /** Whether every endpoint closes a client whose early replies may have been lost. */
  public boolean supportsEarlyRepliesToEndpoints() {
    return isAtLeast(EXTENSIONS);
  }

  /** Whether log records may carry an origin and a cause. */
  public boolean supportsRecordOrigin() {
    return isAtLeast(EXTENSIONS);
  }

  /** Whether a primary may step the shard's clock, after which log times carry an era. */
  public boolean supportsClockSteps() {
    return isAtLeast(CLOCK_STEPS);
  }

  /** Whether a shard in cluster mode may have keys in other databases than 0. */
  public boolean supportsClusterDatabases() {
    return isAtLeast(CLOCK_STEPS);
  }

  /** Whether shards may log the prepares and decisions of transactions across shards. */
  public boolean supportsTransactions() {
    return isAtLeast(CLOCK_STEPS);
  }

  /** Whether a restarted node can take its endpoint and Sentinel ports back from a standby. */
  public boolean supportsStandbyPorts() {
    return isAtLeast(CLOCK_STEPS);
  }

  /** Whether a replica with a flash tier spills values to make room for a large batch. */
  public boolean supportsSpillsForBatches() {
    return isAtLeast(CLOCK_STEPS);
  }

  /** Whether a user's rules may limit its databases. */
  public boolean supportsDatabaseRules() {
    return isAtLeast(CLOCK_STEPS);
  }

  /** Whether every member honours the option COPY of a change cursor. */
  public boolean supportsCopyCursors() {
    return isAtLeast(CLOCK_STEPS);
  }

  /** Whether shards compute a cursor's pages, and group by all values of a JSON path. */
  public boolean supportsExtendedSearch() {
    return isAtLeast(CLOCK_STEPS);
  }

  /** Whether search and the identity redis-8.8 have the forms of Redis 8 that 0.4 lacks. */
  public boolean supportsRedis8Forms() {
    return isAtLeast(EXTENDED_TRANSACTIONS);
  }

  /** Whether peers read messages that are encrypted with a key of their own. */
  public boolean supportsMessageKeys() {
    return isAtLeast(CLOCK_STEPS);
  }

  /** Whether members move journals to disk, and replay held PUTs and the peers' versions. */
  public boolean supportsPagedJournals() {
    return isAtLeast(CLOCK_STEPS);
  }

  /** Whether a late stream entry waits at a consumer, so that it is delivered after a restore. */
  public boolean supportsUndeliveredEntries() {
    return isAtLeast(CLOCK_STEPS);
  }

  /** Whether a region may log and send the operations that release 0.3 does not know. */
  public boolean supportsExtendedOperations() {
    return isAtLeast(CLOCK_STEPS);
  }

  /** Whether shards understand the calls and records of transactions that release 0.4 lacks. */
  public boolean supportsExtendedTransactions() {
    return isAtLeast(EXTENDED_TRANSACTIONS);
  }

  /** Whether records may hold the receipts of endpoint links, and endpoints know their frames. */
  public boolean supportsReceipts() {
    return isAtLeast(EXTENDED_TRANSACTIONS);
  }

  /** Whether nodes accept the links of {@code engram endpoint}, and exchange ticket keys. */
  public boolean supportsUntrustedLinks() {
    return isAtLeast(EXTENDED_TRANSACTIONS);
  }

  /** Whether time series may keep a history, and fold old samples into their rules. */
  public boolean supportsSeriesHistory() {
    return isAtLeast(EXTENDED_TRANSACTIONS);
  }

  /** Whether the log names a version whose members may hold only the standard limits. */
  public boolean admitsSmallerMembers() {
    return isStored() && !supportsRaisedLimits();
  }

  /** Whether every member holds as much data as the raised {@link HeapLimits} allow. */
  public boolean supportsRaisedLimits() {
    return isAtLeast(EXTENDED_TRANSACTIONS);
  }
}
