package io.engramdb.node.scripts;

import io.engramdb.node.engine.value.ValueLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.UnaryOperator;

/** Requests that change keys, drawn at random and often malformed. */
public final class RandomRequests {

  private static final int KEYS = 9;

  /**
   * K: a key; E: an element; N: a number; F: a float; I: an id in a stream; T: milliseconds; D: a
   * dump of some key; L: a library of functions.
   */
  private static final String[] REQUESTS = {
    "SET K E",
    "SET K N PX T GET",
    "SET K E NX EX 1",
    "SET K E XX KEEPTTL",
    "SET K E PXAT 1000100",
    "SET K E IFEQ E",
    "SET K E IFNE E EX 1 GET",
    "SET K E IFDNE eaf06c6480b2cd11",
    "SETNX K E",
    "SETEX K 1 E",
    "PSETEX K T E",
    "MSET K E K E",
    "MSETNX K E K E",
    "GETSET K E",
    "GETEX K PX T",
    "GETEX K PXAT N",
    "GETEX K PERSIST",
    "GETDEL K",
    "DELEX K IFNE E",
    "DELEX K",
    "DELIFEQ K E",
    "MSETEX 2 K E K E PX T",
    "MSETEX 2 K E K E NX",
    "MSETEX 1 K E XX KEEPTTL",
    "APPEND K E",
    "SETRANGE K N E",
    "INCR K",
    "INCRBY K N",
    "DECRBY K N",
    "INCRBYFLOAT K F",
    "INCREX K BYINT N LBOUND N SATURATE PX T ENX",
    "INCREX K UBOUND N PERSIST",
    "INCREX K BYFLOAT F PXAT 1000100",
    "SETBIT K N 1",
    "BITFIELD K SET u8 N N INCRBY i5 N N OVERFLOW FAIL INCRBY u2 N N",
    "BITFIELD K OVERFLOW SAT INCRBY i64 #1 N GET u4 0",
    "BITOP XOR K K K",
    "BITOP NOT K K",
    "BITOP DIFF K K K",
    "BITOP ONE K K K",
    "PFADD K E E E",
    "PFCOUNT K",
    "PFCOUNT K K",
    "PFMERGE K K K",
    "PFDEBUG TODENSE K",
    "LPUSH K E E E",
    "RPUSH K E E",
    "RPUSHX K E",
    "LINSERT K AFTER E E",
    "LSET K N E",
    "LREM K N E",
    "LTRIM K N N",
    "LPOP K N",
    "RPOP K",
    "LMOVE K K LEFT RIGHT",
    "RPOPLPUSH K K",
    "LMPOP 2 K K RIGHT COUNT N",
    "BLPOP K K 1",
    "BLMOVE K K RIGHT LEFT 1",
    "BLMPOP 1 2 K K LEFT COUNT N",
    "SADD K E E N",
    "SREM K E E",
    "SPOP K N",
    "SMOVE K K E",
    "SINTERSTORE K K K",
    "SUNIONSTORE K K K",
    "SDIFFSTORE K K K",
    "ZADD K F E F E F E",
    "ZADD K GT CH F E F E",
    "ZADD K NX F E",
    "ZADD K XX INCR F E",
    "ZINCRBY K F E",
    "ZREM K E E",
    "ZPOPMIN K N",
    "ZPOPMAX K",
    "ZMPOP 2 K K MIN COUNT N",
    "BZPOPMAX K K 1",
    "BZMPOP 1 2 K K MAX",
    "ZREMRANGEBYRANK K N N",
    "ZREMRANGEBYSCORE K F F",
    "ZREMRANGEBYLEX K [a (z",
    "ZRANGESTORE K K F F BYSCORE REV LIMIT 0 N",
    "ZRANGESTORE K K N N",
    "ZRANGESTORE K K [e [z BYLEX LIMIT N N",
    "ZRANGESTORE K K (e9 - BYLEX REV",
    "ZUNIONSTORE K 3 K K K WEIGHTS F F F AGGREGATE SUM",
    "ZUNIONSTORE K 2 K K AGGREGATE COUNT",
    "ZINTERSTORE K 2 K K WEIGHTS F F AGGREGATE MIN",
    "ZDIFFSTORE K 2 K K",
    "GEOADD K XX CH 13.361389 38.115556 E",
    "GEOADD K 13.361389 38.115556 E 15.087269 37.502669 E",
    "GEOSEARCHSTORE K K FROMMEMBER E BYRADIUS 300 km ASC COUNT N",
    "GEOSEARCHSTORE K K FROMLONLAT 15 37 BYBOX 400 400 km STOREDIST",
    "GEORADIUS K 15 37 200 km STORE K",
    "GEORADIUSBYMEMBER K E 200 km STOREDIST K",
    "HSET K E E E N",
    "HMSET K E E",
    "HSETNX K E E",
    "HDEL K E E",
    "HINCRBY K E N",
    "HINCRBYFLOAT K E F",
    "HPEXPIRE K T FIELDS 2 E E",
    "HEXPIREAT K N FIELDS 1 E",
    "HPERSIST K FIELDS 1 E",
    "HGETEX K PX T FIELDS 1 E",
    "HGETDEL K FIELDS 2 E E",
    "HSETEX K FNX PX T FIELDS 2 E E E E",
    "XADD K * E E",
    "XADD K I E E E E",
    "XADD K NOMKSTREAM MAXLEN ~ N * E E",
    "XADD K MINID I LIMIT N I E E",
    "XTRIM K MAXLEN N",
    "XTRIM K MINID ~ I",
    "XDEL K I I",
    "XSETID K I ENTRIESADDED N MAXDELETEDID I",
    "XGROUP CREATE K g I MKSTREAM ENTRIESREAD N",
    "XGROUP CREATE K g $",
    "XGROUP SETID K g I",
    "XGROUP CREATECONSUMER K g E",
    "XGROUP DELCONSUMER K g E",
    "XGROUP DESTROY K g",
    "XREADGROUP GROUP g E COUNT N STREAMS K K > >",
    "XREADGROUP GROUP g E NOACK STREAMS K >",
    "XREADGROUP GROUP g E STREAMS K K > I",
    "XACK K g I I",
    "XCLAIM K g E T I I FORCE TIME N RETRYCOUNT N LASTID I",
    "XCLAIM K g E 0 I I JUSTID",
    "XAUTOCLAIM K g E 0 I COUNT N",
    "XADD K IDMP E E * E E",
    "XADD K IDMPAUTO E MAXLEN N * E E",
    "XADD K MAXLEN ~ N ACKED * E E",
    "XADD K DELREF MINID I I E E",
    "XTRIM K MAXLEN N ACKED",
    "XTRIM K MAXLEN ~ N LIMIT N ACKED",
    "XTRIM K MINID ~ I DELREF",
    "XDELEX K ACKED IDS 2 I I",
    "XDELEX K DELREF IDS 2 I I",
    "XACKDEL K g ACKED IDS 2 I I",
    "XACKDEL K g DELREF IDS 2 I I",
    "XNACK K g SILENT IDS 2 I I",
    "XNACK K g FATAL IDS 1 I FORCE",
    "XREADGROUP GROUP g E CLAIM T COUNT N STREAMS K K > >",
    "XCFGSET K IDMP-DURATION N",
    "XCFGSET K IDMP-MAXSIZE N",
    "XIDMPRECORD K E E I",
    "SORT K BY nosort STORE K",
    "SORT K ALPHA DESC LIMIT 0 N GET # STORE K",
    "DEL K K",
    "UNLINK K",
    "RENAME K K",
    "RENAMENX K K",
    "COPY K K REPLACE",
    "COPY K K DB 1",
    "MOVE K 1",
    "EXPIRE K N",
    "PEXPIRE K T LT",
    "PEXPIREAT K 1000200",
    "PERSIST K",
    "RESTORE K 0 D",
    "RESTORE K T D REPLACE",
    "RESTORE K 1000300 D ABSTTL REPLACE IDLETIME N",
    "FUNCTION LOAD L",
    "FUNCTION LOAD REPLACE L",
    "FUNCTION DELETE lib1",
    "FUNCTION FLUSH",
    "FCALL f0 1 K N",
    "FCALL f1 1 K E",
    "SCRIPT FLUSH",
    "SWAPDB 0 1",
    "FLUSHDB",
    "TOUCH K",
    "KEYS *",
    "MULTI",
    "EXEC",
    "EXEC",
  };

