package io.engramdb.node.config;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemorySizing;
import io.engramdb.node.base.SlotSet;

/** The directives that redis.conf does not know. */
final class EngramParameters {

  /** The first 32 digits are the identity in the log, which reserves the one of zeros. */
  private static final String FORTY_HEX = "(?!0{32})[0-9a-f]{40}";

  private EngramParameters() {}

  static void declare(ConfigTable.Builder t) {
    identity(t);
    timing(t);
    monitoring(t);
    t.memory(MemorySizing.POOL_DIRECTIVE, 0, 0, 1L << 40).atStart();
    t.memory("flash-size", 0, 0, 1L << 50).atStart();
    t.text("flash-dir", "").atStart();
    t.bool("flash-spill-all", false).atStart();
    t.bool("primary-spreading", false);
    t.integer("primary-spreading-delay-ms", 10_000, 0, 86_400_000);
    t.integer("primary-spreading-pause-ms", 60_000, 0, 86_400_000);
    t.bool("replica-rehearsal", false);
    t.bool("successor-warm-up", true);
    t.text("admin-bind", "").atStart();
    t.integer("admin-port", 0, 0, 65_535).atStart();
    t.integer("endpoint-port", 0, 0, 65_535).atStart();
    // Not cluster-wide, so that no restored copy sends its clients to the original.
    t.row("endpoint-address", new HostPortType(), "").atStart();
    t.integer("endpoint-timeout-ms", 10_000, 100, 3_600_000).tunable();
    t.bool("endpoint-receipts", true).since(FeatureVersion.EXTENDED_TRANSACTIONS).tunable();
    t.bool("atomic-multi-key", false).since(FeatureVersion.CLOCK_STEPS).tunable();
    t.bool("atomic-multi-key-strict", false).since(FeatureVersion.EXTENDED_TRANSACTIONS).tunable();
    t.oneOf("server-identity", "redis-7.2", "redis-7.2", "redis-8.8", "valkey-9.1")
        .since(FeatureVersion.CLOCK_STEPS);
  }

  private static void identity(ConfigTable.Builder t) {
    t.row(
            "node-name",
            ParameterType.pattern(
                "[A-Za-z0-9_.-]{1,64}", "name", "argument must be a name of letters and digits"),
            "")
        .atStart();
    t.row("cluster-id", identifier(), "").atStart();
    t.row("shard-id", identifier(), "").atStart();
    t.row("shard-member", SpecialTypes.members(), "").atStart();
    t.text("availability-zone", "").atStart();
    // In a cluster of several shards: those of this one when it is born, and where the others are.
    t.row("cluster-slots", SpecialTypes.slots(), SlotSet.ALL.toString()).atStart();
    t.row("cluster-peers", SpecialTypes.logAddresses(), "").atStart();
    // Only where the shard is born: a member whose log is gone must not come back as if new.
    t.bool("log-create", false).atStart();
    // A member that takes the place of one that is lost. Harmless later: its name must be new.
    t.bool("log-join", false).atStart();
    t.bool("log-bootstrap", false).atStart();
    t.integer("host-name-wait-ms", 60_000, 0, 3_600_000).atStart();
    t.text("tls-cluster-ca-cert-file", "");
    t.bool("tls-optional", false).atStart();
    t.text("cluster-secret-file", "").atStart();
    t.text("data-key-file", "").atStart();
  }

  private static ParameterType identifier() {
    return ParameterType.pattern(
        FORTY_HEX,
        "40 hexadecimal digits",
        "argument must be 40 hexadecimal digits that do not begin with 32 zeros");
  }

  private static void timing(ConfigTable.Builder t) {
    t.integer("election-timeout-min-ms", 300, 50, 60_000).atStart();
    t.integer("election-timeout-max-ms", 600, 100, 120_000).atStart();
    // Read once, when the shard is made: it is part of the shard's first record from then on.
    t.integer("lease-duration-ms", 250, 50, 60_000).atStart();
    t.integer("watchdog-timeout-ms", 2000, 500, 60_000).atStart();
    t.integer("stall-timeout-ms", 10_000, 0, Integer.MAX_VALUE);
    t.integer("stall-exit-timeout-ms", 0, 0, Integer.MAX_VALUE);
    t.memory("log-disk-reserve", 256L << 20, 0, Long.MAX_VALUE);
    // Log after which a node makes its next snapshot; 0: only when asked.
    t.memory("snapshot-log-size", 256L << 20, 0, Long.MAX_VALUE);
    // The daily snapshot: where, when (UTC unless a zone is named), for how many days; 0: none.
    t.text("snapshot-store", "").atStart();
    t.words("snapshot-window", "03:00-04:00").atStart();
    t.integer("snapshot-retention-days", 7, 0, 35).atStart();
    // The archived log, in the same store: how long and how much may be missing there, and how
    // large the log may become on disk when the store does not answer; 0: as the disk allows.
    t.bool("archive", true).atStart();
    t.integer("archive-interval-ms", 300_000, 100, 3_600_000).atStart();
    t.memory("archive-size", 16L << 20, 1 << 16, 1L << 40).atStart();
    t.memory("archive-log-limit", 0, 0, Long.MAX_VALUE);
    // How fast a snapshot of another member is fetched at most, bytes a second; 0: no limit.
    t.memory("snapshot-fetch-rate", 64L << 20, 0, Long.MAX_VALUE);
  }

  /** Figures and health over HTTP; no port, no endpoint. Nobody has to log in there. */
  private static void monitoring(ConfigTable.Builder t) {
    t.text("metrics-bind", "127.0.0.1").atStart();
    t.integer("metrics-port", 0, 0, 65_535).atStart();
  }
}
