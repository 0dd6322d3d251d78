package io.engramdb.node.timeseries;

import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.UnknownEncodingException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The items of {@code TSDB-TYPE}, in RedisTimeSeries' encodings 5 to 9. A series that keeps its
 * history {@linkplain ModuleType#EXTENDED_ENCODING extends} them by the folds of its rules. A flash
 * record has the same header, followed by the blocks as they are in memory.
 */
final class SeriesFormat {
  static final String NAME = "TSDB-TYPE";

  // The first encodings that are read, or that have a field.
  private static final int OLDEST = 5;
  private static final int WITH_IGNORE = 8;
  static final int WITH_NAN = 9;

  static final ModuleType TYPE = type(WITH_NAN);
  private static final ModuleType TYPE_WITHOUT_NAN = type(WITH_IGNORE);
  private static final ModuleType TYPE_WITH_HISTORY =
      new ModuleType(
          NAME, ModuleType.EXTENDED_ENCODING, HistorySwitch.REQUIRED_VERSION, SeriesFormat::load);

  private static final int UNCOMPRESSED = 1;
  private static final int COMPRESSED = 2;

  private SeriesFormat() {}

  private static ModuleType type(int version) {
    return new ModuleType(NAME, version, TimeSeriesFeature.REQUIRED_VERSION, SeriesFormat::load);
  }

  static ModuleType typeOf(Series series) {
    return series.keepsHistory() ? TYPE_WITH_HISTORY : typeOfModule(series);
  }

  /** Chooses the older encoding where it loses nothing, because more servers load it. */
  private static ModuleType typeOfModule(Series series) {
    long lastNan = series.samples.lastNanTime;
    boolean needsNan = lastNan != Samples.NONE && lastNan >= series.floor();
    for (int i = 0; i < series.rules.size(); i++) {
      Rule rule = series.rules.get(i);
      needsNan |=
          rule.aggregator.seesNan() || (rule.isOpen() && !rule.stale && rule.state.count == 0);
    }
    return needsNan ? TYPE : TYPE_WITHOUT_NAN;
  }

  static void require(boolean isValid, String subject) throws IOException {
    if (!isValid) {
      throw new IOException(subject + " is invalid");
    }
  }

  static void save(Series series, ModuleOutput out) {
    Samples samples = series.samples;
    Settings settings = series.settings;
    long floor = series.floor();
    long count = samples.countFrom(floor);
    int version = out.isLocal() ? WITH_NAN : typeOfModule(series).encodingVersion();
    if (out.isLocal()) {
      out.writeLong(series.keepsHistory() ? ModuleType.EXTENDED_ENCODING : version);
    }
    if (series.keepsHistory()) {
      out.writeLong(version);
      writeString(Fold.encode(series, out.isLocal() ? 0 : floor), out);
    }
    writeString(series.key, out);
    out.writeLong(settings.retention());
    out.writeLong(settings.chunkBytes());
    out.writeLong(settings.compressed() ? COMPRESSED : UNCOMPRESSED);
    out.writeLong(Math.max(0, samples.lastTime));
    writeDouble(samples.lastValue, out);
    out.writeLong(count);
    out.writeLong(DuplicatePolicy.ALL.indexOf(settings.policy()) + 1);
    writeSource(series, out);
    out.writeLong(settings.ignoreTime());
    out.writeDouble(settings.ignoreValue());
    out.writeLong(series.labels.count());
    series.labels.words().forEach(word -> writeString(word, out));
    RuleFormat.write(series, version, out);
    if (out.isLocal()) {
      samples.saveLocally(out);
      return;
    }
    out.writeLong(Math.max(1, Math.ceilDiv(count, ChunkWriter.CHUNK_SAMPLES)));
    ChunkWriter chunks = new ChunkWriter(out, settings.compressed(), count);
    Cursor cursor = new Cursor(samples).forward(floor, Long.MAX_VALUE, SampleFilter.ALL);
    for (; cursor.hasSample(); cursor.advance()) {
      chunks.add(cursor.time(), cursor.value());
    }
    chunks.endChunk();
  }

  static void writeSource(Series series, ModuleOutput out) {
    out.writeLong(series.source == null ? 0 : 1);
    if (series.source != null) {
      writeString(series.source, out);
    }
  }

  static void writeString(byte[] string, ModuleOutput out) {
    out.writeString(string, 0, string.length);
  }

  /** Arithmetic gives NaN different bits on different processors. */
  static void writeDouble(double value, ModuleOutput out) {
    out.writeDouble(Double.isNaN(value) ? Double.NaN : value);
  }

  private static Series load(ModuleInput in, int version) throws IOException {
    Series series = readHeader(in, in.isLocal() ? (int) in.readLong() : version);
    if (in.isLocal()) {
      series.samples.loadLocally(in);
    } else {
      ChunkReader.append(in, series.settings.compressed(), series.samples);
      series.trim();
    }
    return series;
  }

  /** Reads all that precedes the chunks, and returns a series without samples. */
  static Series readHeader(ModuleInput in, int version) throws IOException {
    if (version != ModuleType.EXTENDED_ENCODING) {
      return readHeaderOfModule(in, version);
    }
    int inner = Math.clamp(in.readLong(), 0, version);
    byte[] encoded = in.readString();
    Series series = readHeaderOfModule(in, inner);
    series.samples.keepsHistory = true;
    in.reserve((long) Fold.OBJECT_BYTES * series.rules.size());
    List<Fold> folds = Fold.decode(encoded, series.rules);
    for (int i = 0; i < folds.size(); i++) {
      series.rules.get(i).fold = folds.get(i);
    }
    return series;
  }

  private static Series readHeaderOfModule(ModuleInput in, int version) throws IOException {
    if (version < OLDEST || version > WITH_NAN) {
      throw new UnknownEncodingException(
          "only the encodings 5 to 9 of RedisTimeSeries are supported");
    }
    byte[] key = in.readString();
    long retention = in.readLong();
    long chunkBytes = in.readLong();
    boolean compressed = (in.readLong() & UNCOMPRESSED) == 0;
    // The last sample and the count follow from the chunks.
    in.readLong();
    in.readDouble();
    in.readLong();
    long policy = in.readLong();
    byte[] source = readSource(in);
    long ignoreTime = version >= WITH_IGNORE ? in.readLong() : 0;
    double ignoreValue = version >= WITH_IGNORE ? in.readDouble() : 0;
    require(retention >= 0, "the retention");
    require(policy >= 0 && policy <= DuplicatePolicy.ALL.size(), "the duplicate policy");
    require(ignoreTime >= 0 && ignoreValue >= 0 && Double.isFinite(ignoreValue), "IGNORE");
    // Old releases took any chunk size. Policy 0 is the server's default, which no file contains.
    int legalBytes =
        Math.clamp(
            chunkBytes & -Long.BYTES,
            SeriesParameters.MIN_CHUNK_BYTES,
            SeriesParameters.MAX_CHUNK_BYTES);
    DuplicatePolicy known = DuplicatePolicy.ALL.get(Math.max(0, (int) policy - 1));
    Settings settings =
        new Settings(retention, compressed, legalBytes, known, ignoreTime, ignoreValue);
    Series series = new Series(settings.shared(), readLabels(in));
    series.key = key;
    series.source = source;
    series.rules = RuleFormat.read(in, version, source != null);
    return series;
  }

  static byte @Nullable [] readSource(ModuleInput in) throws IOException {
    return in.readLong() == 0 ? null : in.readString();
  }

  private static Labels readLabels(ModuleInput in) throws IOException {
    long count = in.readLong();
    require(count >= 0 && count <= Integer.MAX_VALUE, "the number of labels");
    List<byte[]> words = new ArrayList<>();
    for (long i = 0; i < 2 * count; i++) {
      byte[] word = in.readString();
      require(Labels.isValid(word, 0, word.length, i % 2 == 1), "a label");
      in.reserve(2L * word.length + Creation.LABEL_BYTES / 2);
      words.add(word);
    }
    return Labels.of(words);
  }
}
