package io.engramdb.node.timeseries;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.Value;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** TS.GET, TS.RANGE, TS.REVRANGE and TS.INFO. */
final class SeriesReads {
  private static final int INFO_FIELDS = 14;

  private SeriesReads() {}

  private static Series read(ExecutionContext context, Args args) {
    Entry entry = context.db().readOne(args.array(), args.offset(1), args.length(1));
    if (entry == null) {
      throw SeriesErrors.NO_KEY;
    }
    return Series.of(entry.valueToRead());
  }

  private static Samples samplesOf(ExecutionContext context, Series series, boolean latest) {
    OpenBucket open = latest ? OpenBucket.of(series, key -> valueOf(context, key)) : null;
    return open == null ? series.samples : open.after(series.samples, Effort.UNLIMITED);
  }

  private static @Nullable Value valueOf(ExecutionContext context, byte[] key) {
    Entry entry = context.db().find(key);
    return entry == null ? null : entry.value();
  }

  /** {@code TS.GET key [LATEST]}. */
  static void get(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() > 3) {
      throw CommandError.arity("ts.get");
    }
    if (args.count() == 3 && !args.is(2, "LATEST")) {
      throw SeriesErrors.unknownOption(args, 2);
    }
    Samples samples = samplesOf(context, read(context, args), args.count() == 3);
    Rows.lastOf(samples, Effort.UNLIMITED).writeSample(reply);
  }

  static void range(ExecutionContext context, Args args, ReplyWriter reply) {
    range(context, args, reply, false);
  }

  static void reverseRange(ExecutionContext context, Args args, ReplyWriter reply) {
    range(context, args, reply, true);
  }

  /** {@code TS.RANGE key from to [option ...]}. */
  private static void range(
      ExecutionContext context, Args args, ReplyWriter reply, boolean reverse) {
    RangeQuery query = new RangeQuery(args, 2, reverse);
    int at = 4;
    while (at < args.count()) {
      int next = query.parseOption(args, at);
      if (next == at) {
        throw SeriesErrors.unknownOption(args, at);
      }
      at = next;
    }
    query.finish(args);
    Series series = read(context, args);
    new RangeScan(query, LimitedEffort.ofCommand(context, LimitedEffort.MAX_STEPS))
        .scan(samplesOf(context, series, query.latest), series.limit())
        .write(reply);
  }

  /** {@code TS.INFO key [DEBUG]}. */
  static void info(ExecutionContext context, Args args, ReplyWriter reply) {
    boolean debug = args.count() == 3 && args.is(2, "DEBUG");
    if (args.count() > 2 && !debug) {
      throw SeriesErrors.unknownOption(args, args.count() - 1);
    }
    Series series = read(context, args);
    Samples samples = series.samples;
    Settings settings = series.settings;
    boolean hasSource = Links.source(context.db(), series) != null;
    List<Rule> rules = Links.rules(context.db(), series);
    boolean showsHead = samples.headCount > 0 || samples.isEmpty();
    int chunks = samples.blockCount + (showsHead ? 1 : 0);
    reply.map(debug ? INFO_FIELDS + 2 : INFO_FIELDS);
    field(reply, "totalSamples").integer(samples.countFrom(series.limit()));
    field(reply, "memoryUsage").integer(series.sizeBytes());
    field(reply, "firstTimestamp").integer(Math.max(0, samples.ceiling(series.limit())));
    field(reply, "lastTimestamp").integer(Math.max(0, samples.lastTime));
    field(reply, "retentionTime").integer(settings.retention());
    field(reply, "chunkCount").integer(chunks);
    field(reply, "chunkSize").integer(settings.chunkBytes());
    field(reply, "chunkType").simple(settings.encoding());
    field(reply, "duplicatePolicy").simple(settings.policy().lowerCase());
    series.labels.write(field(reply, "labels"));
    if (hasSource) {
      field(reply, "sourceKey").bulk(Objects.requireNonNull(series.source));
    } else {
      field(reply, "sourceKey").nil();
    }
    Labels.beginPairs(rules.size(), field(reply, "rules"));
    for (Rule rule : rules) {
      Labels.beginEntry(rule.destination, 3, reply);
      reply.integer(rule.buckets.duration());
      reply.simple(rule.aggregator.title);
      reply.integer(rule.buckets.alignment());
    }
    field(reply, "ignoreMaxTimeDiff").integer(settings.ignoreTime());
    field(reply, "ignoreMaxValDiff").real(settings.ignoreValue());
    if (debug) {
      field(reply, "keySelfName").bulk(series.key);
      field(reply, "Chunks").array(chunks);
      writeChunks(samples, showsHead, reply);
    }
  }

  private static void writeChunks(Samples samples, boolean showsHead, ReplyWriter reply) {
    samples.blocks.forEach(
        block ->
            writeChunk(
                Block.firstTime(block),
                Block.lastTime(block),
                Block.count(block),
                block.length,
                reply));
    if (showsHead) {
      long first = samples.isEmpty() ? 0 : samples.headTimes[0];
      int bytes = 2 * Long.BYTES * samples.headTimes.length;
      writeChunk(first, Math.max(0, samples.lastTime), samples.headCount, bytes, reply);
    }
  }

  private static void writeChunk(long first, long last, int count, int bytes, ReplyWriter reply) {
    reply.map(5);
    field(reply, "startTimestamp").integer(first);
    field(reply, "endTimestamp").integer(last);
    field(reply, "samples").integer(count);
    field(reply, "size").integer(bytes);
    field(reply, "bytesPerSample").real((double) bytes / Math.max(1, count));
  }

  private static ReplyWriter field(ReplyWriter reply, String name) {
    reply.simple(name);
    return reply;
  }
}
