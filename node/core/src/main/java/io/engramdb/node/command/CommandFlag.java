package io.engramdb.node.command;

/** Properties of a command, as COMMAND INFO names them (Redis 7.2 {@code server.h}). */
public enum CommandFlag {
  WRITE("write"),
  READONLY("readonly"),
  DENYOOM("denyoom"),
  ADMIN("admin"),
  PUBSUB("pubsub"),
  NOSCRIPT("noscript"),
  BLOCKING("blocking"),
  LOADING("loading"),
  STALE("stale"),
  SKIP_MONITOR("skip_monitor"),
  SKIP_SLOWLOG("skip_slowlog"),
  ASKING("asking"),
  FAST("fast"),
  NO_AUTH("no_auth"),
  /** Its effects or messages may leave this node although it is no write; never shown. */
  MAY_REPLICATE,
  NO_MANDATORY_KEYS("no_mandatory_keys"),
  NO_ASYNC_LOADING("no_async_loading"),
  NO_MULTI("no_multi"),
  /** As {@link #NO_MULTI} where Redis allows it; never shown. */
  NOT_QUEUED,
  MOVABLE_KEYS("movablekeys"),
  ALLOW_BUSY("allow_busy"),

  // The remaining flags are never shown either.

  /** Runs at once inside a transaction, instead of being queued. */
  RUNS_IN_MULTI,
  /** Makes its transaction run at most once; see {@link OnceRequest}. */
  DEDUPLICATES,
  /**
   * Uses no data, changes nothing and reveals no secret. So it may run before its transaction has
   * committed, and its reply may be stored.
   */
  INFORMS,
  /** A RESP2 client may send it while it has subscriptions. */
  WHILE_SUBSCRIBED,
  /** CLIENT PAUSE does not hold it back. */
  WHILE_PAUSED,
  /** Reports only addresses, so it is served while a replaying node's users may be outdated. */
  WHILE_REPLAYING,
  /** Updates access times under CLIENT NO-TOUCH too. */
  ALWAYS_TOUCHES,
  /** Lists or counts keys without naming them. */
  LISTS_KEYS,
  /** Changes keys without naming them. */
  CHANGES_ALL_KEYS,
  /** Covers all keys of the selected database, and none of another. */
  WHOLE_DATABASE,
  /** May change the cluster's catalog. */
  CHANGES_CATALOG,
  /** A replication source may send it although it is no write, as Redis did before 7.0. */
  FROM_SOURCE,
  /** Its effects are sent to a shard that imports slots, but not to an external replica. */
  ENGRAM_ONLY,
  /** Has an effect that no other flag shows, so the endpoint never sends it twice. */
  NOT_REPEATABLE,
  /** Concerns the connection, but not how other commands run or reply. */
  KEEPS_BEHAVIOR,
  /** Sets the connection's {@link MaintenanceNotices}. */
  CHOOSES_NOTICES,
  /** Its reply shows the cluster's primaries, and clients cache it. */
  REPORTS_TOPOLOGY,
  /** Its handler may answer CLUSTERDOWN, even if the routing check has passed. */
  NEEDS_TOPOLOGY,
  /** See {@link CommandSpec#isAlwaysSync}. */
  ALWAYS_SYNC,
  /** The audit trail records its first argument, which names a user, a member or the like. */
  NAMES_SUBJECT,
  /** All its arguments are such names. */
  NAMES_SUBJECTS,
  /** Its arguments are directives and their values. The audit trail records the directives. */
  SETS_PARAMETERS,
  /** Its first argument is a channel, for which the user needs permission. */
  PUBLISHES,
  /** All its arguments are such channels. */
  SUBSCRIBES,
  /** All its arguments are patterns of such channels. */
  SUBSCRIBES_PATTERNS,
  /**
   * Reports on every shard, changes nothing, and depends on no state of the connection but its
   * user. So the endpoint may ask a shard once for several clients.
   */
  SHAREABLE;

  private final String wireName;

  CommandFlag() {
    this("");
  }

  CommandFlag(String wireName) {
    this.wireName = wireName;
  }

  public String wireName() {
    return wireName;
  }

  /** Whether COMMAND INFO names it. */
  public boolean isShown() {
    return !wireName.isEmpty();
  }
}
