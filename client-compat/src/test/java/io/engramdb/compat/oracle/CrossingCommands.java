package io.engramdb.compat.oracle;

import io.engramdb.compat.oracle.OracleRound.Step;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Random commands and short transactions, most of which have keys on several shards. */
@NullMarked
final class CrossingCommands {
  /** Ends the name of a key that a script declares and does not use. */
  static final String UNUSED_KEY = "}UNUSED";

  private static final int MAX_QUEUED = 6;
  private static final String KEY = "(KEY|LIST|SET|ZSET|LEX|GEO|STREAMKEY|HLL)";

  private static final Pattern SEVERAL_KEYS =
      Pattern.compile(
          "^(MOVE|SORT).*|.* %1$s[A-Z_]*\\.\\.\\..*|.* %1$s\\b.*[ _]%1$s\\b.*".formatted(KEY));

  /**
   * What covers all keys (see {@link AtomicBatches}), what shows the encoding that a value loses
   * when it travels, and what must not be divided among transactions.
   */
  private static final Pattern LEFT_OUT =
      Pattern.compile("(KEYS|SCAN|DBSIZE|RANDOMKEY|SWAPDB|SELECT|OBJECT ENCODING)\\b.*|.* ; .*");

  private static final List<String> OF_REDIS_72 =
      Stream.concat(
              CommandGenerator.templatesOf(
                      EnumSet.complementOf(
                          EnumSet.of(Family.SERVER, Family.SCRIPTS, Family.TRANSACTIONS)))
                  .stream()
                  .filter(template -> !LEFT_OUT.matcher(template).matches()),
              Stream.of(
                  "SELECT 0|0|0|0|0|1|16",
                  "MOVE KEY 0|1",
                  "RENAME LIST|SET|ZSET|STREAMKEY KEY|LIST|SET|ZSET|STREAMKEY",
                  "COPY LIST|SET|ZSET|STREAMKEY KEY|LIST|SET|ZSET|STREAMKEY [DB_0|DB_1] REPLACE",
                  "BRPOP LIST LIST LIST MOMENT",
                  "BZPOPMAX ZSET ZSET MOMENT",
                  "SORT LIST BY k* GET k* GET k*->f1 STORE LIST",
                  "XREAD [COUNT_NUMBER] BLOCK NUMBER1 STREAMS STREAMKEY STREAMKEY ENTRY|$ ENTRY|$",
                  "XREADGROUP GROUP GRP CONSUMER BLOCK NUMBER1 STREAMS STREAMKEY STREAMKEY > >"))
          .toList();

  private static final String DOCUMENT = "j0|j1|j2|j3|KEY";
  private static final String SERIES = "t0|t1|t2|t3|KEY";
  private static final String SKETCH = "c0|c1|c2|c3|KEY";
  private static final String DIGEST = "d0|d1|d2|d3|KEY";

  private static final List<String> NEWER =
      List.of(
          "MSETEX 2|2|INT KEY VALUE KEY VALUE [NX|XX] [EX_TTL|KEEPTTL|PXAT_ATMS]",
          "BITOP DIFF|DIFF1|ANDOR|ONE KEY KEY KEY...",
          "ZUNIONSTORE ZSET 2 ZSET SET AGGREGATE COUNT",
          "HSETEX KEY PXAT ATMS FIELDS 1 FIELD VALUE",
          "HPEXPIRETIME KEY FIELDS 2 FIELD FIELD",
          "JSON.SET %s $ {\"n\":1}|{\"a\":{}}".formatted(DOCUMENT),
          "JSON.MSET %1$s $|$.n NUMBER|{} %1$s $|$.a.b|$.n NUMBER|{}|VALUE".formatted(DOCUMENT),
          "JSON.MGET %1$s %1$s %1$s $|$.n|.n|$..".formatted(DOCUMENT),
          "TS.ADD %s BITS NUMBER".formatted(SERIES),
          "TS.MADD %1$s BITS NUMBER %1$s NUMBER SCORE %1$s BITS NUMBER".formatted(SERIES),
          "CMS.INITBYDIM %s 20|20|20|9 3".formatted(SKETCH),
          "CMS.INCRBY %s NUMBER NUMBER".formatted(SKETCH),
          "CMS.MERGE %1$s 2|2|INT %1$s %1$s [WEIGHTS_NUMBER_NUMBER]".formatted(SKETCH),
          "TDIGEST.CREATE %s".formatted(DIGEST),
          "TDIGEST.ADD %s SCORE...".formatted(DIGEST),
          "TDIGEST.MERGE %1$s 2|2|INT %1$s %1$s [COMPRESSION_50] [OVERRIDE]".formatted(DIGEST),
          "RENAME j0|t0|c0|d0 j1|t1|c1|d1",
          "COPY j2|t2|c2|d2 KEY [REPLACE]");

  private CrossingCommands() {}

  /** The commands that redis-server 7.2 has. */
  static List<Step> ofRedis(long seed, int count) {
    List<String> chosen = new ArrayList<>(OF_REDIS_72);
    for (int weight = 0; weight < 4; weight++) {
      chosen.addAll(OF_REDIS_72.stream().filter(SEVERAL_KEYS.asMatchPredicate()).toList());
    }
    return steps(new CommandGenerator(seed, chosen, OF_REDIS_72), seed, count);
  }

  /**
   * The same, but half of them are called by a script or function that declares none of their keys.
   */
  static List<Step> inScripts(long seed, int count) {
    Random random = new Random(seed);
    String library =
        "#!lua name=calls\nredis.register_function('call', function(KEYS, ARGV) "
            + CommandGenerator.WRAPPER
            + " end)";
    List<Step> steps = new ArrayList<>(List.of(new Step(0, List.of("FUNCTION", "LOAD", library))));
    for (Step step : ofRedis(seed, count)) {
      List<String> words = new ArrayList<>();
      if (random.nextBoolean() && !step.command().getFirst().matches("MULTI|EXEC|DISCARD")) {
        words.addAll(
            random.nextBoolean()
                ? List.of("EVAL", CommandGenerator.WRAPPER)
                : List.of("FCALL", "call"));
        words.addAll(
            random.nextBoolean()
                ? List.of("0")
                : List.of("1", "{k" + random.nextInt(CommandGenerator.ALL_KEYS) + UNUSED_KEY));
      }
      words.addAll(step.command());
      steps.add(new Step(step.connection(), words));
    }
    return steps;
  }

  /** Mostly commands that it lacks. */
  static List<Step> newer(long seed, int count) {
    return steps(new CommandGenerator(seed, NEWER, OF_REDIS_72), seed, count);
  }

  private static List<Step> steps(CommandGenerator generator, long seed, int count) {
    Random random = new Random(seed);
    CommandGenerator watches =
        new CommandGenerator(seed, List.of("WATCH KEY|LIST|SET|ZSET KEY..."), List.of("UNWATCH"));
    List<Step> steps = new ArrayList<>();
    while (steps.size() < count) {
      int connection = random.nextInt(OracleRound.CONNECTIONS);
      int kind = random.nextInt(16);
      if (kind == 0) {
        steps.add(new Step(connection, watches.next()));
      } else if (kind <= 3) {
        steps.add(new Step(connection, List.of("MULTI")));
        for (int left = random.nextInt(MAX_QUEUED); left >= 0; left--) {
          steps.add(new Step(connection, generator.next()));
        }
        steps.add(new Step(connection, List.of(random.nextInt(20) == 0 ? "DISCARD" : "EXEC")));
      } else {
        steps.add(new Step(connection, generator.next()));
      }
    }
    return steps;
  }
}
