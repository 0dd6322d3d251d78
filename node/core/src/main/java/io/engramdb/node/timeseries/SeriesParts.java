package io.engramdb.node.timeseries;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.Doubles;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ValueDivider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Divides a large series into commands, and runs the one of them that Redis lacks.
 *
 * <p>{@code TS._LOAD key CHUNKS item ...} appends compressed chunks, which take a tenth of the
 * bytes of TS.MADD. {@code TS._LOAD key LINKS item ...} sets the source or the rules with their
 * open buckets, whether or not the other keys have arrived. For {@code TS._LOAD key HISTORY}, see
 * {@link HistorySwitch}.
 */
public final class SeriesParts {
  /** Their chunks stay below {@link ValueDivider#PART_BYTES}. */
  private static final int MAX_SAMPLES = 12 * ChunkWriter.CHUNK_SAMPLES;

  /** Bounds the key names in the TS.MADD that {@link #inRedisDialect} makes of one part. */
  private static final int MAX_NAME_BYTES = 1 << 20;

  private final byte[] key;
  private final ValueDivider.Sink sink;
  private final List<byte[]> items = new ArrayList<>();
  private final ChunkWriter chunks =
      new ChunkWriter(new WordItems.Output(items), true, MAX_SAMPLES);
  private int count;

  private SeriesParts(byte[] key, ValueDivider.Sink sink) {
    this.key = key;
    this.sink = sink;
  }

  private static int maxSamples(int keyBytes) {
    return Math.clamp(MAX_NAME_BYTES / Math.max(1, keyBytes), 1, MAX_SAMPLES);
  }

  /** Retention and labels come last, so nothing is trimmed early and no query finds a part. */
  static void divide(byte[] key, ModuleInput in, int version, ValueDivider.Sink sink)
      throws IOException {
    Series header = SeriesFormat.readHeader(in, version);
    Settings settings = header.settings;
    Settings plain =
        new Settings(0, settings.compressed(), settings.chunkBytes(), settings.policy(), 0, 0);
    sink.send(Words.command("TS.CREATE", key, plain.words()));
    SeriesParts parts = new SeriesParts(key, sink);
    new ChunkReader(in, Samples.NONE, parts::add).readAll(settings.compressed());
    parts.flush();
    if (!header.linkedKeys().isEmpty()) {
      List<byte[]> links = new ArrayList<>(List.of(Words.ascii("LINKS")));
      SeriesFormat.writeSource(header, new WordItems.Output(links));
      RuleFormat.write(header, SeriesFormat.WITH_NAN, new WordItems.Output(links));
      sink.send(Words.command("TS._LOAD", key, links));
    }
    if (header.keepsHistory()) {
      sink.send(
          Words.command("TS._LOAD", key, List.of(HistorySwitch.WORD, Fold.encode(header, 0))));
    }
    sink.send(Words.command("TS.ALTER", key, header.labels.appendTo(settings.alterableWords())));
  }

  private void add(long time, double value) throws IOException {
    chunks.add(time, value);
    if (++count == maxSamples(key.length)) {
      flush();
    }
  }

  private void flush() throws IOException {
    if (count > 0) {
      chunks.endChunk();
      byte[] chunkCount = Numbers.bytes(Math.ceilDiv(count, ChunkWriter.CHUNK_SAMPLES));
      items.addAll(0, List.of(Words.ascii("CHUNKS"), chunkCount));
      sink.send(Words.command("TS._LOAD", key, items));
      items.clear();
      count = 0;
    }
  }

  /** {@code TS._LOAD key CHUNKS|LINKS|HISTORY item ...}. */
  static void load(ExecutionContext context, Args args, ReplyWriter reply) {
    Entry entry = SeriesCommands.existing(context, args, 1);
    Series series = Series.of(entry.value());
    boolean isHistory = args.is(2, "HISTORY");
    if (!isHistory && !series.linkedKeys().isEmpty()) {
      throw SeriesErrors.of("a series with a rule takes no further part");
    }
    WordItems.Input in = new WordItems.Input(args, 3, context.memory()::grow);
    try {
      if (isHistory) {
        HistorySwitch.load(context, entry, series, args);
      } else if (args.is(2, "CHUNKS")) {
        loadChunks(context.db(), entry, series, in);
      } else if (args.is(2, "LINKS")) {
        loadLinks(context, entry, series, in);
      } else {
        throw SeriesErrors.unknownOption(args, 2);
      }
    } catch (IOException e) {
      throw SeriesErrors.of(String.valueOf(e.getMessage()));
    }
    reply.ok();
  }

  private static void loadChunks(Keyspace database, Entry entry, Series series, WordItems.Input in)
      throws IOException {
    Samples grown = series.samples.copy();
    ChunkReader.append(in, true, grown);
    in.requireEnd();
    long added = grown.countFrom(0) - series.samples.countFrom(0);
    SeriesFormat.require(added > 0 && added <= maxSamples(series.key.length), "the size of a part");
    database.edit(entry);
    series.samples = grown;
    series.trim();
  }

  private static void loadLinks(
      ExecutionContext context, Entry entry, Series series, WordItems.Input in) throws IOException {
    Series linked = new Series(series.settings, Labels.NONE);
    linked.source = SeriesFormat.readSource(in);
    linked.rules = RuleFormat.read(in, SeriesFormat.WITH_NAN, linked.source != null);
    in.requireEnd();
    if (!context.isReplicated() && linked.leavesShard(context.db())) {
      throw CommandError.LINK_LEAVES_SHARD;
    }
    Links.set(context.db(), entry, linked.source, linked.rules);
  }

  /**
   * Returns a logged TS._LOAD of chunks as TS.MADD. Redis has no command for the links, and needs
   * none for a history.
   */
  public static List<byte[][]> inRedisDialect(byte[][] effect) {
    Args args = Args.of(effect);
    if (!args.is(2, "CHUNKS")) {
      return args.is(2, "HISTORY") ? List.of() : List.<byte[][]>of(effect);
    }
    List<byte[]> words = new ArrayList<>(List.of(Words.ascii("TS.MADD")));
    SampleSink sink =
        (time, value) ->
            Collections.addAll(words, effect[1], Numbers.bytes(time), Doubles.bytes(value));
    try {
      new ChunkReader(new WordItems.Input(args, 3, _ -> {}), Samples.NONE, sink).readAll(true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return List.<byte[][]>of(words.toArray(byte[][]::new));
  }
}
