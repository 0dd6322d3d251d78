package io.engramdb.node.timeseries;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.DecimalText;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.ExecutionContext;
import java.util.List;
import java.util.Locale;

/** Parses and builds the arguments of requests. */
final class Words {
  private static final int MAX_INFINITY_BYTES = 9;

  private Words() {}

  /** The index of the argument after an option's name, which must exist. */
  static int valueOf(Args args, int at, String option) {
    if (at + 1 >= args.count()) {
      throw SeriesErrors.malformed(option);
    }
    return at + 1;
  }

  /** An option's integer, which must exist and not be negative. */
  static long unsigned(Args args, int word, String option) {
    long value = args.longOr(word, -1);
    if (value < 0) {
      throw SeriesErrors.malformed(option);
    }
    return value;
  }

  static long timestamp(Args args, int word, CommandError otherwise) {
    long time = args.longOr(word, -1);
    if (time < 0) {
      throw otherwise;
    }
    return time;
  }

  /** A decimal number or an infinity; NaN for anything else. */
  static double number(Args args, int word) {
    int offset = args.offset(word);
    double value = DecimalText.parse(args.array(), offset, offset + args.length(word));
    if (!Double.isNaN(value) || args.length(word) > MAX_INFINITY_BYTES) {
      return value;
    }
    return switch (args.text(word).toLowerCase(Locale.ROOT)) {
      case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
      case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
      default -> Double.NaN;
    };
  }

  static byte[] ascii(String text) {
    return text.getBytes(US_ASCII);
  }

  /** The words of a command: its name, its key and further arguments. */
  static byte[][] command(String name, byte[] key, List<byte[]> arguments) {
    byte[][] words = new byte[2 + arguments.size()][];
    words[0] = ascii(name);
    words[1] = key;
    for (int i = 0; i < arguments.size(); i++) {
      words[2 + i] = arguments.get(i);
    }
    return words;
  }

  /** Records a command as an effect. */
  static void log(ExecutionContext context, String name, byte[] key, List<byte[]> arguments) {
    EffectRecorder effects = context.effects();
    effects.begin(context.db().index(), ascii(name), 1 + arguments.size());
    effects.argument(key);
    arguments.forEach(effects::argument);
  }
}
