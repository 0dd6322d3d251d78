package io.engramdb.node.timeseries;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The options of the commands that create or alter a series, other than LABELS. */
enum SeriesOption {
  RETENTION(1),
  CHUNK_SIZE(1),
  DUPLICATE_POLICY(1),
  IGNORE(2),
  ENCODING(1),
  COMPRESSED(0),
  UNCOMPRESSED(0),
  ON_DUPLICATE(1),
  TIMESTAMP(1);

  private static final List<SeriesOption> ALL = List.of(values());

  /** The name and its arguments. */
  final int words;

  SeriesOption(int arguments) {
    words = 1 + arguments;
  }

  /** The option of that command which a word names. */
  static @Nullable SeriesOption at(Args args, int word, Options.Form form) {
    for (int i = 0; i < ALL.size(); i++) {
      SeriesOption option = ALL.get(i);
      if (args.is(word, option.name())) {
        return option.belongsTo(form) ? option : null;
      }
    }
    return null;
  }

  private boolean belongsTo(Options.Form form) {
    return switch (this) {
      case RETENTION, CHUNK_SIZE, DUPLICATE_POLICY, IGNORE -> true;
      case ENCODING, COMPRESSED, UNCOMPRESSED -> form != Options.Form.ALTER;
      case ON_DUPLICATE -> form == Options.Form.ADD;
      case TIMESTAMP -> form == Options.Form.INCREMENT;
    };
  }

  /** Whether it concerns the sample, and so matters for an existing series too. */
  boolean isOfSample() {
    return this == ON_DUPLICATE || this == TIMESTAMP;
  }

  /** Returns what is wrong with the arguments that follow the name at a word, or null. */
  @Nullable CommandError check(Args args, int word) {
    if (word + words > args.count()) {
      return SeriesErrors.malformed(this == ON_DUPLICATE ? DUPLICATE_POLICY.name() : name());
    }
    int value = word + 1;
    return switch (this) {
      case COMPRESSED, UNCOMPRESSED -> null;
      case RETENTION -> args.longOr(value, -1) < 0 ? SeriesErrors.malformed(name()) : null;
      case CHUNK_SIZE -> checkChunkSize(args.longOr(value, -1));
      case IGNORE -> checkIgnore(args.longOr(value, Long.MIN_VALUE), Words.number(args, value + 1));
      case DUPLICATE_POLICY, ON_DUPLICATE ->
          unless(DuplicatePolicy.at(args, value) != null, "Unknown DUPLICATE_POLICY");
      case ENCODING ->
          unless(
              args.is(value, COMPRESSED.name()) || args.is(value, UNCOMPRESSED.name()),
              "unknown ENCODING parameter");
      case TIMESTAMP ->
          unless(args.is(value, "*") || args.longOr(value, -1) >= 0, "invalid timestamp");
    };
  }

  private static @Nullable CommandError checkChunkSize(long bytes) {
    return bytes < 0
        ? SeriesErrors.malformed(CHUNK_SIZE.name())
        : unless(
            SeriesParameters.isChunkSize(bytes),
            "CHUNK_SIZE value must be a multiple of 8 in the range [48 .. 1048576]");
  }

  private static @Nullable CommandError checkIgnore(long time, double value) {
    return time == Long.MIN_VALUE || !Double.isFinite(value)
        ? SeriesErrors.malformed(IGNORE.name())
        : unless(time >= 0 && value >= 0, "IGNORE arguments cannot be negative");
  }

  private static @Nullable CommandError unless(boolean isValid, String message) {
    return isValid ? null : SeriesErrors.of(message);
  }
}