  /** Templates that need the feature version of the extensions. */
  public static final List<String> MODULE_REQUESTS =
      List.of(
          "JSON.SET K $ {\"n\":1,\"a\":[1,2],\"s\":\"x\",\"b\":true}",
          "JSON.SET K $.m N NX",
          "JSON.MSET K $ {\"n\":2,\"a\":[]} K $.n N",
          "JSON.MERGE K $ {\"m\":null,\"o\":{}}",
          "JSON.NUMINCRBY K .n F",
          "JSON.ARRAPPEND K $.a N N",
          "JSON.ARRPOP K $.a N",
          "JSON.DEL K $.s",
          "JSON.DEL K",
          "BF.INSERT K CAPACITY 2 ITEMS E E E",
          "BF.ADD K E");

  /** What is wrong in most places. */
  private static final String[] ODD = {
    "",
    "-1",
    "0",
    "9223372036854775807",
    "-9223372036854775808",
    "18446744073709551615",
    "nan",
    "inf",
    "-inf",
    "1e400",
    "1.5",
    "*",
    "$",
    ">",
    "-",
    "+",
    "0-0",
    "COUNT",
    "LIMIT",
    "STORE",
    "FIELDS"
  };

  /** How a request runs in a script: one that lives with its error, and one that dies of it. */
  private static final String[] SCRIPTS = {
    "redis.call('incr', 'count') return redis.pcall(unpack(ARGV))",
    "redis.call('incr', 'count') return redis.call(unpack(ARGV))",
  };

