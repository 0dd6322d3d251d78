package io.engramdb.node.timeseries;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.ParameterType;
import io.engramdb.node.engine.value.ValueLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The {@code ts-*} parameters, which give new time series their defaults. */
public final class SeriesParameters {
  public static final int MIN_CHUNK_BYTES = 48;
  public static final int MAX_CHUNK_BYTES = 1 << 20;

  private static final String TIME = "([0-9]{1,18})([msMhdSHD])";
  private static final Pattern RULE =
      Pattern.compile(
          "((?i:avg|sum|min|max|range|count|first|last|twa|countnan|countall|(?:std|var)\\.[ps]))"
              + (":" + TIME + ":" + TIME + "(?::" + TIME + ")?"));

  /** One rule of {@code ts-compaction-policy}. All times are in milliseconds. */
  public record PolicyRule(String aggregator, long duration, long retention, long alignment) {}

  /** The defaults of a new time series. */
  public volatile SeriesDefaults series = SeriesDefaults.STANDARD;

  private SeriesParameters() {}

  public static SeriesParameters of(ValueLimits limits) {
    return limits.part(SeriesParameters.class, SeriesParameters::new);
  }

  static void declare(ConfigTable.Builder t) {
    ParameterType chunkSize =
        new CheckedType(
            "a multiple of 8, 48 to 1048576",
            value -> value.matches("[1-9][0-9]{0,8}") && isChunkSize(Long.parseLong(value)));
    ParameterType distance = new CheckedType("a number, at least 0", SeriesParameters::isDistance);
    ParameterType policy =
        new CheckedType(
            "rules such as avg:1M:2d, separated by semicolons",
            value -> parsePolicy(value) != null);
    for (ConfigTable.Row row :
        List.of(
            t.row("ts-chunk-size-bytes", chunkSize, "4096"),
            t.row("ts-compaction-policy", policy, ""),
            t.oneOf("ts-duplicate-policy", "block", "block", "first", "last", "min", "max", "sum"),
            t.oneOf("ts-encoding", "compressed", "compressed", "uncompressed"),
            t.integer("ts-ignore-max-time-diff", 0, 0, Long.MAX_VALUE),
            t.row("ts-ignore-max-val-diff", distance, "0"),
            t.integer("ts-retention-policy", 0, 0, Long.MAX_VALUE))) {
      row.since(FeatureVersion.CLOCK_STEPS).tunable().clusterWide();
    }
    t.integer("ts-num-threads", 3, 1, 16).withoutEffect();
    t.text("ts-libmr-protocol", "internal").withoutEffect();
  }

  void follow(ConfigScope config) {
    config.follow(
        () -> series = seriesDefaults(config.configuration()),
        "ts-retention-policy",
        "ts-encoding",
        "ts-chunk-size-bytes",
        "ts-duplicate-policy",
        "ts-ignore-max-time-diff",
        "ts-ignore-max-val-diff",
        "ts-compaction-policy");
  }

  private static SeriesDefaults seriesDefaults(Configuration configuration) {
    return new SeriesDefaults(
        configuration.number("ts-retention-policy"),
        configuration.text("ts-encoding").equals("compressed"),
        (int) configuration.number("ts-chunk-size-bytes"),
        configuration.text("ts-duplicate-policy"),
        configuration.number("ts-ignore-max-time-diff"),
        Double.parseDouble(configuration.text("ts-ignore-max-val-diff")),
        configuration.text("ts-compaction-policy"));
  }

  public static boolean isChunkSize(long bytes) {
    return bytes >= MIN_CHUNK_BYTES && bytes <= MAX_CHUNK_BYTES && bytes % Long.BYTES == 0;
  }

  private static boolean isDistance(String value) {
    return value.matches("([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([eE][-+]?[0-9]+)?")
        && Double.isFinite(Double.parseDouble(value));
  }

  /** Returns null if the text is malformed. */
  public static @Nullable List<PolicyRule> parsePolicy(String text) {
    List<PolicyRule> rules = new ArrayList<>();
    for (String part : text.split(";", -1)) {
      Matcher rule = RULE.matcher(part);
      if (rule.matches() && ms(rule, 2) > 0 && ms(rule, 4) >= 0 && ms(rule, 6) >= 0) {
        rules.add(new PolicyRule(rule.group(1), ms(rule, 2), ms(rule, 4), ms(rule, 6)));
      } else if (!part.isEmpty()) {
        return null;
      }
    }
    return rules;
  }

  /** Converts a number and the unit in the next group. Returns -1 if that overflows. */
  private static long ms(Matcher rule, int group) {
    if (rule.group(group) == null) {
      return 0;
    }
    long unit =
        switch (rule.group(group + 1)) {
          case "m" -> 1;
          case "s", "S" -> 1000;
          case "M" -> 60_000;
          case "h", "H" -> 3_600_000;
          default -> 86_400_000;
        };
    long number = Long.parseLong(rule.group(group));
    return number > Long.MAX_VALUE / unit ? -1 : number * unit;
  }

  private record CheckedType(String describe, Predicate<String> accepts) implements ParameterType {
    @Override
    public String canonical(String value) throws ConfigException {
      if (!accepts.test(value)) {
        throw new ConfigException("argument must be " + describe);
      }
      return value;
    }
  }
}
