package io.engramdb.compat.oracle;

import io.engramdb.it.harness.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The explicit list of replies that may differ from redis-server's, each with its reason. Anything
 * else must be equal byte for byte.
 */
final class AllowedDifferences {
  private static final long CLOCK_TOLERANCE_MS = 3_000;
  private static final String DOUBLE = "-?[0-9.]+(e[-+][0-9]+)?";

  private static final String[] WAITING = {
    "BLPOP", "BRPOP", "BLMOVE", "BRPOPLPUSH", "BZPOPMIN", "BZPOPMAX", "WAIT",
  };

  /** Of a distance, relative to it. */
  private static final double LAST_BITS = 1e-14;

  /** One tolerated difference. */
  record Rule(
      String reason, Predicate<List<String>> applies, BiPredicate<Reply, Reply> sameEnough) {}

  static final List<Rule> RULES =
      List.of(
          new Rule(
              "the two servers read the clock at different moments",
              command -> is(command, "TTL", "PTTL", "EXPIRETIME", "PEXPIRETIME"),
              AllowedDifferences::nearInTime),
          new Rule(
              "Redis promises no order of fields and keys",
              command -> is(command, "HGETALL"),
              AllowedDifferences::samePairs),
          new Rule(
              "Redis promises no order of fields and keys",
              command ->
                  is(command, "HKEYS", "HVALS", "KEYS", "SMEMBERS", "SINTER", "SUNION", "SDIFF"),
              AllowedDifferences::sameElements),
          new Rule(
              "Redis promises no order, and cursors are the server's own",
              command -> is(command, "SCAN", "HSCAN", "SSCAN", "ZSCAN"),
              AllowedDifferences::samePage),
          new Rule(
              "the choice is random by definition",
              command -> is(command, "RANDOMKEY", "HRANDFIELD", "SRANDMEMBER", "ZRANDMEMBER"),
              AllowedDifferences::sameShape),
          new Rule(
              "Redis counts shared small integers as referenced for ever, but not their copies",
              command -> is(command, "OBJECT") && word(command, 1).equals("REFCOUNT"),
              (redis, ours) -> redis.type() == ':' && ours.type() == ':'),
          new Rule(
              "the choice is random, or all in any order",
              command -> is(command, "SPOP"),
              (redis, ours) ->
                  redis.type() == '$' ? sameShape(redis, ours) : sameElements(redis, ours)),
          before72(
              "a small set is a listpack since Redis 7.2, and was a hashtable before",
              AllowedDifferences::asksForEncoding,
              encoded("hashtable", "listpack")),
          new Rule(
              "Redis makes a string growable when SETBIT or BITFIELD only look at it",
              AllowedDifferences::asksForEncoding,
              encoded("raw", "int", "embstr")),
          new Rule(
              "a list is a quicklist after a LINSERT in vain, and before Redis 7.2 always",
              AllowedDifferences::asksForEncoding,
              encoded("quicklist", "listpack")),
          new Rule(
              "in Redis the chunks of a list that SORT has stored do not know the limit",
              AllowedDifferences::asksForEncoding,
              encoded("listpack", "quicklist")),
          new Rule(
              "a score of minus zero is zero in a small sorted set, and in Redis only once stored",
              command -> is(command, "ZUNION", "ZINTER", "ZDIFF"),
              (redis, ours) -> withoutMinusZero(redis).equals(withoutMinusZero(ours))),
          new Rule(
              "Redis does not always find the shortest text of a double",
              command -> word(command, 0).startsWith("Z") || word(command, 0).startsWith("BZ"),
              AllowedDifferences::sameLongDoubles),
          new Rule(
              "an unsorted set has no order",
              command -> is(command, "SORT", "SORT_RO") && isUnsorted(command),
              AllowedDifferences::bothLists),
          new Rule(
              "Redis unpacks a sorted set for good when SORT reads it; ours stays as it is",
              AllowedDifferences::asksForEncoding,
              encoded("skiplist", "listpack")),
          before72(
              "doubles have their shortest form since Redis 7.2, and 17 digits before",
              command -> word(command, 0).startsWith("Z") || word(command, 0).startsWith("BZ"),
              AllowedDifferences::sameDoubles),
          before72(
              "since Redis 7.2 a set has the form for as many members as words come",
              AllowedDifferences::asksForEncoding,
              encoded("intset", "listpack", "hashtable")),
          new Rule(
              "Redis sorts names by what stands before their first zero byte",
              command -> is(command, "SORT", "SORT_RO") && has(command, "ALPHA"),
              (redis, ours) -> bothLists(redis, ours) && ours.toString().contains("\\x00")),
          new Rule(
              "the two servers read the clock at different moments",
              command ->
                  is(command, "EXPIRE", "PEXPIRE") && (has(command, "GT") || has(command, "LT")),
              (redis, ours) -> redis.type() == ':' && ours.type() == ':'),
          new Rule(
              "Redis reads a count of keys as far as it is one, though the command will refuse it",
              command -> is(command, "COMMAND"),
              (redis, ours) ->
                  redis instanceof Reply.Many
                      && ours.isError()
                      && ours.text().contains("Invalid arguments specified")),
          new Rule(
              "Redis finds no keys in a merge without sources",
              command -> is(command, "COMMAND") && has(command, "PFMERGE"),
              (redis, ours) -> redis.isError() && ours instanceof Reply.Many),
          new Rule(
              "Redis promises no order of fields and keys, also not to scripts",
              command -> is(command, "EVAL", "EVAL_RO") && readsUnordered(word(command, 1)),
              (redis, ours) -> inAnyOrder(redis).equals(inAnyOrder(ours))),
          new Rule(
              "an error of an earlier conversion stays behind in Redis",
              command -> is(command, "SORT", "SORT_RO"),
              (redis, ours) ->
                  redis.isError()
                      && redis.text().contains("can't be converted into double")
                      && !ours.isError()),
          new Rule(
              "the last bits of a distance depend on the C library's sine",
              command -> command.stream().anyMatch(CommandGenerator::isPlaces),
              (redis, ours) -> sameDoubles(redis, ours, LAST_BITS)),
          new Rule(
              "what weighs the same has no order",
              command ->
                  is(command, "SORT", "SORT_RO") && has(command, "BY") && has(command, "ALPHA"),
              AllowedDifferences::bothLists),
          before72(
              "the least 64-bit number has no opposite: refused since Redis 7.2",
              command -> is(command, "LPOS") && command.contains("" + Long.MIN_VALUE),
              (redis, ours) -> ours.isError() && ours.text().contains("value must between")),
          before72(
              "since Redis 7.2 what was deleted is looked at first",
              command -> is(command, "XSETID"),
              (redis, ours) ->
                  redis.isError()
                      && ours.isError()
                      && ours.text().contains("max_deleted_entry_id")),
          before72(
              "worded otherwise since Redis 7.2",
              command -> is(command, "XREAD", "XREADGROUP"),
              (redis, ours) ->
                  redis.isError()
                      && redis.text().contains("Unbalanced XREAD")
                      && ours.isError()
                      && ours.text().contains("Unbalanced '")),
          before72(
              "since Redis 7.2 a claim makes its consumer even if there is nothing to claim",
              command -> is(command, "XGROUP") && word(command, 1).equals("CREATECONSUMER"),
              (redis, ours) -> redis.type() == ':' && ours.type() == ':'),
          new Rule(
              "since Redis 8 it is counted otherwise how far a group has read",
              command -> is(command, "XINFO") && word(command, 1).equals("GROUPS"),
              StreamDifferences::sameGroups),
          new Rule(
              "the newest entry can be asked for since Redis 7.4, and the error tells of it",
              command -> is(command, "XREAD"),
              (redis, ours) ->
                  redis.isError()
                      && redis.text().contains("Unbalanced 'xread'")
                      && ours.isError()
                      && ours.text().contains("Unbalanced 'xread'")),
          new Rule(
              "as in Valkey, ID takes several ids",
              command -> is(command, "CLIENT") && has(command, "KILL") && has(command, "ID"),
              (redis, ours) ->
                  redis.isError()
                      && redis.text().contains("syntax error")
                      && ours.type() == ':'
                      && ours.text().equals("0")),
          new Rule(
              "as in Valkey, the end of the range is optional",
              command -> is(command, "BITCOUNT") && command.size() == 3,
              (redis, ours) ->
                  redis.isError()
                      && redis.text().contains("syntax error")
                      && (ours.type() == ':' || ours.text().contains("not an integer"))),
          new Rule(
              "the newest entry can be asked for since Redis 7.4",
              command -> is(command, "XREAD") && has(command, "+"),
              (redis, ours) ->
                  redis.isError() && redis.text().contains("Invalid stream ID specified")),
          new Rule(
              "since Redis 7.4, the error explains why XREADGROUP refuses the ID +",
              command -> is(command, "XREADGROUP") && has(command, "+"),
              (redis, ours) ->
                  redis.isError()
                      && redis.text().contains("Invalid stream ID specified")
                      && ours.isError()
                      && ours.text().contains("The + ID is meaningless")),
          new Rule(
              "how long ago is measured from different moments",
              command -> is(command, "OBJECT") && word(command, 1).equals("IDLETIME"),
              (redis, ours) -> redis.type() == ':' && ours.type() == ':'),
          new Rule(
              "how long ago is measured from different moments",
              command -> is(command, "XPENDING") && command.size() > 3,
              StreamDifferences::samePending),
          new Rule(
              "times, what is new in 7.2, and consumers who own nothing",
              command -> is(command, "XINFO") && word(command, 1).equals("CONSUMERS"),
              StreamDifferences::sameConsumers),
          new Rule(
              "times, what is new in 7.2, and consumers who own nothing",
              command -> is(command, "XINFO") && word(command, 1).equals("STREAM"),
              StreamDifferences::sameInFull),
          new Rule(
              "what has expired counts until somebody meets it",
              command -> is(command, "DBSIZE"),
              (redis, ours) -> redis.type() == ':' && ours.type() == ':'),
          new Rule(
              "an id made from the clock",
              command -> is(command, "XADD") && command.contains("*"),
              AllowedDifferences::sameShape),
          new Rule(
              "the bytes depend on the version; that each loads the other's is tested elsewhere",
              command ->
                  is(command, "DUMP")
                      || (is(command, "FUNCTION") && word(command, 1).equals("DUMP")),
              AllowedDifferences::sameShape),
          new Rule(
              "how much memory a value takes is each server's own",
              command -> is(command, "MEMORY") && word(command, 1).equals("USAGE"),
              AllowedDifferences::sameType),
          new Rule(
              "what was slow is each server's own",
              command -> is(command, "SLOWLOG"),
              AllowedDifferences::sameType),
          new Rule(
              "random by definition",
              command -> is(command, "ACL") && word(command, 1).equals("GENPASS"),
              AllowedDifferences::sameShape),
          new Rule(
              "the built-in modules and the arrays of Redis 8.8 add categories",
              command ->
                  is(command, "ACL") && word(command, 1).equals("CAT") && command.size() == 2,
              (redis, ours) ->
                  sameWithout(
                      redis, ours, "json|bloom|cuckoo|cms|topk|tdigest|search|timeseries|array")),
          new Rule(
              "the built-in modules add commands to categories",
              command -> is(command, "ACL") && word(command, 1).equals("CAT"),
              (redis, ours) -> sameWithout(redis, ours, "(json|bf|cf|cms|topk|tdigest|ft)\\..*")),
          new Rule(
              "Redis promises no order of categories and libraries",
              command ->
                  (is(command, "ACL") && word(command, 1).equals("CAT"))
                      || (is(command, "FUNCTION") && word(command, 1).equals("LIST")),
              AllowedDifferences::sameElements),
          new Rule(
              "Redis promises no order of parameters",
              command -> is(command, "CONFIG") && word(command, 1).equals("GET"),
              AllowedDifferences::samePairs),
          before72(
              "users are told with one flag more since Redis 7.2",
              command -> is(command, "ACL") && word(command, 1).equals("LIST"),
              AllowedDifferences::bothLists),
          before72(
              "ZRANK takes WITHSCORE since Redis 7.2",
              command ->
                  is(command, "ACL")
                      && word(command, 1).equals("DRYRUN")
                      && Set.of("ZRANK", "ZREVRANK").contains(word(command, 3)),
              (redis, ours) -> redis.isError() && redis.text().contains("rong number of arg")),
          before72(
              "small collections have other forms since Redis 7.2, also when a script asks",
              command -> is(command, "EVAL", "EVAL_RO") && asksForForm(word(command, 1)),
              (redis, ours) -> withoutForms(redis).equals(withoutForms(ours))),
          before72(
              "doubles have their shortest form since Redis 7.2, also when a script asks",
              command -> is(command, "EVAL", "EVAL_RO"),
              AllowedDifferences::sameDoubles),
          new Rule(
              "an error without text leaves a space upstream",
              command -> is(command, "EVAL", "EVAL_RO"),
              (redis, ours) ->
                  redis.isError()
                      && ours.isError()
                      && redis.text().strip().equals(ours.text().strip())));

