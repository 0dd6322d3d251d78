package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.node.command.Args;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A client that executes the difference between two values gets the second one exactly. */
@NullMarked
class DifferenceTest {
  private static final byte[] KEY = {'k'};

  /** E: an element; I: an index; J: a JSON value; M: the name of a member. */
  private static final Pattern BLANK = Pattern.compile("<(.)>");

  private static final List<String> NAMES =
      List.of("a", "b", "", "q\\\"'", "\\\\", "x.y[0]", "\\u0000", "\\u00e9", "*");

  private final Random random = new Random(1);
  private int alphabet;

  private String fill(String request) {
    return BLANK
        .matcher(request)
        .replaceAll(blank -> Matcher.quoteReplacement(word(blank.group(1))));
  }

  private String word(String kind) {
    return switch (kind) {
      case "E" -> "element-" + random.nextInt(alphabet);
      case "I" -> "" + random.nextInt(random.nextBoolean() ? 5 : 600);
      case "M" -> '"' + (random.nextBoolean() ? NAMES.get(random.nextInt(9)) : word("I")) + '"';
      default ->
          switch (random.nextInt(5)) {
            case 0 -> fill("{<M>:<J>,<M>:\"" + "long".repeat(40) + "\"}");
            case 1 -> fill("[<J>,<I>]");
            default -> fill("\"<E>\"");
          };
    };
  }

  private static String repeated(String word, String separator) {
    return IntStream.range(0, 600).mapToObj(_ -> word).collect(Collectors.joining(separator));
  }

  private void check(String start, String... edits) {
    RegionShard live = new RegionShard(RegionPair.START_MS, false);
    RegionShard wanted = new RegionShard(RegionPair.START_MS, false);
    for (int round = 0; round < 120; round++) {
      alphabet = List.of(2, 20, 100_000).get(round % 3);
      String request = fill(start);
      for (RegionShard shard : List.of(live, wanted)) {
        shard.run("DEL k");
        assertFalse(shard.run(request).startsWith("-"));
        for (int left = random.nextInt(round % 4 == 0 ? 80 : 6); left > 0; left--) {
          shard.run(fill(edits[random.nextInt(edits.length)]));
        }
        if (random.nextInt(3) == 0) {
          shard.run(fill("EXPIRE k 100<I>"));
        }
        shard.commit();
      }
      Base old = baseOf(live);
      for (Args command :
          new Difference(KEY, baseOf(wanted), null).from(old.value(), old.expireAtMs())) {
        String reply = live.run(command);
        assertFalse(reply.startsWith("-"), command + ": " + reply);
      }
      assertEquals(
          Data.of(wanted.primary.keyspaces()), Data.of(live.primary.keyspaces()), "round " + round);
    }
  }

  private static Base baseOf(RegionShard shard) {
    Keyspace database = shard.primary.keyspaces().database(0);
    Entry entry = database.inspect(KEY);
    return entry == null
        ? Base.absent()
        : new Base(entry.peekValue().copy(), JournalState.deadlineOf(database, entry));
  }

  @Test
  void timeSeries() {
    check(
        "TS.ADD k 300 1 DUPLICATE_POLICY LAST",
        "TS.MADD" + " k <I> <I>".repeat(20),
        "TS.ADD k <I> nan",
        "TS.DEL k <I> <I>",
        "TS.ALTER k RETENTION <I>");
  }

  @Test
  void lists() {
    check(
        "RPUSH k " + repeated("<E>", " "),
        "LSET k <I> <E>",
        "LSET k <I> pivot",
        "LSET k <I> engram-pivot-0",
        "LSET k <I> engram-removed-0",
        "LINSERT k AFTER pivot <E>",
        "LINSERT k BEFORE pivot <E>",
        "LREM k 1 pivot",
        "LREM k -2 <E>",
        "LPUSH k <E> <E>",
        "RPUSH k <E>",
        "LPOP k <I>",
        "RPOP k 2");
  }

  @Test
  void strings() {
    check(
        "SET k " + repeated("<I>", ""),
        "SETRANGE k <I> <E>",
        "SETBIT k <I><I> 1",
        "SETBIT k <I>00 0",
        "APPEND k <E>",
        "DEL k");
  }

  @Test
  void hashes() {
    check(
        "HSET k " + repeated("<I> <E>", " "),
        "HSET k <I> <E>",
        "HDEL k <I>",
        "HEXPIRE k 10<I> FIELDS 2 <I> <I>",
        "HSETEX k EX 100 FIELDS 1 <I> <E>",
        "HPERSIST k FIELDS 1 <I>");
  }

  @Test
  void jsonDocuments() {
    check(
        "JSON.SET k $ {\"o\":{"
            + repeated("<M>:<J>", ",")
            + "},\"a\":["
            + repeated("<J>", ",")
            + "]}",
        "JSON.SET k $.o[<M>] <J>",
        "JSON.SET k $.o[<M>][<M>] <J>",
        "JSON.SET k $.a[<I>] <J>",
        "JSON.SET k $.a[<I>][<M>] <J>",
        "JSON.SET k $[<M>] <J>",
        "JSON.DEL k $.o[<M>]",
        "JSON.DEL k $.a[<I>:<I>]",
        "JSON.ARRINSERT k $.a <I> <J> <J>",
        "JSON.ARRAPPEND k $.a[<I>] <J>",
        "JSON.STRAPPEND k $.o[<M>].* <M>",
        "JSON.CLEAR k $.o[<M>]");
  }

  @Test
  void cuckooFilters() {
    check("CF.INSERT k CAPACITY 4000 ITEMS <E> <E>", "CF.ADD k <E>", "CF.LOADCHUNK k 1<I> <I>");
  }

  @Test
  void bloomFilters() {
    check(
        "BF.INSERT k CAPACITY 500 ITEMS " + repeated("<E>", " "),
        "BF.ADD k <E>",
        "BF.LOADCHUNK k 1<I> <I>");
  }
}
