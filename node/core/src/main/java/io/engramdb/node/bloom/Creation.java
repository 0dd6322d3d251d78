package io.engramdb.node.bloom;

import static io.engramdb.node.sketch.Sketches.ascii;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.Doubles;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.OperationRecorder;
import io.engramdb.node.sketch.Sketches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The options of a request that may create a key. A new instance holds the defaults. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class Creation {
  private static final long MAX_CAPACITY = 1 << 30;
  private static final long MAX_EXPANSION = 32768;

  /** valkey-bloom replicates rates without an exponent, so they can be long. */
  private static final int MAX_RATE_BYTES = 1100;

  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d++)?+");

  private static final CommandError UNKNOWN = CommandError.err("Unknown argument received");
  private static final CommandError BAD_CAPACITY = CommandError.err("bad capacity");
  private static final CommandError CAPACITY_RANGE =
      CommandError.err("capacity must be in the range [1, " + MAX_CAPACITY + "]");
  private static final CommandError BAD_EXPANSION = CommandError.err("bad expansion");
  private static final CommandError EXPANSION_RANGE =
      CommandError.err("expansion must be in the range [0, " + MAX_EXPANSION + "]");

  /** Marks an operation whose items a full filter must take too. Release 0.3 drops them. */
  private static final String OVERFLOW = "OVERFLOW";

  private final boolean hasBuiltInDefaults;
  private double error;
  private long capacity;
  private long expansion;
  private boolean nonScaling;
  private double tightening = ValkeyScheme.DEFAULT_TIGHTENING;
  private ValkeyScheme.@Nullable Seed seed;
  private boolean forbidden;
  private boolean overflows;
  private boolean reserves;
  private int firstItem = 2;

  Creation(ExecutionContext context, BloomParameters configured) {
    BloomParameters builtIn = BloomParameters.BUILT_IN;
    BloomParameters defaults = context.replaying() ? builtIn : configured;
    error = defaults.bloomErrorRate;
    capacity = defaults.bloomCapacity;
    expansion = defaults.bloomExpansion;
    hasBuiltInDefaults =
        error == builtIn.bloomErrorRate
            && capacity == builtIn.bloomCapacity
            && expansion == builtIn.bloomExpansion;
  }

  /** Parses {@code BF.RESERVE key error capacity [EXPANSION n] [NONSCALING]}. */
  Creation ofReserve(Args args) {
    reserves = true;
    error = rate(args, 2, "error rate");
    capacity = capacity(args, 3);
    boolean expands = false;
    int at = 4;
    while (at < args.count()) {
      int word = at++;
      if (args.is(word, "NONSCALING")) {
        nonScaling = true;
      } else if (!args.is(word, "EXPANSION")) {
        throw UNKNOWN;
      } else if (at == args.count()) {
        throw CommandError.err("no expansion");
      } else {
        expansion = expansion(args, at++);
        expands = expansion > 0;
      }
    }
    if (expands && nonScaling) {
      throw CommandError.err("Nonscaling filters cannot expand");
    }
    firstItem = args.count();
    return this;
  }

  /** Parses the options of {@code BF.INSERT}. */
  Creation ofInsert(ExecutionContext context, Args args) {
    boolean tightens = false;
    int at = 2;
    while (at < args.count() && !args.is(at, "ITEMS")) {
      int word = at++;
      if (args.is(word, "NOCREATE")) {
        forbidden = true;
      } else if (args.is(word, "NONSCALING")) {
        nonScaling = true;
      } else if (args.is(word, "CAPACITY")) {
        capacity = capacity(args, present(args, at++));
      } else if (args.is(word, "ERROR")) {
        error = rate(args, present(args, at++), "error rate");
      } else if (args.is(word, "EXPANSION")) {
        expansion = expansion(args, present(args, at++));
      } else if (args.is(word, "TIGHTENING")) {
        tightening = rate(args, present(args, at++), "tightening ratio");
        tightens = true;
      } else if (args.is(word, "SEED")) {
        seed = seed(args, present(args, at++));
      } else if (args.is(word, OVERFLOW) && context.runsOperation()) {
        overflows = true;
      } else {
        throw UNKNOWN;
      }
    }
    if (tightens && seed == null) {
      throw CommandError.err("TIGHTENING requires SEED");
    }
    firstItem = at == args.count() ? at : present(args, at + 1);
    return this;
  }

  private static int present(Args args, int word) {
    if (word >= args.count()) {
      throw CommandError.arity("bf.insert");
    }
    return word;
  }

  private static double rate(Args args, int word, String name) {
    if (args.length(word) > MAX_RATE_BYTES || !DECIMAL.matcher(args.text(word)).matches()) {
      throw CommandError.err("bad " + name);
    }
    double rate = Double.parseDouble(args.text(word));
    if (!Shape.isRate(rate)) {
      throw CommandError.err(name + " must be in the range (0.000000, 1.000000)");
    }
    return rate;
  }

  private static long capacity(Args args, int word) {
    long capacity = args.longAt(word, BAD_CAPACITY);
    if (capacity < 1 || capacity > MAX_CAPACITY) {
      throw CAPACITY_RANGE;
    }
    return capacity;
  }

  private static long expansion(Args args, int word) {
    long expansion = args.longAt(word, BAD_EXPANSION);
    if (expansion < 0 || expansion > MAX_EXPANSION) {
      throw EXPANSION_RANGE;
    }
    return expansion;
  }

  private static ValkeyScheme.Seed seed(Args args, int word) {
    if (args.length(word) != ValkeyScheme.SEED_BYTES) {
      throw CommandError.err("the seed must have " + ValkeyScheme.SEED_BYTES + " bytes");
    }
    return ValkeyScheme.Seed.read(ByteBuffer.wrap(args.copy(word)));
  }

  /** Whether NOCREATE was given. */
  boolean isForbidden() {
    return forbidden;
  }

  /** Whether a region has acknowledged the items, so that no chain may refuse them. */
  boolean overflows() {
    return overflows;
  }

  /** The position of the request's first item, or its length if it has none. */
  int firstItem() {
    return firstItem;
  }

  /** A seed selects valkey-bloom's scheme: that module replicates each new key with one. */
  Scheme scheme() {
    boolean scales = !nonScaling && expansion > 0;
    // The effect of a chain that does not scale has no expansion, so the value must not keep it.
    return seed == null
        ? RedisScheme.of(scales, scales ? expansion : RedisScheme.DEFAULT_EXPANSION)
        : new ValkeyScheme(scales ? expansion : 0, error, tightening, true, seed);
  }

  Shape firstShape() {
    Shape shape = scheme().firstShape(capacity, error);
    if (shape == null) {
      throw CommandError.err("the error rate is too small");
    }
    return shape;
  }

  /** Logs the creation with all its parameters, in words that the scheme's own module accepts. */
  void record(ExecutionContext context, Args args) {
    Sketches.record(context, words(args, seed != null));
  }

  /**
   * Tells other regions the request, with all parameters if their defaults would differ. Returns
   * that operation, or null outside a region.
   */
  @Nullable Args report(ExecutionContext context, Args args) {
    OperationRecorder operations = context.operations();
    if (operations == null) {
      return null;
    }
    Args operation =
        operation(args, firstItem < args.count() && operations.supportsExtendedOperations());
    operations.report(operation);
    return operation;
  }

  private Args operation(Args args, boolean mayOverflow) {
    boolean isComplete = hasBuiltInDefaults || forbidden;
    if (isComplete && !mayOverflow) {
      return args;
    }
    List<byte[]> words = isComplete ? givenWords(args) : words(args, !reserves);
    if (mayOverflow) {
      words.add(ascii(OVERFLOW));
    }
    return Sketches.withItems(words, args, firstItem);
  }

  /** A request that has items as BF.INSERT, up to the word ITEMS. */
  private List<byte[]> givenWords(Args args) {
    List<byte[]> words = new ArrayList<>(List.of(ascii("BF.INSERT"), args.copy(1)));
    for (int word = 2; word < firstItem - 1; word++) {
      words.add(args.copy(word));
    }
    return words;
  }

  private List<byte[]> words(Args args, boolean asInsert) {
    List<byte[]> words =
        new ArrayList<>(List.of(ascii(asInsert ? "BF.INSERT" : "BF.RESERVE"), args.copy(1)));
    if (asInsert) {
      words.addAll(List.of(ascii("CAPACITY"), Numbers.bytes(capacity)));
      words.addAll(List.of(ascii("ERROR"), Doubles.bytes(error)));
    } else {
      words.addAll(List.of(Doubles.bytes(error), Numbers.bytes(capacity)));
    }
    if (seed != null) {
      words.addAll(List.of(ascii("TIGHTENING"), Doubles.bytes(tightening)));
      words.addAll(List.of(ascii("SEED"), seed.bytes()));
    }
    if (scheme().scales()) {
      words.addAll(List.of(ascii("EXPANSION"), Numbers.bytes(expansion)));
    } else {
      words.add(ascii("NONSCALING"));
    }
    return words;
  }
}