  /**
   * What 7.2 refuses or takes and 7.0 did not, and what changes data: from there on the two differ.
   */
  private static final List<Rule> PARTINGS =
      List.of(
          new Rule(
              "Redis looks at a client's name only up to its first zero byte",
              command -> is(command, "CLIENT") && command.getLast().contains("\0"),
              (redis, ours) ->
                  redis.isOk() && ours.isError() && ours.text().contains("special characters")),
          new Rule(
              "Redis adds to registers that SETBIT has damaged, as far as it does not notice",
              command -> is(command, "PFADD"),
              (redis, ours) ->
                  redis.type() == ':' && ours.isError() && ours.text().startsWith("INVALIDOBJ")),
          before72(
              "since Redis 7.2 a stream's last id is never set below what was deleted",
              command -> is(command, "XSETID"),
              (redis, ours) ->
                  redis.isOk() && ours.isError() && ours.text().contains("max_deleted_entry_id")),
          before72(
              "ZRANK takes WITHSCORE since Redis 7.2",
              command -> is(command, "ZRANK", "ZREVRANK"),
              (redis, ours) -> redis.isError() && redis.text().contains("rong number of arg")),
          before72(
              "scripts may call what waits since Redis 7.2, and do not wait",
              command -> is(command, WAITING),
              (redis, ours) -> redis.isError() && redis.text().contains("not allowed from script")),
          before72(
              "the keys of a command without words may be asked for since Redis 7.2",
              command -> is(command, "COMMAND") && command.size() == 3,
              (redis, ours) -> redis.isError() && redis.text().contains("wrong number of arg")));

