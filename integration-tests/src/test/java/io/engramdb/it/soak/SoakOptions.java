package io.engramdb.it.soak;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The command line of the soak test. */
record SoakOptions(
    int minutes,
    int rounds,
    Duration warmUp,
    long seed,
    List<Fault> faults,
    @Nullable Mutation mutation,
    boolean flash,
    boolean encryption,
    boolean regions,
    boolean fullMemory) {
  static final String USAGE =
      """
      Usage: integration-tests/soak [--minutes N] [--seed S] [--faults KIND,...] [--mutation NAME]
                                    [--rounds N] [--warm-up SECONDS] [--flash] [--encryption]
                                    [--regions] [--full-memory]
      Checks that two shards lose no write and serve no stale read under faults.

        --minutes N        begin new rounds for this long (default: 10)
        --rounds N         end after this many faults, if that is earlier
        --warm-up SECONDS  the longest load before the first fault, which ends once the nodes'
                           compilers are quiet (default: 90)
        --seed S           repeat the faults of an earlier run (default: random)
        --faults KIND,...  only these kinds (default: all)
        --mutation NAME    remove a safeguard, so that the test must fail: %s
        --flash            move every value to a flash tier after each command
        --encryption       give the nodes a data key, and rotate it during the faults
        --regions          link two more regions, write in all three, and add faults between them
        --full-memory      keep both shards full of small collections, which they evict; no slot moves

      Kinds: %s
      Exit codes: 0 passed, 1 failed, 2 wrong usage, 3 could not run.
      """
          .formatted(labels(Mutation.values()), labels(Fault.values()));

  private static final List<String> SWITCHES =
      List.of("--flash", "--encryption", "--regions", "--full-memory");

  static SoakOptions parse(List<String> arguments) {
    int minutes = 10;
    int rounds = Integer.MAX_VALUE;
    int warmUpSeconds = 90;
    long seed = new Random().nextInt(1_000_000);
    List<Fault> faults = List.of();
    Mutation mutation = null;
    Iterator<String> words =
        arguments.stream().flatMap(each -> Stream.of(each.split("=", 2))).iterator();
    while (words.hasNext()) {
      String name = words.next();
      if (SWITCHES.contains(name)) {
        continue;
      }
      String value = words.hasNext() ? words.next() : "";
      switch (name) {
        case "--minutes" -> minutes = positive(name, value);
        case "--rounds" -> rounds = positive(name, value);
        case "--warm-up" ->
            warmUpSeconds =
                Integer.parseInt(matching(value, "[0-9]{1,4}", name + " needs seconds"));
        case "--seed" ->
            seed = Long.parseLong(matching(value, "-?[0-9]{1,18}", name + " needs an integer"));
        case "--faults" ->
            faults =
                Stream.of(value.split(",", -1)).map(each -> choose(each, Fault.values())).toList();
        case "--mutation" -> mutation = choose(value, Mutation.values());
        default -> throw new IllegalArgumentException("unknown option '" + name + "'");
      }
    }
    boolean regions = arguments.contains("--regions");
    boolean fullMemory = arguments.contains("--full-memory");
    if (fullMemory && (regions || arguments.contains("--flash"))) {
      throw new IllegalArgumentException("--full-memory excludes --regions and --flash");
    }
    return new SoakOptions(
        minutes,
        rounds,
        Duration.ofSeconds(warmUpSeconds),
        seed,
        possibleFaults(faults, regions, fullMemory),
        mutation,
        arguments.contains("--flash"),
        arguments.contains("--encryption"),
        regions,
        fullMemory);
  }

  private static List<Fault> possibleFaults(
      List<Fault> chosen, boolean regions, boolean fullMemory) {
    if (!regions && chosen.stream().anyMatch(Fault::needsRegions)) {
      throw new IllegalArgumentException("faults between regions need --regions");
    }
    if (fullMemory && chosen.stream().anyMatch(Fault::movesSlot)) {
      throw new IllegalArgumentException("a slot cannot move with --full-memory");
    }
    return chosen.isEmpty()
        ? Stream.of(Fault.values())
            .filter(fault -> regions || !fault.needsRegions())
            .filter(fault -> !fullMemory || !fault.movesSlot())
            .toList()
        : chosen;
  }

  private static int positive(String name, String value) {
    return Integer.parseInt(matching(value, "[1-9][0-9]{0,5}", name + " needs a positive integer"));
  }

  static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static String labels(Enum<?>[] constants) {
    return Stream.of(constants).map(SoakOptions::label).collect(Collectors.joining(", "));
  }

  private static <E extends Enum<E>> E choose(String label, E[] constants) {
    return Stream.of(constants)
        .filter(each -> label(each).equals(label))
        .findAny()
        .orElseThrow(
            () ->
                new IllegalArgumentException("'" + label + "' is not one of " + labels(constants)));
  }

  private static String matching(String value, String pattern, String error) {
    if (!value.matches(pattern)) {
      throw new IllegalArgumentException(error);
    }
    return value;
  }
}
