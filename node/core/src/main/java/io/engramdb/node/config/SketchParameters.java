package io.engramdb.node.config;

import io.engramdb.node.base.FeatureVersion;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** RedisBloom's directives for new Bloom and cuckoo filters. */
@NullMarked
final class SketchParameters {
  private SketchParameters() {}

  static void declare(ConfigTable.Builder t) {
    List.of(
            t.row("bf-error-rate", new Rate(), "0.01"),
            t.integer("bf-initial-size", 100, 1, 1 << 30),
            t.integer("bf-expansion-factor", 2, 0, 32_768),
            t.integer("cf-initial-size", 1024, 1, 1 << 30),
            t.integer("cf-bucket-size", 2, 1, 255),
            t.integer("cf-max-iterations", 20, 1, 65_535),
            t.integer("cf-expansion-factor", 1, 0, 32_768),
            t.integer("cf-max-expansions", 32, 1, 65_536))
        .forEach(row -> row.since(FeatureVersion.CLOCK_STEPS).tunable());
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