  /** Commands that call what their arguments say, if they name no keys. */
  private static final Set<String> CALLERS =
      Set.of("EVAL", "EVAL_RO", "EVALSHA", "EVALSHA_RO", "FCALL", "FCALL_RO");

  private static final int WORDS_OF_CALLER = 3;

  /** What {@link CommandGenerator}'s scripts write before an error. */
  private static final String CAUGHT = "caught ";

  private AllowedDifferences() {}

  /** What differs only because this machine's redis-server is older than the one we follow. */
  private static Rule before72(
      String reason, Predicate<List<String>> applies, BiPredicate<Reply, Reply> sameEnough) {
    return new Rule(
        reason, command -> RedisServer.isBefore72() && applies.test(command), sameEnough);
  }

  /** What two replies mean for all that follows. */
  enum Verdict {
    ALIKE,
    /** Allowed, but the data of the two servers differ from now on. */
    PARTED,
    DIFFERENT
  }

  static Verdict judge(List<String> command, Reply redis, Reply ours) {
    if (accepts(command, redis, ours)) {
      return Verdict.ALIKE;
    }
    return isAllowed(PARTINGS, called(command), thrown(redis), thrown(ours))
        ? Verdict.PARTED
        : Verdict.DIFFERENT;
  }

  /** True if the replies are equal or their difference is on the list. */
  static boolean accepts(List<String> command, Reply redis, Reply ours) {
    if (redis.equals(ours) || isAllowed(RULES, command, redis, ours)) {
      return true;
    }
    List<String> called = called(command);
    return called != command && accepts(called, thrown(redis), thrown(ours));
  }

