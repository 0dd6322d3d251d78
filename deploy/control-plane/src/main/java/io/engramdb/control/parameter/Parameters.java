package io.engramdb.control.parameter;

import static io.engramdb.control.api.ApiException.require;
import static java.util.Objects.requireNonNull;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.model.ParameterGroup;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.OidcParameters;
import io.engramdb.node.config.Parameter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Maps MemoryDB's parameters to directives, whose table supplies the types and defaults. */
public final class Parameters {
  private static final ConfigTable DIRECTIVES = ConfigTable.standard();
  private static final int MAX_VALUE_CHARS = 256;

  /** For certificates, and lists of users. */
  private static final int MAX_OIDC_VALUE_CHARS = 32_768;

  private static final String BUFFER_LIMIT = "client-output-buffer-limit";
  private static final List<String> BUFFER_CLASSES = List.of("normal", "pubsub");
  private static final List<String> BUFFER_FIELDS =
      List.of("hard-limit", "soft-limit", "soft-seconds");
  private static final List<String> PUBSUB_DEFAULTS = List.of("33554432", "8388608", "60");

  private static final String NAMES =
      """
      acllog-max-len active-defrag-cycle-max active-defrag-cycle-min active-defrag-ignore-bytes
      active-defrag-max-scan-fields active-defrag-threshold-lower active-defrag-threshold-upper
      active-expire-effort activedefrag activerehashing async-max-lag-ms async-users
      busy-reply-threshold changes-retention
      hash-max-listpack-entries hash-max-listpack-value hll-sparse-max-bytes latency-tracking
      lazyfree-lazy-eviction lazyfree-lazy-expire lazyfree-lazy-server-del lazyfree-lazy-user-del
      lfu-decay-time lfu-log-factor list-compress-depth list-max-listpack-size maxmemory-policy
      maxmemory-samples notify-keyspace-events
      oidc-audience oidc-ca-cert oidc-claim oidc-issuer oidc-jwks-url oidc-users
      set-max-intset-entries slowlog-log-slower-than
      slowlog-max-len stream-node-max-bytes stream-node-max-entries tcp-keepalive timeout
      tracking-table-max-keys zset-max-listpack-entries zset-max-listpack-value
      """;

  /** MemoryDB's search parameters that tune nothing here, where search is always available. */
  private static final ConfigTable SEARCH_SWITCHES = searchSwitches();

  /** The family from before MemoryDB had search. */
  static final String OLDEST_FAMILY = "memorydb_redis6";

  static final String SEARCH_ENABLED = "search-enabled";

  /** The directives that clusters of earlier releases lack. */
  public static final List<String> NEWER_DIRECTIVES =
      Stream.concat(
              OidcParameters.CLUSTER_WIDE.stream(),
              Stream.of(
                  "async-max-lag-ms",
                  "async-users",
                  "changes-retention",
                  "search-timeout",
                  "server-identity",
                  "iam-login-keys"))
          .toList();

  /** A parameter as the API shows it. */
  public record View(
      String name,
      String value,
      String description,
      String dataType,
      String allowedValues,
      String minimumEngineVersion,
      String defaultValue,
      boolean modified,
      boolean hasEffect) {}

  /** A parameter, which is a whole directive or one field of the buffer limits. */
  record Definition(String name, String initial, Parameter directive) {
    boolean isBufferField() {
      return directive.name().equals(BUFFER_LIMIT);
    }

    boolean hasEffect() {
      return directive.use() == Parameter.Use.LIVE;
    }

    /** Nodes also keep most values without effect, so that CONFIG GET agrees with the API. */
    boolean isSetOnNodes() {
      return directive.use() != Parameter.Use.FIXED && DIRECTIVES.find(directive.name()) != null;
    }

    String valueIn(ParameterGroup group) {
      return group.values().getOrDefault(name, initial);
    }

    void validate(String value) {
      boolean isOidc = OidcParameters.CLUSTER_WIDE.contains(name);
      require(
          value.length() <= (isOidc ? MAX_OIDC_VALUE_CHARS : MAX_VALUE_CHARS),
          "The value of " + name + " is too long.");
      require(!isBufferField() || value.matches("\\d+"), name + " must be a number, 0 or more.");
      try {
        String limits =
            name.endsWith("seconds") ? "normal 0 0 " + value : "normal " + value + " 0 0";
        directive.type().canonical(isBufferField() ? limits : value);
      } catch (ConfigException e) {
        throw ApiException.invalid("Invalid value of " + name + ": " + e.getMessage());
      }
    }

