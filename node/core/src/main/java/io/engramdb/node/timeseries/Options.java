package io.engramdb.node.timeseries;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The options of a request that creates or alters a series.
 *
 * <p>Clients also send options after LABELS. A word there is an option if its arguments are valid
 * and the request has not given it yet, and otherwise a label. A request that begins with all
 * options, as the logged TS.CREATE does, can thus have any labels.
 */
final class Options {
  /** The commands, as far as their options differ. */
  enum Form {
    CREATE,
    ALTER,
    ADD,
    INCREMENT
  }

  private static final Options NONE = new Options(Form.CREATE);
  private static final byte[] ON_DUPLICATE = Words.ascii("ON_DUPLICATE");
  private static final int UNSET = -1;

  private final Form form;

  @Nullable DuplicatePolicy onDuplicate;

  /** The argument of TIMESTAMP; 0 if there is none. */
  int timestampWord;

  private long retention = UNSET;
  private @Nullable Boolean compressed;
  private int chunkBytes = UNSET;
  private @Nullable DuplicatePolicy policy;
  private long ignoreTime = UNSET;
  private double ignoreValue;

  /** The word after LABELS; 0 if there is none. */
  private int labelsFrom;

  /** The words after LABELS that are options; null if there are none. */
  private @Nullable BitSet trailing;

  /** The first fault in the settings or labels. */
  private @Nullable CommandError fault;

  private Options(Form form) {
    this.form = form;
  }

  /** Throws only for an option of the sample; see {@link #requireValid}. */
  static Options parse(ExecutionContext context, Args args, int first, Form form) {
    if (first == args.count()) {
      return NONE;
    }
    Options options = new Options(form);
    int at = first;
    while (at < args.count() && !args.is(at, "LABELS")) {
      at += options.parseLeading(args, at);
    }
    if (at < args.count()) {
      options.parseLabels(args, at + 1, RequestKind.isEffect(context));
    }
    return options;
  }

  /** Call it before the settings or labels take effect. A sample of an existing series has none. */
  Options requireValid() {
    if (fault != null) {
      throw fault;
    }
    return this;
  }

  /** Returns the number of words that it has used. */
  private int parseLeading(Args args, int at) {
    SeriesOption option = SeriesOption.at(args, at, form);
    if (option == null && form == Form.ALTER) {
      note(SeriesErrors.unknownOption(args, at));
    }
    // The other commands skip unknown words, because Telegraf sends its tags without LABELS.
    return option != null && take(option, args, at) ? option.words : 1;
  }

  private void parseLabels(Args args, int first, boolean isLogged) {
    labelsFrom = first;
    int at = first;
    while (at < args.count()) {
      SeriesOption option = SeriesOption.at(args, at, form);
      if (option != null && (isLogged ? trailsInLog(option, args, at) : trails(option, args, at))) {
        take(option, args, at);
        trailing = trailing == null ? new BitSet() : trailing;
        trailing.set(at, at + option.words);
        at += option.words;
      } else if (at + 1 < args.count() && isLabel(args, at, false) && isLabel(args, at + 1, true)) {
        at += 2;
      } else {
        note(SeriesErrors.malformed("LABELS"));
        at += 2;
      }
    }
  }

  private static boolean isLabel(Args args, int word, boolean isValue) {
    return Labels.isValid(args.array(), args.offset(word), args.length(word), isValue);
  }

  /** Whether a client means the option, where a label's name could stand. */
  private boolean trails(SeriesOption option, Args args, int at) {
    if (option.words % 2 == 1 && at + option.words == args.count()) {
      // These words make no pairs.
      return true;
    }
    boolean isFlag = option.words == 1;
    return !isGiven(option) && isValidOption(args, isFlag ? at + 1 : at);
  }

  /** A log of release 0.4 has labels with the names of all other options, and so may later ones. */
  private static boolean trailsInLog(SeriesOption option, Args args, int at) {
    return at + option.words == args.count()
        && (option == SeriesOption.IGNORE
            || (args.equals(at, ON_DUPLICATE) && option.check(args, at) == null));
  }

  private boolean isValidOption(Args args, int at) {
    SeriesOption option = SeriesOption.at(args, at, form);
    return option != null && option.check(args, at) == null;
  }

  private boolean isGiven(SeriesOption option) {
    return switch (option) {
      case RETENTION -> retention != UNSET;
      case CHUNK_SIZE -> chunkBytes != UNSET;
      case DUPLICATE_POLICY -> policy != null;
      case IGNORE -> ignoreTime != UNSET;
      case ENCODING, COMPRESSED, UNCOMPRESSED -> compressed != null;
      case ON_DUPLICATE -> onDuplicate != null;
      case TIMESTAMP -> timestampWord != 0;
    };
  }

  /** Returns whether the option's arguments are valid. */
  private boolean take(SeriesOption option, Args args, int at) {
    CommandError error = option.check(args, at);
    if (error != null) {
      if (option.isOfSample()) {
        throw error;
      }
      note(error);
      return false;
    }
    switch (option) {
      case RETENTION -> retention = args.longAt(at + 1);
      case CHUNK_SIZE -> chunkBytes = (int) args.longAt(at + 1);
      case DUPLICATE_POLICY -> policy = DuplicatePolicy.at(args, at + 1);
      case IGNORE -> {
        ignoreTime = args.longAt(at + 1);
        ignoreValue = Words.number(args, at + 2);
      }
      case ENCODING -> compressed = args.is(at + 1, SeriesOption.COMPRESSED.name());
      case COMPRESSED, UNCOMPRESSED -> compressed = option == SeriesOption.COMPRESSED;
      case ON_DUPLICATE -> onDuplicate = DuplicatePolicy.at(args, at + 1);
      case TIMESTAMP -> timestampWord = at + 1;
    }
    return true;
  }

  private void note(CommandError error) {
    fault = fault == null ? error : fault;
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

  /** An invalid request has none. */
  Labels labels(Args args) {
    return hasLabels() && fault == null
        ? Labels.of(labelWords(args).mapToObj(args::copy).toList())
        : Labels.NONE;
  }

  private IntStream labelWords(Args args) {
    BitSet options = trailing;
    IntStream words = IntStream.range(labelsFrom, args.count());
    return options == null ? words : words.filter(word -> !options.get(word));
  }

  /** The request with its labels last, which is its form in the log. */
  Args withLabelsLast(Args args) {
    if (trailing == null) {
      return args;
    }
    IntStream options = IntStream.concat(IntStream.range(0, labelsFrom - 1), trailing.stream());
    IntStream labels = IntStream.concat(IntStream.of(labelsFrom - 1), labelWords(args));
    return Args.of(IntStream.concat(options, labels).mapToObj(args::copy).toArray(byte[][]::new));
  }
}