  /** What a caller calls, or the command itself. */
  private static List<String> called(List<String> command) {
    if (CALLERS.contains(word(command, 0))
        && word(command, WORDS_OF_CALLER).endsWith(CrossingCommands.UNUSED_KEY)) {
      return command.subList(WORDS_OF_CALLER + 1, command.size());
    }
    boolean callsAnother =
        command.size() > WORDS_OF_CALLER
            && CALLERS.contains(word(command, 0))
            && word(command, 2).equals("0");
    return callsAnother ? command.subList(WORDS_OF_CALLER, command.size()) : command;
  }

  /** An error that a script has caught and told as text, as the error that it was. */
  private static Reply thrown(Reply reply) {
    boolean caught =
        reply instanceof Reply.Bulk && !reply.isNil() && reply.text().startsWith(CAUGHT);
    return caught ? new Reply.Line('-', reply.text().substring(CAUGHT.length())) : reply;
  }

  private static boolean isAllowed(
      List<Rule> rules, List<String> command, Reply redis, Reply ours) {
    return rules.stream()
        .anyMatch(rule -> rule.applies.test(command) && rule.sameEnough.test(redis, ours));
  }

  private static boolean is(List<String> command, String... names) {
    return Set.of(names).contains(word(command, 0));
  }

  private static String word(List<String> command, int index) {
    return index < command.size() ? command.get(index).toUpperCase(Locale.ROOT) : "";
  }

