package io.engramdb.node.timeseries;

import io.engramdb.node.command.Args;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The options of a request that creates or alters a series. */
final class Options {
  /** The commands, as far as their options differ. */
  enum Form {
    CREATE,
    ALTER,
    ADD,
    INCREMENT
  }

  private static final Options NONE = new Options();
  private static final byte[] ON_DUPLICATE = Words.ascii("ON_DUPLICATE");
  private static final int UNSET = -1;

  @Nullable DuplicatePolicy onDuplicate;

  /** The argument of TIMESTAMP; 0 if there is none. */
  int timestampWord;

  private long retention = UNSET;
  private @Nullable Boolean compressed;
  private int chunkBytes = UNSET;
  private @Nullable DuplicatePolicy policy;
  private long ignoreTime = UNSET;
  private double ignoreValue;
  private int labelsFrom;
  private int labelsTo;

  private Options() {}

  static Options parse(Args args, int first, Form form) {
    if (first == args.count()) {
      return NONE;
    }
    Options options = new Options();
    int at = first;
    while (at < args.count()) {
      at = options.parseOne(args, at, form);
    }
    return options;
  }

  /** Returns the word after the option. */
  private int parseOne(Args args, int at, Form form) {
    if (args.is(at, "LABELS")) {
      parseLabels(args, at + 1, form);
      return args.count();
    } else if (args.is(at, "IGNORE")) {
      parseIgnore(args, at + 1);
      return at + 3;
    } else if (form != Form.ALTER && (args.is(at, "UNCOMPRESSED") || args.is(at, "COMPRESSED"))) {
      compressed = args.is(at, "COMPRESSED");
      return at + 1;
    } else if (form != Form.ALTER && args.is(at, "ENCODING")) {
      compressed = args.is(Words.valueOf(args, at, "ENCODING"), "COMPRESSED");
      if (!compressed && !args.is(at + 1, "UNCOMPRESSED")) {
        throw SeriesErrors.of("unknown ENCODING parameter");
      }
    } else if (args.is(at, "RETENTION")) {
      retention = Words.unsigned(args, at + 1, "RETENTION");
    } else if (args.is(at, "CHUNK_SIZE")) {
      long bytes = Words.unsigned(args, at + 1, "CHUNK_SIZE");
      if (!SeriesParameters.isChunkSize(bytes)) {
        throw SeriesErrors.of(
            "CHUNK_SIZE value must be a multiple of 8 in the range [48 .. 1048576]");
      }
      chunkBytes = (int) bytes;
    } else if (args.is(at, "DUPLICATE_POLICY")) {
      policy = parsePolicy(args, at);
    } else if (form == Form.ADD && args.is(at, "ON_DUPLICATE")) {
      onDuplicate = parsePolicy(args, at);
    } else if (form == Form.INCREMENT && args.is(at, "TIMESTAMP")) {
      timestampWord = Words.valueOf(args, at, "TIMESTAMP");
    } else {
      throw SeriesErrors.unknownOption(args, at);
    }
    return at + 2;
  }

  private static DuplicatePolicy parsePolicy(Args args, int at) {
    DuplicatePolicy parsed = DuplicatePolicy.at(args, Words.valueOf(args, at, "DUPLICATE_POLICY"));
    if (parsed == null) {
      throw SeriesErrors.of("Unknown DUPLICATE_POLICY");
    }
    return parsed;
  }

  private void parseIgnore(Args args, int first) {
    ignoreTime = args.longOr(first, Long.MIN_VALUE);
    ignoreValue = first + 1 < args.count() ? Words.number(args, first + 1) : Double.NaN;
    if (ignoreTime == Long.MIN_VALUE || !Double.isFinite(ignoreValue)) {
      throw SeriesErrors.malformed("IGNORE");
    }
    if (ignoreTime < 0 || ignoreValue < 0) {
      throw SeriesErrors.of("IGNORE arguments cannot be negative");
    }
  }

  /** Labels come last, but redis-py and node-redis send IGNORE and ON_DUPLICATE after them. */
  private void parseLabels(Args args, int first, Form form) {
    int end = args.count();
    if (form == Form.ADD
        && end - first >= 2
        && args.equals(end - 2, ON_DUPLICATE)
        && DuplicatePolicy.at(args, end - 1) != null) {
      onDuplicate = DuplicatePolicy.at(args, end - 1);
      end -= 2;
    }
    if ((end - first) % 2 == 1) {
      if (end - first < 3 || !args.is(end - 3, "IGNORE")) {
        throw SeriesErrors.malformed("LABELS");
      }
      parseIgnore(args, end - 2);
      end -= 3;
    }
    for (int at = first; at < end; at++) {
      if (!Labels.isValid(args.array(), args.offset(at), args.length(at), (at - first) % 2 == 1)) {
        throw SeriesErrors.malformed("LABELS");
      }
    }
    labelsFrom = first;
    labelsTo = end;
  }

  /** The given settings, and for the others those of the base. */
  Settings over(Settings base) {
    Settings settings =
        new Settings(
            retention == UNSET ? base.retention() : retention,
            compressed == null ? base.compressed() : compressed,
            chunkBytes == UNSET ? base.chunkBytes() : chunkBytes,
            policy == null ? base.policy() : policy,
            ignoreTime == UNSET ? base.ignoreTime() : ignoreTime,
            ignoreTime == UNSET ? base.ignoreValue() : ignoreValue);
    return settings.shared();
  }

  boolean hasLabels() {
    return labelsFrom > 0;
  }

  Labels labels(Args args) {
    return Labels.of(IntStream.range(labelsFrom, labelsTo).mapToObj(args::copy).toList());
  }
}
