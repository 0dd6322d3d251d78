package io.engramdb.kafka;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import redis.clients.jedis.HostAndPort;

/** The connector's settings. */
final class SourceConfig extends AbstractConfig {
  static final String ADDRESSES = "addresses";
  static final String USER = "user";
  static final String PASSWORD = "password";
  static final String TLS = "tls";
  static final String TLS_CA_FILE = "tls.ca.file";
  static final String TLS_KEYSTORE_FILE = "tls.keystore.file";
  static final String TLS_KEYSTORE_PASSWORD = "tls.keystore.password";
  static final String TOPIC = "topic";
  static final String TOPIC_PARTITIONS = "topic.partitions";
  static final String START = "start";
  static final String MATCH = "match";
  static final String VALUES = "values";
  static final String VALUES_MAX_BYTES = "values.max.bytes";
  static final String RECORD_MAX_BYTES = "record.max.bytes";
  static final String COPY = "copy";
  static final String SLOT_RANGES = "slot.ranges";
  static final String BATCH_SIZE = "batch.size";
  static final String HEARTBEAT_TOPIC = "heartbeat.topic";
  static final String HEARTBEAT_INTERVAL_MS = "heartbeat.interval.ms";

  /** Set by the connector for each task. */
  static final String TASK_SLOTS = "task.slots";

  static final int MAX_SLOT_RANGES = 64;

  private static final String MAX_REQUEST_SIZE = "producer.override.max.request.size";
  private static final int DEFAULT_REQUEST_BYTES = 1 << 20;
  private static final int MIN_RECORD_BYTES = 4 * RecordLimit.FIXED_BYTES;
  private static final String CREATED_PARTITIONS = "topic.creation.default.partitions";

  private static final Pattern ADDRESS =
      Pattern.compile("(?:\\[([0-9a-fA-F:.]+)]|([\\w.-]+)):(\\d{1,5})");

  private final boolean wholeRecords;

  SourceConfig(Map<String, String> properties) {
    this(properties, false);
  }

  private SourceConfig(Map<String, ?> properties, boolean wholeRecords) {
    super(definition(), properties, false);
    this.wholeRecords = wholeRecords;
  }

  /** Returns these settings without a default limit for records, as in release 0.3. */
  SourceConfig withoutDefaultRecordLimit() {
    return new SourceConfig(originals(), getInt(RECORD_MAX_BYTES) == null);
  }

  /** Whether records are passed on however large they are. */
  boolean keepsRecordsWhole() {
    return wholeRecords;
  }

  static ConfigDef definition() {
    ConfigDef settings = new ConfigDef();
    defineConnection(settings);
    defineTopics(settings);
    defineEvents(settings);
    defineSizes(settings);
    return settings;
  }

  private static void defineConnection(ConfigDef settings) {
    settings
        .define(
            ADDRESSES,
            ConfigDef.Type.LIST,
            ConfigDef.NO_DEFAULT_VALUE,
            check("HOST:PORT,...", value -> addresses((List<?>) value)),
            Importance.HIGH,
            "Client ports of data nodes, or an endpoint.")
        .define(
            USER,
            ConfigDef.Type.STRING,
            "",
            Importance.HIGH,
            "The ACL user; empty for the default user.")
        .define(PASSWORD, ConfigDef.Type.PASSWORD, "", Importance.HIGH, "The user's password.")
        .define(TLS, ConfigDef.Type.BOOLEAN, false, Importance.HIGH, "Whether to connect with TLS.")
        .define(
            TLS_CA_FILE,
            ConfigDef.Type.STRING,
            "",
            Importance.MEDIUM,
            "PEM file of the CAs to trust.")
        .define(
            TLS_KEYSTORE_FILE,
            ConfigDef.Type.STRING,
            "",
            Importance.LOW,
            "PKCS#12 or JKS file with a client certificate and its key.")
        .define(
            TLS_KEYSTORE_PASSWORD,
            ConfigDef.Type.PASSWORD,
            "",
            Importance.LOW,
            "That file's password.");
  }

