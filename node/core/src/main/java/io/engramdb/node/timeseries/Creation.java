package io.engramdb.node.timeseries;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.value.HeapSize;
import io.engramdb.node.timeseries.SeriesParameters.PolicyRule;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/** A series that a request will create, with the configured defaults filled in. */
record Creation(Settings settings, Labels labels, List<PolicyRule> policy) {
  /** A new series and its place in the index, without its key and labels. */
  private static final int SERIES_BYTES = 512;

  /** A label's place in the index, without its text. */
  static final int LABEL_BYTES = 128;

  static Creation of(
      ExecutionContext context, Args args, Options options, SeriesParameters limits) {
    Settings defaults = context.replaying() ? Settings.STANDARD : Settings.of(limits.series);
    return new Creation(options.over(defaults), options.labels(args), List.of());
  }

  /** The same with the rules of {@code ts-compaction-policy}, which replay finds in the log. */
  Creation withPolicy(ExecutionContext context, SeriesParameters limits) {
    String text = context.replaying() ? "" : limits.series.compactionPolicy();
    if (text.isEmpty()) {
      return this;
    }
    if (context.operations() != null) {
      throw SeriesErrors.inRegion("ts-compaction-policy");
    }
    return new Creation(settings, labels, rulesOf(text));
  }

  private static List<PolicyRule> rulesOf(String policy) {
    return Objects.requireNonNull(SeriesParameters.parsePolicy(policy)).stream()
        .limit(Rule.MAX_RULES)
        .toList();
  }

  /** The destinations that the policy gives the request's key if that is new. */
  static List<byte[]> destinations(Args args, SeriesParameters limits) {
    String text = limits.series.compactionPolicy();
    return text.isEmpty()
        ? List.of()
        : rulesOf(text).stream().map(rule -> destination(args.copy(1), rule)).toList();
  }

  private static byte[] destination(byte[] key, PolicyRule rule) {
    Aggregator aggregator = Objects.requireNonNull(Aggregator.named(rule.aggregator()));
    String suffix = "_" + aggregator.title + "_" + rule.duration();
    suffix += rule.alignment() == 0 ? "" : "_" + rule.alignment();
    return ByteBuffer.allocate(key.length + suffix.length())
        .put(key)
        .put(Words.ascii(suffix))
        .array();
  }

  /** The memory of labels: in the series and in the index. */
  static long bytesOf(Labels labels) {
    return 2 * labels.sizeBytes() + (long) LABEL_BYTES * labels.count();
  }

  /** The options of TS.CREATE, in a list that may be changed. */
  List<byte[]> words() {
    return labels.appendTo(settings.words());
  }

  /** Adds the series at a key that is absent, and logs that. */
  Entry run(ExecutionContext context, byte[] key) {
    long bytes = SERIES_BYTES + 2 * HeapSize.ofArray(key.length) + bytesOf(labels);
    // The key and the labels are also copied into the words of the effect, and into the log.
    context.memory().reserve(bytes);
    context.memory().grow((1 + policy.size()) * bytes);
    Entry entry = add(context, key);
    policy.forEach(rule -> addDestination(context, key, entry, rule));
    return entry;
  }

  private Entry add(ExecutionContext context, byte[] key) {
    Entry entry = context.db().add(key, 0, key.length, new Series(settings, labels));
    Words.log(context, "ts.create", key, words());
    return entry;
  }

  /** Does nothing if the destination's name is taken, or is in a slot that is out of reach. */
  private void addDestination(ExecutionContext context, byte[] key, Entry source, PolicyRule rule) {
    Keyspace database = context.db();
    Aggregator aggregator = Objects.requireNonNull(Aggregator.named(rule.aggregator()));
    byte[] name = destination(key, rule);
    if (!context.mayCreate(key, name) || database.find(name) != null) {
      return;
    }
    byte[] title = Words.ascii(aggregator.title);
    byte[] duration = Numbers.bytes(rule.duration());
    List<byte[]> words = labels.words();
    words.addAll(List.of(Words.ascii("aggregation"), title, Words.ascii("time_bucket"), duration));
    Settings compacted =
        new Settings(
            rule.retention(),
            settings.compressed(),
            settings.chunkBytes(),
            settings.policy(),
            0,
            0);
    Entry destination = new Creation(compacted, Labels.of(words), List.of()).add(context, name);
    Buckets buckets = new Buckets(rule.duration(), rule.alignment());
    Links.add(database, source, destination, new Rule(name, aggregator, buckets));
    byte[] alignment = Numbers.bytes(rule.alignment());
    Words.log(
        context,
        "ts.createrule",
        key,
        List.of(name, Words.ascii("AGGREGATION"), title, duration, alignment));
  }
}
