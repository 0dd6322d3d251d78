package io.engramdb.it.scenario;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Seeded requests of every command family, made from templates. In a template, {@code ?} is one of
 * a few numbers, {@code #} a number that hardly repeats, {@code $v} a value of any size, {@code $n}
 * such a size, {@code $c} a count, a part in brackets repeats, {@code ~} is a space within an
 * argument, and {@code ;} separates the requests of a pipeline.
 */
final class PressureCommands {
  /** Each of these stores one large value; {@code $f} is a value of the given size. */
  static final List<String> LARGE =
      List.of(
          "SET s? $f",
          "RPUSH l? $f",
          "HSET h? f? $f",
          "SADD e? $f",
          "ZADD z? 1 $f",
          "XADD x? * f $f",
          "APPEND s? $f");

  /** Each of these fills memory in its own way. */
  static final List<String> FILLERS =
      List.of(
          "MSET [ k# $f ]",
          "RPUSH l? [ $f ]",
          "HSET h? [ f# $f ]",
          "SADD e? [ $f# ]",
          "ZADD z? [ # $f# ]",
          "XADD x? * [ f $f ]",
          "[ SET k# $f EX 99999 ; ] PING",
          "[ HSET k# f $f ; ] PING",
          "[ XADD x? * f $f ; ] PING");

  static final List<String> READS =
      """
      GET s?
      MGET s? s? s? s? s?
      GETRANGE s? $c -1
      [ GETRANGE s? $c 90000 ; ] PING
      LRANGE l? $c -1
      LINDEX l? 0
      HGETALL h?
      HRANDFIELD h? -$c WITHVALUES
      HSCAN h? 0 COUNT $c
      SMEMBERS e?
      SRANDMEMBER e? $c
      SSCAN e? 0 COUNT $c
      SUNION e? e? e?
      SINTER e? e?
      ZRANGE z? 0 -1 WITHSCORES
      ZSCAN z? 0 COUNT $c
      ZUNION 2 z? e?
      XRANGE x? - +
      XREAD STREAMS x? 0
      XINFO STREAM x? FULL COUNT 0
      GEOSEARCH g? FROMLONLAT 1 1 BYRADIUS 900 km ASC WITHDIST
      SORT_RO l? ALPHA LIMIT 0 $c GET s*
      KEYS *
      SCAN 0 COUNT $c
      DUMP s? ; DUMP l? ; DUMP h? ; DUMP x?
      BITCOUNT s? ; PFCOUNT p? p?
      MULTI ; GET s? ; LRANGE l? 0 -1 ; HVALS h? ; EXEC
      EVAL_RO return~redis.call('get',KEYS[1]) 1 s?
      """
          .lines()
          .toList();

  /** These leave a connection in a state in which it collects messages or holds memory. */
  static final List<String> STATES =
      List.of(
          "SUBSCRIBE c? [ c# ]",
          "PSUBSCRIBE *",
          "MONITOR",
          "WATCH [ k# ]",
          "MULTI ; SET s? $v ; [ SET k# # ; ] PING",
          "BLPOP [ q# ] 0",
          "HELLO 3 ; CLIENT TRACKING ON ; MGET [ k# ]",
          "HELLO 3 ; CLIENT TRACKING ON BCAST");

  static final List<String> WRITES =
      """
      SET s? $v
      SET s? $v GET PX 300
      APPEND s? $v
      SETRANGE s? $n x
      SETBIT s? $n0 1
      BITFIELD s? SET u8 $n 1
      BITOP XOR s? s? s?
      BITOP DIFF s? s? s?
      GETDEL s?
      MSET [ k# # ]
      RPUSH l? $v
      LPUSH l? [ # ]
      LSET l? 0 $v
      LMOVE l? l? LEFT RIGHT
      LPOP l? $c
      BLPOP l? 0.01
      SORT l? ALPHA STORE l?
      HSET h? f? $v
      HSETEX h? PX 300 FIELDS 1 f? $v
      HSET h? [ f# # ]
      HGETDEL h? FIELDS 2 f? f?
      SADD e? $v
      SADD e? [ # ]
      SPOP e? $c
      SUNIONSTORE e? e? e?
      SDIFFSTORE e? e? e?
      ZADD z? 1 $v
      ZADD z? [ # m# ]
      ZPOPMIN z? $c
      ZUNIONSTORE z? 2 z? e?
      ZINTERSTORE z? 1 z? AGGREGATE COUNT
      ZRANGESTORE z? z? 0 $c
      GEOADD g? [ 1.# 1.# m# ]
      GEOSEARCHSTORE g? g? FROMLONLAT 1 1 BYRADIUS 900 km
      PFADD p? [ # ] ; PFMERGE p? p?
      XADD x? * f $v
      XGROUP CREATE x? g? 0 MKSTREAM ; XREADGROUP GROUP g? c? STREAMS x? >
      XREADGROUP GROUP g? c? STREAMS x? 0
      XAUTOCLAIM x? g? c? 0 0 COUNT $c
      XTRIM x? MAXLEN $c DELREF
      COPY s? s? REPLACE ; COPY l? l? REPLACE ; COPY z? z? REPLACE ; COPY x? x? REPLACE
      RENAME h? h?
      UNLINK s? l?
      PEXPIRE e? 100
      PUBLISH c? $v
      ECHO $v
      MULTI ; SET s? $v ; RPUSH l? $v ; [ SET k# # ; ] EXEC
      MULTI ; INCR n ; COPY h? h? REPLACE ; LRANGE l? 0 $c ; EXEC
      EVAL return~redis.call('set',KEYS[1],string.rep('x',ARGV[1])) 1 s? $n
      EVAL redis.call('incr','n')~return~redis.call('lrange',KEYS[1],0,ARGV[1]) 1 l? $c
      EVAL return~cmsgpack.pack(ARGV) 0 $v
      """
          .lines()
          .toList();

  static final List<String> REMOVALS =
      List.of(
          "LTRIM ballast 20 -1",
          "LTRIM ballast 80 -1",
          "DEL s? l?",
          "DEL h? e?",
          "DEL z? x?",
          "EVAL for~_=1,10~do~redis.call('del',redis.call('randomkey')~or~'')~end 0");

  private static final int KEYS_PER_TYPE = 3;
  private static final int MAX_COUNT = 1_000_000;
  private static final int MAX_REPEATS = 20_000;

  private final SplittableRandom random;
  private final int valueLimit;

  PressureCommands(SplittableRandom random, int valueLimit) {
    this.random = random;
    this.valueLimit = valueLimit;
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** From 1 to the limit, with every order of magnitude equally likely. */
  int upTo(int limit) {
    return (int) Math.round(Math.pow(limit, random.nextDouble()));
  }

  List<List<byte[]>> requests(String template) {
    return requests(template, upTo(MAX_REPEATS), 0);
  }

  List<List<byte[]>> requests(String template, int repeats, int fillBytes) {
    int open = template.indexOf("[ ");
    int close = template.indexOf(" ]");
    String text =
        open < 0
            ? template
            : template.substring(0, open)
                + template.substring(open + 2, close + 1).repeat(repeats)
                + template.substring(close + 2);
    List<List<byte[]>> requests = new ArrayList<>();
    for (String request : text.split(";", -1)) {
      requests.add(
          Arrays.stream(request.split(" ", -1))
              .filter(word -> !word.isEmpty())
              .map(word -> argument(word, fillBytes))
              .toList());
    }
    return requests;
  }

  private byte[] argument(String word, int fillBytes) {
    return switch (word) {
      case "$v" -> value(size());
      case "$f" -> value(fillBytes);
      case "$f#" -> value(fillBytes + Integer.BYTES);
      default ->
          word.replace("?", "" + random.nextInt(KEYS_PER_TYPE))
              .replace("#", "" + random.nextInt(Integer.MAX_VALUE))
              .replace("$n", "" + size())
              .replace("$c", "" + upTo(MAX_COUNT))
              .replace('~', ' ')
              .getBytes(StandardCharsets.US_ASCII);
    };
  }

  /** Every other size is large, because those are the ones that matter here. */
  private int size() {
    return random.nextBoolean() ? upTo(valueLimit) : valueLimit / upTo(64);
  }

  private byte[] value(int bytes) {
    byte[] value = new byte[bytes];
    random.nextBytes(value);
    return value;
  }
}