  private static void defineTopics(ConfigDef settings) {
    settings
        .define(
            TOPIC,
            ConfigDef.Type.STRING,
            ConfigDef.NO_DEFAULT_VALUE,
            check("a topic name", value -> requireTopic((String) value)),
            Importance.HIGH,
            "The topic of the changes.")
        .define(
            TOPIC_PARTITIONS,
            ConfigDef.Type.INT,
            1,
            Range.between(1, SlotRange.SLOTS),
            Importance.HIGH,
            "How many of the topic's partitions to use. Each gets a fixed range of slots.")
        .define(
            HEARTBEAT_TOPIC,
            ConfigDef.Type.STRING,
            "",
            check("a topic name", value -> requireTopic("".equals(value) ? "x" : (String) value)),
            Importance.LOW,
            "The topic of the heartbeats; empty for the topic's name plus .heartbeat.")
        .define(
            HEARTBEAT_INTERVAL_MS,
            ConfigDef.Type.INT,
            10_000,
            Range.atLeast(100),
            Importance.LOW,
            "How often each slot range writes a heartbeat, which keeps an idle cursor current.");
  }

  private static void defineEvents(ConfigDef settings) {
    settings
        .define(
            START,
            ConfigDef.Type.STRING,
            "snapshot",
            check("snapshot, now or a time", value -> startWords((String) value)),
            Importance.HIGH,
            "Where a connector without offsets starts: with a snapshot of all keys, now, or at a"
                + " time such as 2026-11-22T03:00:00Z.")
        .define(
            MATCH,
            ConfigDef.Type.STRING,
            "",
            Importance.MEDIUM,
            "A glob pattern that selects keys.")
        .define(
            COPY,
            ConfigDef.Type.BOOLEAN,
            false,
            Importance.MEDIUM,
            "Whether commands postpone expiry times, so that no key expires in a consumer's copy"
                + " before its expiry event. Cannot change once offsets exist.")
        .define(
            VALUES,
            ConfigDef.Type.BOOLEAN,
            false,
            Importance.MEDIUM,
            "Whether records carry their key's current value, which may be newer than the event.")
        .define(
            SLOT_RANGES,
            ConfigDef.Type.INT,
            4,
            Range.between(1, MAX_SLOT_RANGES),
            Importance.MEDIUM,
            "The number of cursors, and so the most tasks. Cannot change once offsets exist.")
        .define(
            BATCH_SIZE,
            ConfigDef.Type.INT,
            1000,
            Range.between(1, 100_000),
            Importance.LOW,
            "How many events to request at a time.");
  }

  private static void defineSizes(ConfigDef settings) {
    settings
        .define(
            RECORD_MAX_BYTES,
            ConfigDef.Type.INT,
            null,
            unsetOrAtLeast(MIN_RECORD_BYTES),
            Importance.LOW,
            "The largest record that the producer and the topic accept. Larger commands are split"
                + " or marked as omitted. By default "
                + MAX_REQUEST_SIZE
                + ", or else 1 MiB. A connector that release 0.3 has started has no default.")
        .define(
            VALUES_MAX_BYTES,
            ConfigDef.Type.INT,
            null,
            unsetOrAtLeast(0),
            Importance.LOW,
            "The largest value that a record carries; others are marked as omitted. By default"
                + " whatever fits into the record.");
  }

  private static ConfigDef.Validator unsetOrAtLeast(int least) {
    Range range = Range.atLeast(least);
    return LambdaValidator.with(
        (name, value) -> {
          if (value != null) {
            range.ensureValid(name, value);
          }
        },
        range::toString);
  }

  private static ConfigDef.Validator check(String description, Consumer<Object> parser) {
    return LambdaValidator.with(
        (name, value) -> {
          if (value == null) {
            throw new ConfigException(name + " is required: " + description);
          }
          try {
            parser.accept(value);
          } catch (IllegalArgumentException e) {
            // Without the value, because a URL may contain a password.
            throw new ConfigException(name + " " + e.getMessage());
          }
        },
        () -> description);
  }

  private static void requireTopic(String name) {
    if (!name.matches("[a-zA-Z0-9._-]{1,239}") || name.matches("\\.\\.?")) {
      throw new IllegalArgumentException("takes up to 239 letters, digits and the characters ._-");
    }
  }