    View view(ParameterGroup group) {
      String allowed = allowedValues();
      return new View(
          name,
          valueIn(group),
          Descriptions.of(name)
              + (hasEffect() ? "" : " No effect: Engram lacks the mechanism that it tunes."),
          allowed.matches("-?\\d+-\\d*") ? "integer" : "string",
          allowed,
          EngineVersion.OLDEST,
          initial,
          group.values().containsKey(name),
          hasEffect());
    }

    /** Converts the directive's description to MemoryDB's notation: {@code a,b} or {@code 1-9}. */
    private String allowedValues() {
      if (isBufferField()) {
        return "0-" + (name.endsWith("seconds") ? Integer.MAX_VALUE : "");
      }
      String text =
          directive
              .type()
              .describe()
              .replaceFirst(".*, (-?\\d+) to (\\d+)", "$1-$2")
              .replace("-" + Long.MAX_VALUE, "-");
      String choices = text.replaceAll(", | or ", ",");
      return choices.contains(" ") ? text : choices;
    }
  }

  private Parameters() {}

  /** Returns the arguments of CONFIG SET, including the defaults, which undo earlier values. */
  public static Map<String, String> directives(ParameterGroup group) {
    Map<String, String> directives = new TreeMap<>();
    for (Definition each : definitions(group)) {
      if (each.isSetOnNodes() && !each.isBufferField()) {
        directives.put(each.directive().name(), each.valueIn(group));
      }
    }
    List<String> limits = new ArrayList<>();
    for (String clientClass : BUFFER_CLASSES) {
      limits.add(clientClass);
      bufferFields(clientClass).forEach(field -> limits.add(field.valueIn(group)));
    }
    directives.put(BUFFER_LIMIT, String.join(" ", limits));
    return directives;
  }

  /** Returns the directives that applications may set under this group, with their defaults. */
  public static Map<String, String> leftToApplications(ParameterGroup group) {
    // The newest family has every directive, also those that a previous group may have set.
    Map<String, String> defaults = directives(new ParameterGroup("", "", "", Map.of()));
    for (Definition each : definitions(group)) {
      if (group.values().containsKey(each.name())
          || each.directive().access() != Parameter.Access.APPLICATIONS) {
        defaults.remove(each.directive().name());
      }
    }
    return defaults;
  }

  /** Returns the parameters of a family with their default values. */
  public static List<View> defaults(String family) {
    ParameterGroup empty = new ParameterGroup("", family, "", Map.of());
    return definitions(empty).stream().map(each -> each.view(empty)).toList();
  }

  static Definition definition(ParameterGroup group, String name) {
    return definitions(group).stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                ApiException.invalid(
                    "Family " + group.family() + " has no parameter " + name + "."));
  }

  static List<Definition> definitions(ParameterGroup group) {
    String encoding = group.family().equals(OLDEST_FAMILY) ? "ziplist" : "listpack";
    List<Definition> definitions = new ArrayList<>();
    for (String name : NAMES.strip().split("\\s+", -1)) {
      Parameter directive = requireNonNull(DIRECTIVES.find(name));
      definitions.add(
          new Definition(name.replace("listpack", encoding), directive.initial(), directive));
    }
    BUFFER_CLASSES.forEach(clientClass -> definitions.addAll(bufferFields(clientClass)));
    if (!group.family().equals(OLDEST_FAMILY)) {
      Parameter timeout = requireNonNull(DIRECTIVES.find("search-timeout"));
      definitions.add(new Definition("search-query-timeout-ms", timeout.initial(), timeout));
      SEARCH_SWITCHES
          .rows()
          .forEach(row -> definitions.add(new Definition(row.name(), row.initial(), row)));
    }
    return definitions;
  }

  private static ConfigTable searchSwitches() {
    ConfigTable.Builder table = new ConfigTable.Builder();
    table.bool(SEARCH_ENABLED, false).withoutEffect();
    table.bool("search-background-execution-enabled", true).withoutEffect();
    return table.build();
  }

  private static List<Definition> bufferFields(String clientClass) {
    return IntStream.range(0, BUFFER_FIELDS.size())
        .mapToObj(
            i ->
                new Definition(
                    String.join("-", BUFFER_LIMIT, clientClass, BUFFER_FIELDS.get(i)),
                    clientClass.equals("pubsub") ? PUBSUB_DEFAULTS.get(i) : "0",
                    requireNonNull(DIRECTIVES.find(BUFFER_LIMIT))))
        .toList();
  }
}