  private static boolean sameType(Reply redis, Reply ours) {
    return redis.type() == ours.type() && !redis.isError();
  }

  private static boolean has(List<String> command, String option) {
    return command.stream().anyMatch(option::equalsIgnoreCase);
  }

  private static boolean nearInTime(Reply redis, Reply ours) {
    return redis.type() == ':'
        && ours.type() == ':'
        && Math.signum(redis.number()) == Math.signum(ours.number())
        && Math.abs(redis.number() - ours.number()) <= CLOCK_TOLERANCE_MS;
  }

  /** Equal but for the text of doubles that are equal as such; 7.2 writes the shortest one. */
  static boolean sameDoubles(Reply redis, Reply ours) {
    return sameDoubles(redis, ours, 0);
  }

  private static boolean sameDoubles(Reply redis, Reply ours, double tolerance) {
    if (redis.type() != ours.type()) {
      return false;
    }
    if (redis instanceof Reply.Many) {
      if (!bothLists(redis, ours)) {
        return false;
      }
      for (int i = 0; i < redis.items().size(); i++) {
        if (!sameDoubles(redis.items().get(i), ours.items().get(i), tolerance)) {
          return false;
        }
      }
      return true;
    }
    if (redis.isNil() || ours.isNil() || redis.isError() || redis.text().equals(ours.text())) {
      return redis.equals(ours);
    }
    if (!redis.text().matches(DOUBLE) || !ours.text().matches(DOUBLE)) {
      return false;
    }
    double their = Double.parseDouble(redis.text());
    return Math.abs(their - Double.parseDouble(ours.text())) <= Math.abs(their) * tolerance;
  }

  static boolean bothLists(Reply redis, Reply ours) {
    return listsOfOneType(redis, ours) && redis.items().size() == ours.items().size();
  }

  private static boolean listsOfOneType(Reply redis, Reply ours) {
    return redis.type() == ours.type()
        && redis instanceof Reply.Many
        && !redis.isNil()
        && !ours.isNil();
  }

  private static boolean sameElements(Reply redis, Reply ours) {
    return bothLists(redis, ours) && sorted(redis.items()).equals(sorted(ours.items()));
  }

  /** Whether the lists have the same names, besides those of ours that match the pattern. */
  private static boolean sameWithout(Reply redis, Reply ours, String pattern) {
    return listsOfOneType(redis, ours)
        && sorted(redis.items())
            .equals(
                sorted(
                    ours.items().stream().filter(each -> !each.text().matches(pattern)).toList()));
  }

