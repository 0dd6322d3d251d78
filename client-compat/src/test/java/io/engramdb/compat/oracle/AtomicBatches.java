package io.engramdb.compat.oracle;

import io.engramdb.compat.oracle.OracleRound.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Random batches of commands whose replies depend on neither timing nor hash order. Each runs as a
 * transaction, or as a script or function that declares up to two of its keys.
 */
@NullMarked
final class AtomicBatches {
  static final String CHANNEL_PREFIX = "news";

  /** Each argument is a command. */
  private static final String SCRIPT =
      """
      local replies = {}
      for i, command in ipairs(ARGV) do
        local words = {}
        for word in string.gmatch(command, '%S+') do words[#words + 1] = word end
        replies[i] = redis.pcall(unpack(words))
      end
      return replies
      """;

  private static final String LIBRARY =
      "#!lua name=batches\nredis.register_function('batch', function(KEYS, ARGV) "
          + SCRIPT
          + " end)";

  private static final int KEYS_PER_TYPE = 4;
  private static final int ELEMENTS = 3000;
  private static final int MAX_COMMANDS = 6;

  /** In a template, @ is the number of a key, and # that of an element, which may be absent. */
  private static final Pattern PLACEHOLDER = Pattern.compile("[@#]");

  private static final List<String> ON_SMALL_VALUES =
      templates(
          """
          INCR n@; DEL n@ n@; MSET n@ # n@ #; MGET n@ n@; RENAME n@ n@; LPUSH n@ #
          RPUSH q@ #; LPOP q@; LMOVE q@ q@ LEFT RIGHT; LRANGE q@ 0 -1
          """);

  private static final List<String> ON_EXPIRING_KEYS =
      templates(
          """
          SET t@ # PX 2; SET t@ # NX PX 20; PSETEX t@ 9 #; SET t@ #; SET t@ # KEEPTTL; INCR t@
          PEXPIRE t@ 5; PEXPIRE t@ 15 LT; GETEX t@ PX 3; PERSIST t@; PTTL t@; MGET t@ t@
          RENAME t@ t@; COPY t@ t@ REPLACE; MSETNX t@ # t@ #; RPUSH t@ #; DEL t@ t@
          """);

  private static final List<String> ON_LARGE_VALUES =
      templates(
          """
          SETRANGE b@ #0 #; GETRANGE b@ #0 #0; APPEND b@ #; SETBIT b@ #00 1; BITCOUNT b@; STRLEN b@
          BITFIELD b@ INCRBY u16 #0 #; BITOP XOR b3 b@ b@; COPY b@ b3 REPLACE
          HSET h@ # #; HDEL h@ # #; HINCRBY h@ # #; HMGET h@ # #; HLEN h@; COPY h@ h3 REPLACE
          LSET l@ # #; LINSERT l@ BEFORE # #; LREM l@ 0 #; LINDEX l@ #; LTRIM l@ 1 -2
          LMOVE l@ l@ LEFT RIGHT; LMPOP 2 l@ l@ RIGHT COUNT 3; SORT s@ LIMIT # 5 STORE l3
          SADD s@ # #; SREM s@ #; SMOVE s@ s@ #; SCARD s@; SINTERCARD 2 s@ s@
          SINTERSTORE s3 s@ s@; SDIFFSTORE s3 s@ s@; SUNIONSTORE s3 s@ s@
          ZADD z@ # #; ZINCRBY z@ # #; ZPOPMIN z@ 2; ZRANK z@ #; ZREMRANGEBYRANK z@ 5 7
          ZINTERSTORE z3 2 z@ z@; ZINTERSTORE z3 2 s@ z@ WEIGHTS 2 3; ZDIFFSTORE z3 2 z@ z@
          ZINTER 2 z2 z@ WITHSCORES; ZRANGESTORE z3 z@ # #; RENAME z3 z2
          XADD x@ 9999-* f #; XDEL x@ #-1; XRANGE x@ # + COUNT 2; XLEN x@; COPY x@ x3 REPLACE
          PFADD p@ # #0; PFCOUNT p0 p1 p@; PFMERGE p3 p@ p@
          """);

