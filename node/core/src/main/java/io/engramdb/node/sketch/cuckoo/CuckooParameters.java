package io.engramdb.node.sketch.cuckoo;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.engine.value.ValueLimits;
import java.util.List;

/** The directives of cuckoo filters, and their values on one shard. Thread-safe. */
public final class CuckooParameters {
  /** The defaults for replay and for regions' operations, which no setting may affect. */
  static final CuckooParameters BUILT_IN = new CuckooParameters();

  /** The capacity of a new cuckoo filter (cf-initial-size). */
  public volatile int cuckooCapacity = 1024;

  /** Its slots per bucket (cf-bucket-size). */
  public volatile int cuckooBucketSize = 2;

  /** The fingerprints that it moves before it grows (cf-max-iterations). */
  public volatile int cuckooIterations = 20;

  /** Its expansion (cf-expansion-factor); 0: it does not grow. */
  public volatile int cuckooExpansion = 1;

  /** The sub-filters at which a cuckoo filter refuses additions (cf-max-expansions). */
  public volatile int cuckooMaxFilters = 32;

  private CuckooParameters() {}

  public static CuckooParameters of(ValueLimits limits) {
    return limits.part(CuckooParameters.class, CuckooParameters::new);
  }

  static void declare(ConfigTable.Builder t) {
    List.of(
            t.integer("cf-initial-size", 1024, 1, 1 << 30),
            t.integer("cf-bucket-size", 2, 1, 255),
            t.integer("cf-max-iterations", 20, 1, 65_535),
            t.integer("cf-expansion-factor", 1, 0, 32_768),
            t.integer("cf-max-expansions", 32, 1, 65_536))
        .forEach(row -> row.since(FeatureVersion.CLOCK_STEPS).tunable().clusterWide());
  }

  void follow(ConfigScope config) {
    config.followNumber("cf-initial-size", n -> cuckooCapacity = (int) n);
    config.followNumber("cf-bucket-size", n -> cuckooBucketSize = (int) n);
    config.followNumber("cf-max-iterations", n -> cuckooIterations = (int) n);
    config.followNumber("cf-expansion-factor", n -> cuckooExpansion = (int) n);
    config.followNumber("cf-max-expansions", n -> cuckooMaxFilters = (int) n);
  }
}