  private static boolean readsUnordered(String script) {
    return script.contains("'SMEMBERS'") || script.contains("'HGETALL'");
  }

  private static boolean asksForEncoding(List<String> command) {
    return is(command, "OBJECT") && word(command, 1).equals("ENCODING");
  }

  /** Redis names that form, and Engram one of the others. */
  private static BiPredicate<Reply, Reply> encoded(String theirs, String... ours) {
    return (redis, our) ->
        redis.toString().contains(theirs)
            && Stream.of(ours).anyMatch(form -> our.toString().contains(form));
  }

  private static String withoutMinusZero(Reply reply) {
    return reply.toString().replaceAll("([\",])-0\\b(?!\\.)", "$10");
  }

  /** Equal but for doubles of which Redis writes as many digits as there can be. */
  private static boolean sameLongDoubles(Reply redis, Reply ours) {
    return sameDoubles(redis, ours) && redis.toString().matches("(?s).*[0-9.]{17,}.*");
  }

  private static boolean asksForForm(String script) {
    return script.contains("'OBJECT'") && script.contains("'ENCODING'");
  }

  private static String withoutForms(Reply reply) {
    return reply.toString().replaceAll("quicklist|listpack|hashtable|skiplist|intset", "form");
  }

  /** All that stands in a reply, however deep, without its order. */
  private static List<String> inAnyOrder(Reply reply) {
    List<String> all = new ArrayList<>();
    if (reply instanceof Reply.Many && !reply.isNil()) {
      reply.items().forEach(item -> all.addAll(inAnyOrder(item)));
    } else {
      all.add(reply.toString());
    }
    all.sort(Comparator.naturalOrder());
    return all;
  }

  private static boolean samePairs(Reply redis, Reply ours) {
    return bothLists(redis, ours) && pairs(redis.items()).equals(pairs(ours.items()));
  }

  private static boolean samePage(Reply redis, Reply ours) {
    if (!bothLists(redis, ours) || redis.items().size() != 2) {
      return false;
    }
    Reply theirPage = redis.items().get(1);
    Reply ourPage = ours.items().get(1);
    // Only a complete walk is comparable; the generator asks for large counts.
    boolean complete =
        redis.items().get(0).text().equals("0") && ours.items().get(0).text().equals("0");
    return !complete
        || sameElements(theirPage, ourPage)
        || samePairs(theirPage, ourPage)
        || sameScores(theirPage, ourPage);
  }

  /** Members with scores, in any order and with any digits. */
  private static boolean sameScores(Reply theirs, Reply ours) {
    if (!bothLists(theirs, ours) || theirs.items().size() % 2 != 0) {
      return false;
    }
    Map<String, Reply> scores = new HashMap<>();
    for (int i = 0; i < theirs.items().size(); i += 2) {
      scores.put(theirs.items().get(i).toString(), theirs.items().get(i + 1));
    }
    for (int i = 0; i < ours.items().size(); i += 2) {
      Reply score = scores.remove(ours.items().get(i).toString());
      if (score == null || !sameDoubles(score, ours.items().get(i + 1))) {
        return false;
      }
    }
    return scores.isEmpty();
  }

  /** Whether SORT is told to sort by something that is the same for all. */
  private static boolean isUnsorted(List<String> command) {
    for (int i = 2; i + 1 < command.size(); i++) {
      if (word(command, i).equals("BY") && !command.get(i + 1).contains("*")) {
        return true;
      }
    }
    return false;
  }

  private static boolean sameShape(Reply redis, Reply ours) {
    if (redis.type() != ours.type() || redis.isNil() != ours.isNil() || redis.isError()) {
      return false;
    }
    return !(redis instanceof Reply.Many) || bothLists(redis, ours);
  }

  private static List<String> sorted(List<Reply> items) {
    return items.stream().map(Reply::toString).sorted().toList();
  }

  private static List<String> pairs(List<Reply> items) {
    List<String> pairs = new ArrayList<>();
    for (int i = 0; i + 1 < items.size(); i += 2) {
      pairs.add(items.get(i) + "=" + items.get(i + 1));
    }
    pairs.sort(Comparator.naturalOrder());
    return pairs;
  }
}
