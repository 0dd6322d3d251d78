package io.engramdb.node.bloom;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.ParameterType;
import io.engramdb.node.engine.value.ValueLimits;
import java.math.BigDecimal;
import java.util.List;

/** The directives of Bloom filters, and their values on one shard. Thread-safe. */
public final class BloomParameters {
  /** The defaults for replay and for regions' operations, which no setting may affect. */
  static final BloomParameters BUILT_IN = new BloomParameters();

  /** The size that a Bloom filter's bitmaps may grow to (bf.bloom-memory-usage-limit). */
  public volatile long bloomBytes = 128L << 20;

  /** The error rate of a new Bloom filter (bf-error-rate). */
  public volatile double bloomErrorRate = 0.01;

  /** Its capacity (bf-initial-size). */
  public volatile int bloomCapacity = 100;

  /** Its expansion (bf-expansion-factor); 0: it does not scale. */
  public volatile int bloomExpansion = 2;

  private BloomParameters() {}

  public static BloomParameters of(ValueLimits limits) {
    return limits.part(BloomParameters.class, BloomParameters::new);
  }

  static void declare(ConfigTable.Builder t) {
    t.memory("bf.bloom-memory-usage-limit", 128L << 20, 0, 500L << 20).tunable().clusterWide();
    List.of(
            t.row("bf-error-rate", new Rate(), "0.01"),
            t.integer("bf-initial-size", 100, 1, 1 << 30),
            t.integer("bf-expansion-factor", 2, 0, 32_768))
        .forEach(row -> row.since(FeatureVersion.CLOCK_STEPS).tunable().clusterWide());
  }

  void follow(ConfigScope config) {
    config.followNumber("bf.bloom-memory-usage-limit", bytes -> bloomBytes = bytes);
    config.followText("bf-error-rate", rate -> bloomErrorRate = Double.parseDouble(rate));
    config.followNumber("bf-initial-size", n -> bloomCapacity = (int) n);
    config.followNumber("bf-expansion-factor", n -> bloomExpansion = (int) n);
  }

  private static final class Rate implements ParameterType {
    private static final String DECIMAL = "[0-9]{0,20}\\.?[0-9]{1,400}([eE]-?[0-9]{1,3})?";

    @Override
    public String canonical(String value) throws ConfigException {
      double rate = value.matches(DECIMAL) ? Double.parseDouble(value) : 0;
      if (rate <= 0 || rate >= 1) {
        throw new ConfigException("argument must be " + describe());
      }
      return BigDecimal.valueOf(rate).stripTrailingZeros().toPlainString();
    }

    @Override
    public String describe() {
      return "a number above 0 and below 1";
    }
  }
}
