package io.engramdb.node.sketch.cuckoo;

import static io.engramdb.node.sketch.Sketches.ascii;
import static io.engramdb.node.sketch.Sketches.error;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.OperationRecorder;
import io.engramdb.node.sketch.Sketches;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The options of a request that may create a filter. A new instance holds the defaults. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class Creation {
  private static final byte[] RESERVE = ascii("CF.RESERVE");
  private static final CommandError UNKNOWN = error("Unknown argument received");
  private static final CommandError BAD_CAPACITY = error("Bad capacity");

  private final boolean hasBuiltInDefaults;
  private long capacity;
  private int bucketSize;
  private int iterations;
  private int expansion;
  private boolean forbidden;
  private int firstItem = 2;

  Creation(ExecutionContext context, CuckooParameters configured) {
    CuckooParameters builtIn = CuckooParameters.BUILT_IN;
    CuckooParameters defaults = context.replaying() ? builtIn : configured;
    bucketSize = defaults.cuckooBucketSize;
    capacity = Math.max(defaults.cuckooCapacity, 2L * bucketSize);
    iterations = defaults.cuckooIterations;
    expansion = defaults.cuckooExpansion;
    hasBuiltInDefaults =
        capacity == builtIn.cuckooCapacity
            && bucketSize == builtIn.cuckooBucketSize
            && iterations == builtIn.cuckooIterations
            && expansion == builtIn.cuckooExpansion;
  }

  /** Parses {@code CF.RESERVE key capacity [BUCKETSIZE n] [MAXITERATIONS n] [EXPANSION n]}. */
  Creation ofReserve(Args args) {
    if (args.count() % 2 == 0) {
      throw CommandError.arity("cf.reserve");
    }
    capacity = args.longAt(2, BAD_CAPACITY);
    for (int word = 3; word < args.count(); word += 2) {
      parseOption(args, word);
    }
    checkCapacity("2 * BUCKETSIZE");
    firstItem = args.count();
    return this;
  }

  /** Parses the options of {@code CF.INSERT}. A region's operation also has those of RESERVE. */
  Creation ofInsert(ExecutionContext context, Args args) {
    int at = 2;
    while (at < args.count() && !args.is(at, "ITEMS")) {
      int word = at++;
      if (args.is(word, "NOCREATE")) {
        forbidden = true;
      } else if (args.is(word, "CAPACITY") && at < args.count()) {
        capacity = args.longAt(at++, BAD_CAPACITY);
      } else if (context.runsOperation() && at++ < args.count()) {
        parseOption(args, word);
      } else {
        throw UNKNOWN;
      }
    }
    firstItem = at + 1;
    if (firstItem >= args.count()) {
      throw CommandError.arity(args.text(0).toLowerCase(Locale.ROOT));
    }
    checkCapacity("cf-bucket-size * 2");
    return this;
  }

  private void parseOption(Args args, int word) {
    if (args.is(word, "BUCKETSIZE")) {
      bucketSize = option(args, word, "BUCKETSIZE", 1, Shape.MAX_BUCKET_SIZE);
    } else if (args.is(word, "MAXITERATIONS")) {
      iterations = option(args, word, "MAXITERATIONS", 1, Shape.MAX_ITERATIONS);
    } else if (args.is(word, "EXPANSION")) {
      expansion = option(args, word, "EXPANSION", 0, Shape.MAX_EXPANSION);
    } else {
      throw UNKNOWN;
    }
  }

  private static int option(Args args, int word, String name, int least, int greatest) {
    long value = args.longOr(word + 1, -1);
    if (value < least || value > greatest) {
      throw error(name + ": value must be in the range [" + least + ", " + greatest + "]");
    }
    return (int) value;
  }

  private void checkCapacity(String least) {
    if (capacity < 2L * bucketSize || capacity > Shape.MAX_CAPACITY) {
      throw error("Capacity must be in the range [" + least + ", " + Shape.MAX_CAPACITY + "]");
    }
  }

  /** The position of the request's first item, or its length if it has none. */
  int firstItem() {
    return firstItem;
  }

  /** Returns an empty filter, unless the request has NOCREATE. */
  CuckooValue allocate(ExecutionContext context) {
    if (forbidden) {
      throw CuckooCommands.KEYS.missing();
    }
    int buckets = powerOfTwo((int) (capacity / bucketSize));
    Shape shape = new Shape(buckets, bucketSize, iterations, powerOfTwo(expansion));
    return CuckooValue.allocate(context, new Header(shape, 1, 0, 0));
  }

  /** Rounds up, but keeps 0. */
  private static int powerOfTwo(int number) {
    return number <= 1 ? number : Integer.highestOneBit(number - 1) << 1;
  }

  /** Logs the creation with all its parameters. */
  void record(ExecutionContext context, Args args) {
    Sketches.record(context, reservation(args));
  }

  /**
   * Tells other regions the request, with all parameters if their defaults would differ. Returns
   * that operation, or null outside a region.
   */
  @Nullable Args report(ExecutionContext context, Args args, boolean unique) {
    OperationRecorder operations = context.operations();
    if (operations == null) {
      return null;
    }
    Args operation = operation(args, unique);
    operations.report(operation);
    return operation;
  }

  private Args operation(Args args, boolean unique) {
    if (firstItem == args.count()) {
      return Args.of(reservation(args).toArray(byte[][]::new));
    } else if (hasBuiltInDefaults) {
      return args;
    }
    List<byte[]> words = new ArrayList<>();
    words.addAll(List.of(ascii(unique ? "CF.INSERTNX" : "CF.INSERT"), args.copy(1)));
    words.addAll(forbidden ? List.of(ascii("NOCREATE")) : withParameters(ascii("CAPACITY")));
    return Sketches.withItems(words, args, firstItem);
  }

  private List<byte[]> reservation(Args args) {
    return withParameters(RESERVE, args.copy(1));
  }

  /** These words, the capacity and the options. */
  private List<byte[]> withParameters(byte[]... head) {
    List<byte[]> words = new ArrayList<>(List.of(head));
    words.add(Numbers.bytes(capacity));
    words.addAll(List.of(ascii("BUCKETSIZE"), Numbers.bytes(bucketSize)));
    words.addAll(List.of(ascii("MAXITERATIONS"), Numbers.bytes(iterations)));
    words.addAll(List.of(ascii("EXPANSION"), Numbers.bytes(expansion)));
    return words;
  }
}