  /** Whatever a library of scripts makes of nonsense, what the script has written stays. */
  private static final String LIBRARIES =
      "redis.call('incr', 'count') local f = ({struct.pack, struct.unpack, struct.size,"
          + " cjson.decode, cjson.encode, cmsgpack.pack, cmsgpack.unpack, cmsgpack.unpack_one,"
          + " cmsgpack.unpack_limit, bit.lshift, bit.tohex, redis.sha1hex, redis.setresp,"
          + " redis.acl_check_cmd, redis.error_reply})[tonumber(ARGV[1])] return {pcall(f,"
          + " unpack(ARGV, 2))}";

  private static final int LIBRARY_FUNCTIONS = 15;
  private static final String FORMATS = "bBhHiIlLsc0xfd<>=! 12489[]{}\",:-.eEntru";

  private final Random random;
  private final List<String> templates = new ArrayList<>(List.of(REQUESTS));

  /** With further templates in the notation of {@link #REQUESTS}. */
  public RandomRequests(Random random, List<String> more) {
    this.random = random;
    templates.addAll(more);
  }

  void drawLimits(ValueLimits limits) {
    limits.hashPackedEntries = random.nextInt(8);
    limits.listChunkLimit = random.nextInt(8) - 2;
    limits.setIntegerEntries = random.nextInt(8);
    limits.setPackedEntries = random.nextInt(8);
    limits.sortedSetPackedEntries = random.nextInt(8);
    limits.streamBlockEntries = random.nextInt(8);
    limits.idempotenceSeconds = 1 + random.nextInt(2);
    limits.idempotenceMessages = 1 + random.nextInt(5);
    limits.hyperLogLogSparseBytes = random.nextInt(60);
    limits.stringBytes = 100_000L + random.nextInt(1000);
  }

  /**
   * The next request, which is sometimes wrapped in a script.
   *
   * @param dump returns a key's DUMP payload with one character per byte, or an empty string
   */
  public List<String> next(UnaryOperator<String> dump) {
    List<String> request = random.nextInt(12) == 0 ? nonsense() : request(dump);
    if (random.nextInt(8) == 0) {
      request.addAll(0, List.of("EVAL", SCRIPTS[random.nextInt(SCRIPTS.length)], "0"));
    }
    return request;
  }

  private List<String> nonsense() {
    List<String> words = new ArrayList<>(List.of("EVAL", LIBRARIES, "0"));
    words.add("" + (1 + random.nextInt(LIBRARY_FUNCTIONS)));
    for (int i = random.nextInt(4); i > 0; i--) {
      StringBuilder word = new StringBuilder();
      for (int j = random.nextInt(10); j > 0; j--) {
        word.append(
            random.nextInt(4) == 0
                ? (char) random.nextInt(256)
                : FORMATS.charAt(random.nextInt(FORMATS.length())));
      }
      words.add(word.toString());
    }
    return words;
  }

  private String library() {
    int number = random.nextInt(3);
    return String.format(
            Locale.ROOT,
            "#!lua name=lib%d\nredis.register_function('f%d', function(keys, args)",
            number,
            random.nextInt(3))
        + " redis.call('incr', 'count') return redis.call('append', keys[1], args[1]) end)";
  }

  private List<String> request(UnaryOperator<String> dump) {
    List<String> words = new ArrayList<>();
    for (String word : templates.get(random.nextInt(templates.size())).split(" ", -1)) {
      words.add(
          switch (word) {
            case "K" -> "k" + random.nextInt(KEYS);
            case "E" -> random.nextBoolean() ? "e" + random.nextInt(9) : "" + random.nextInt(30);
            case "N" -> "" + (random.nextInt(40) - 8);
            case "F" -> (random.nextInt(40) - 8) + (random.nextBoolean() ? ".3" : "");
            case "I" -> 1_000_000 + random.nextInt(40) + "-" + random.nextInt(2);
            case "T" -> "" + (random.nextInt(12) - 1);
            case "D" -> dump.apply("k" + random.nextInt(KEYS));
            case "L" -> library();
            default -> word;
          });
    }
    if (random.nextInt(4) == 0) {
      spoil(words);
    }
    return words;
  }

  private void spoil(List<String> words) {
    int at = 1 + random.nextInt(words.size());
    if (at == words.size()) {
      words.add(ODD[random.nextInt(ODD.length)]);
      return;
    }
    switch (random.nextInt(4)) {
      case 0 -> words.remove(at);
      case 1 -> words.add(at, words.get(at));
      default -> words.set(at, ODD[random.nextInt(ODD.length)]);
    }
  }
}