  private static List<HostAndPort> addresses(List<?> texts) {
    List<HostAndPort> addresses = new ArrayList<>();
    for (Object text : texts.isEmpty() ? List.of("") : texts) {
      Matcher parts = ADDRESS.matcher(text.toString());
      int port = parts.matches() ? Integer.parseInt(parts.group(3)) : 0;
      if (port < 1 || port > 65_535) {
        throw new IllegalArgumentException("takes HOST:PORT or [IPv6]:PORT, separated by commas");
      }
      addresses.add(
          new HostAndPort(Objects.requireNonNullElse(parts.group(1), parts.group(2)), port));
    }
    return addresses;
  }

  private static List<String> startWords(String start) {
    String word = start.toUpperCase(Locale.ROOT);
    if (word.equals("NOW") || word.equals("SNAPSHOT")) {
      return List.of(word);
    }
    try {
      return List.of("AT", Long.toString(OffsetDateTime.parse(start).toInstant().toEpochMilli()));
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(
          "takes snapshot, now or a time such as 2026-11-22T03:00:00Z", e);
    }
  }

  List<HostAndPort> addresses() {
    return addresses(getList(ADDRESSES));
  }

  List<String> startWords() {
    return startWords(getString(START));
  }

  /** Returns the options of CHANGES START that a cursor keeps, apart from its slots. */
  List<String> cursorOptions() {
    List<String> words = new ArrayList<>();
    if (!text(MATCH).isEmpty()) {
      words.addAll(List.of("MATCH", text(MATCH)));
    }
    if (Boolean.TRUE.equals(getBoolean(COPY))) {
      words.add("COPY");
    }
    return words;
  }

  int maxRecordBytes() {
    if (wholeRecords) {
      return Integer.MAX_VALUE;
    }
    int requestBytes =
        Math.max(MIN_RECORD_BYTES, connectNumber(MAX_REQUEST_SIZE, DEFAULT_REQUEST_BYTES));
    return Objects.requireNonNullElse(getInt(RECORD_MAX_BYTES), requestBytes);
  }

  int maxValueBytes() {
    int fitting = RecordLimit.longestWord(maxRecordBytes() - RecordLimit.FIXED_BYTES);
    return Math.min(fitting, Objects.requireNonNullElse(getInt(VALUES_MAX_BYTES), fitting));
  }

  String connectorName() {
    return connectSetting("name");
  }

  private String connectSetting(String name) {
    return Objects.toString(originals().get(name), "").trim();
  }

  /** Connect itself reports a setting of its own that is no number. */
  private int connectNumber(String name, int otherwise) {
    try {
      return Integer.parseInt(connectSetting(name));
    } catch (NumberFormatException e) {
      return otherwise;
    }
  }

  /** Returns a message if Connect would create the topic with too few partitions. */
  Map<String, String> creationConflicts() {
    int created = connectNumber(CREATED_PARTITIONS, -1);
    boolean hasGroups = !connectSetting("topic.creation.groups").isEmpty();
    return created < 1 || hasGroups || created >= getInt(TOPIC_PARTITIONS)
        ? Map.of()
        : Map.of(TOPIC_PARTITIONS, TOPIC_PARTITIONS + " must not exceed " + CREATED_PARTITIONS);
  }

  /** Returns an empty text for a setting that is null. */
  String text(String name) {
    Object value = get(name);
    return value instanceof Password secret ? secret.value() : Objects.toString(value, "");
  }

  String heartbeatTopic() {
    return text(HEARTBEAT_TOPIC).isEmpty() ? text(TOPIC) + ".heartbeat" : text(HEARTBEAT_TOPIC);
  }

  /** Returns a message for each setting that contradicts another. */
  Map<String, String> conflicts() {
    Map<String, String> problems = new LinkedHashMap<>();
    for (String file : List.of(TLS_CA_FILE, TLS_KEYSTORE_FILE)) {
      if (!text(file).isEmpty() && !getBoolean(TLS)) {
        problems.put(file, file + " needs tls=true");
      }
    }
    if (heartbeatTopic().equals(text(TOPIC))) {
      problems.put(HEARTBEAT_TOPIC, HEARTBEAT_TOPIC + " must differ from " + TOPIC);
    }
    return problems;
  }
}