  private final Random random;
  private final List<Step> steps = new ArrayList<>();
  private int connection;

  AtomicBatches(long seed) {
    random = new Random(seed);
    steps.add(new Step(0, List.of("FUNCTION", "LOAD", LIBRARY)));
  }

  private static List<String> templates(String text) {
    return List.of(text.split("; |\n"));
  }

  /** Time stands still within a batch, and all its TTLs have passed before the next. */
  List<Step> withShortTtls(int count) {
    for (int i = 0; i < count; i++) {
      addBatch(choose(ON_EXPIRING_KEYS));
      add("BLPOP absent 0.05");
    }
    return steps;
  }

  /** Of each type, keys 0 and 1 are large, key 2 starts small, and key 3 takes results. */
  List<Step> withLargeValues(int count) {
    fill(0, ELEMENTS);
    fill(1, ELEMENTS);
    fill(2, 20);
    for (int i = 0; i < count; i++) {
      addBatch(choose(ON_LARGE_VALUES));
    }
    return steps;
  }

  private void fill(int key, int elements) {
    add("SET b" + key + " " + expand("#".repeat(elements)).repeat(20));
    for (String command : List.of("HSET h", "RPUSH l", "SADD s", "ZADD z", "PFADD p")) {
      add(command + key + expand(" # #".repeat(elements)));
    }
    String entries = "for i = 1, ARGV[1] do redis.call('XADD', KEYS[1], i .. '-1', 'f', i) end";
    steps.add(new Step(connection, List.of("EVAL", entries, "1", "x" + key, "" + elements)));
  }

  /** The batches that publish on a channel share a key, which orders their messages. */
  List<Step> withMessages(int count) {
    for (int i = 0; i < count; i++) {
      String channel = expand(CHANNEL_PREFIX + "@");
      List<String> commands = choose(ON_SMALL_VALUES);
      insert(commands, "INCR " + channel);
      insert(commands, "PUBLISH " + channel + " a" + i);
      insert(commands, "PUBLISH " + channel + " b" + i);
      addBatch(commands);
    }
    return steps;
  }

  /** Transactions that list and count keys between their writes, in two databases. */
  List<Step> withKeyListings(int count) {
    for (int i = 0; i < count; i++) {
      List<String> commands = choose(ON_SMALL_VALUES);
      choose(templates("KEYS *; KEYS n*; KEYS q@; DBSIZE; DBSIZE; SELECT 0; SELECT 0; SELECT 1"))
          .forEach(command -> insert(commands, command));
      addTransaction(commands);
    }
    return steps;
  }

  private void insert(List<String> commands, String command) {
    commands.add(random.nextInt(commands.size() + 1), command);
  }

  private List<String> choose(List<String> templates) {
    List<String> commands = new ArrayList<>();
    for (int left = random.nextInt(MAX_COMMANDS); left >= 0; left--) {
      commands.add(expand(templates.get(random.nextInt(templates.size()))));
    }
    return commands;
  }

  private String expand(String template) {
    return PLACEHOLDER
        .matcher(template)
        .replaceAll(
            found -> "" + random.nextInt(found.group().equals("@") ? KEYS_PER_TYPE : ELEMENTS));
  }

  private void addBatch(List<String> commands) {
    connection = random.nextInt(OracleRound.CONNECTIONS);
    switch (random.nextInt(3)) {
      case 0 -> addCall("EVAL", SCRIPT, commands);
      case 1 -> addCall("FCALL", "batch", commands);
      default -> addTransaction(commands);
    }
  }

  private void addCall(String caller, String code, List<String> commands) {
    List<String> declared =
        commands.stream()
            .limit(random.nextInt(3))
            .map(command -> command.split(" ", 3)[1])
            .toList();
    List<String> words = new ArrayList<>(List.of(caller, code, "" + declared.size()));
    words.addAll(declared);
    words.addAll(commands);
    steps.add(new Step(connection, words));
  }

  private void addTransaction(List<String> commands) {
    add("MULTI");
    commands.forEach(this::add);
    add("EXEC");
  }

  private void add(String command) {
    steps.add(new Step(connection, List.of(command.split(" "))));
  }
}
