package io.engramdb.node.region.journal;

import static java.util.Map.entry;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The writes and initial values of {@link OrderedPairsTest}.
 *
 * <p>K is the key in conflict and O another one. IN5000 is the Unix time in that many seconds,
 * MS5000 the same in milliseconds. PAYLOAD is the DUMP of a set, and HEADER the first chunk of a
 * Bloom filter. The lower-case keys are {@link #SOURCES}.
 */
@NullMarked
final class WriteSamples {

  /** The exceptions that the manual lists, by their bold beginnings. */
  enum Deviation {
    REFUSED("A refused write stays refused."),
    POP("A pop removes what it returned."),
    OTHER_KEY("A write that depends on another key sends its result."),
    ENTRY_ID("`XADD` keeps the entry whose id it returned."),
    GROUPS("Consumer groups are regional."),
    OPEN("Redis leaves some results open."),
    /** See {@link LargeRemovalsTest}. */
    MEMORY("Memory can force a result.");

    final String heading;

    Deviation(String heading) {
      this.heading = heading;
    }
  }

  /**
   * A request.
   *
   * @param deviation why it may differ from one server as the second write of a pair
   */
  record Sample(String family, String request, boolean inRedis72, @Nullable Deviation deviation) {}

  static final String ANY_TYPE = "any";

  /** Keys that no sample changes. */
  static final String SOURCES =
      "SET string ab; SADD set a s; ZADD zset 1 a 7 z; PFADD sketch s t; RPUSH list 2 1;"
          + " GEOADD places 13 38 a 13.1 38 p";

  /** What K holds for each family. A group has read the stream's first two entries. */
  static final Map<String, String> VALUES =
      Map.ofEntries(
          entry("string", "SET K 10"),
          entry("sketch", "PFADD K a b"),
          entry("hash", "HSET K f 1 g 2"),
          entry("set", "SADD K a b c"),
          entry("zset", "ZADD K 1 a 2 b 3 c"),
          entry("lex", "ZADD K 0 a 0 b 0 c"),
          entry("list", "RPUSH K a b c a"),
          entry(
              "stream",
              "XADD O 1-1 f 1; XADD O 2-1 f 2; XADD O 3-1 f 3; XGROUP CREATE O g 0;"
                  + " XREADGROUP GROUP g c COUNT 2 STREAMS O >; XACK O g 1-1; RENAME O K"),
          entry("array", "ARINSERT K a b c"),
          entry("series", "TS.ADD K 2 1; TS.ADD K 10 1"),
          entry("json", "JSON.SET K $ {\"n\":1,\"a\":[1,2,3],\"s\":\"x\",\"b\":true}"),
          entry("bloom", "BF.ADD K a"),
          entry("cuckoo", "CF.INSERT K CAPACITY 4 ITEMS a b c"),
          entry("cms", "CMS.INITBYDIM K 9 2; CMS.INCRBY K a 1"),
          entry("topk", "TOPK.RESERVE K 2 2 2 1; TOPK.ADD K a"),
          entry("tdigest", "TDIGEST.CREATE K; TDIGEST.ADD K 1"));

  /** Each line has a family, a + if Redis 7.2 lacks the requests, a deviation, and the requests. */
  private static final String TABLE =
      """
      any | DEL K; UNLINK K O; PERSIST K; EXPIRE K 5000; PEXPIRE K 7000000; EXPIREAT K IN9000
      any | PEXPIREAT K MS2000; EXPIRE K 6000 NX; EXPIRE K 4000 XX; EXPIRE K 4500 GT
      any | EXPIRE K 4500 LT; EXPIRE K 0; PEXPIREAT K 1; EXPIRE K -1 NX; PEXPIRE K 0 XX
      any | EXPIREAT K 1 GT; EXPIREAT K 1 LT; RESTORE K 0 PAYLOAD; RESTORE K 8000000 PAYLOAD REPLACE
      any | RESTORE K 1 PAYLOAD REPLACE ABSTTL; RESTORE-ASKING K MS3000 PAYLOAD ABSTTL IDLETIME 5
      any | COPY set K REPLACE
      any + | DELEX K
      any OTHER_KEY | RENAME K O; RENAMENX K O; COPY K O; COPY set K; MOVE K 1
      string | SET K 1; SET K 2 EX 3000; SET K 3 PX 6000000; SET K 4 EXAT IN8000; SET K 5 PXAT 1
      string | SET K 6 KEEPTTL; SET K 7 XX; SET K 8 GET; SET K 9 XX GET KEEPTTL; SET K x XX EX 3000
      string | SET K 1 XX PXAT 1; SETEX K 3000 11; PSETEX K 6000000 12; MSET K 13 O 14; GETSET K 15
      string | GETDEL K; GETEX K EX 2000; GETEX K PXAT MS7000; GETEX K EXAT 1; GETEX K PERSIST
      string | INCR K; DECR K; INCRBY K 5; DECRBY K 3; INCRBYFLOAT K 0.5; APPEND K 1; SETRANGE K 1 7
      string | SETBIT K 6 1; BITFIELD K SET u4 4 3; BITFIELD K OVERFLOW SAT INCRBY u4 4 9
      string | BITOP NOT K string
      string REFUSED | SET K 20 NX; SET K 21 NX GET EX 3000; SETNX K 22; MSETNX K 23
      string OTHER_KEY | MSETNX K 24 O 25; BITOP OR O K string; BITOP XOR K K string
      string + | SET K 30 IFEQ 10; SET K 31 IFEQ 1 GET; SET K 32 IFNE 10 KEEPTTL; DELIFEQ K 1
      string + | SET K 33 IFDEQ 0123456789abcdef; SET K 34 IFDNE 0123456789abcdef; DELEX K IFEQ 10
      string + | DELEX K IFNE 10; DELEX K IFDEQ 0123456789abcdef; DELEX K IFDNE 0123456789abcdef
      string + | MSETEX 1 K 35 XX KEEPTTL; MSETEX 2 K 36 O 37 KEEPTTL; MSETEX 2 K 38 O 39 EX 3000
      string + | INCREX K; INCREX K BYINT 4 UBOUND 15 EX 3000
      string + REFUSED | MSETEX 1 K 40 NX
      string + OTHER_KEY | MSETEX 2 K 41 O 42 NX; MSETEX 2 K 43 string ab XX
      sketch | PFADD K c; PFADD K a d; PFADD K; PFMERGE K sketch; PFMERGE K; PFDEBUG TODENSE K
      sketch OTHER_KEY | PFMERGE O K sketch
      hash | HSET K f 5 h 6; HMSET K g 7; HSETNX K f 8; HSETNX K h 9; HINCRBY K f 2
      hash | HINCRBYFLOAT K h 0.5; HDEL K f; HDEL K f g h
      hash + | HGETDEL K FIELDS 2 f h; HEXPIRE K 3000 FIELDS 2 f h; HPEXPIRE K 0 FIELDS 1 f
      hash + | HEXPIRE K 2000 NX FIELDS 1 f; HEXPIREAT K IN4000 XX FIELDS 1 f; HPERSIST K FIELDS 1 f
      hash + | HPEXPIREAT K MS5000 GT FIELDS 1 f; HEXPIRE K 2500 LT FIELDS 2 f g
      hash + | HGETEX K EX 6000 FIELDS 1 g; HGETEX K PERSIST FIELDS 1 f
      hash + | HSETEX K EX 7000 FIELDS 1 f 3; HSETEX K FNX FIELDS 1 h 4
      hash + | HSETEX K FXX KEEPTTL FIELDS 1 f 5
      set | SADD K a d; SADD K e; SREM K a; SREM K a b c d; SUNIONSTORE K set; SINTERSTORE K set set
      set | SDIFFSTORE K set none
      set POP | SPOP K; SPOP K 2; SPOP K 9; SMOVE K O a; SMOVE K O d
      set OTHER_KEY | SUNIONSTORE O K set; SINTERSTORE K K set; SDIFFSTORE K none set
      zset | ZADD K 5 a 0 d; ZADD K NX 4 a 4 d; ZADD K XX CH 6 b 6 d; ZADD K GT 2.5 b; ZADD K LT 1 c
      zset | ZADD K INCR 2 a; ZINCRBY K 3 d; ZREM K a; ZREM K a b c d; ZREMRANGEBYSCORE K 0 2
      zset | ZREMRANGEBYSCORE K (3 +inf; ZREMRANGEBYSCORE K -inf +inf; ZREMRANGEBYRANK K 0 0
      zset | ZREMRANGEBYRANK K 0 -4; ZREMRANGEBYRANK K -1 -1; ZREMRANGEBYRANK K 1 1
      zset | GEOADD K 13 38 a; GEOADD K NX CH 14 38 a 14 39 e; GEOADD K XX 15 38 d
      zset | ZUNIONSTORE K 1 zset WEIGHTS 2; ZINTERSTORE K 2 zset set AGGREGATE MAX
      zset | ZDIFFSTORE K 2 zset set; ZRANGESTORE K zset 0 5 BYSCORE
      zset | GEORADIUS places 13 38 50 km STORE K; GEORADIUSBYMEMBER places a 1 km STORE K
      zset | GEOSEARCHSTORE K places FROMMEMBER a BYRADIUS 50 km
      zset POP | ZPOPMIN K; ZPOPMAX K 2; BZPOPMIN K 1; BZPOPMAX K 1; ZMPOP 1 K MIN COUNT 2
      zset POP | BZMPOP 1 1 K MAX
      zset OTHER_KEY | ZUNIONSTORE K 2 K zset; ZRANGESTORE O K 0 1
      lex | ZREMRANGEBYLEX K [b +; ZREMRANGEBYLEX K - (c; ZREMRANGEBYLEX K (c [x; ZADD K 0 d 0 aa
      list | LPUSH K x; RPUSH K a y; LPUSHX K z; RPUSHX K z; LINSERT K BEFORE b i; LSET K 1 s
      list | LINSERT K AFTER x j; LREM K 1 a; LREM K -1 a; LREM K 0 x; LTRIM K 1 -1; LTRIM K 0 3
      list | LTRIM K -2 -1; LTRIM K 1 0; SORT list STORE K
      list POP | LPOP K; RPOP K; LPOP K 2; RPOP K 9; BLPOP K 1; BRPOP K 1; LMPOP 1 K RIGHT COUNT 2
      list POP | BLMPOP 1 1 K LEFT; LMOVE K O LEFT RIGHT; LMOVE K K RIGHT LEFT; RPOPLPUSH K O
      list POP | BLMOVE K O RIGHT RIGHT 1; BRPOPLPUSH K O 1
      list OTHER_KEY | SORT K ALPHA STORE O
      stream | XADD K * f 4; XADD K MAXLEN 2 * f 5; XADD K MAXLEN = 4 * f 6; XADD K MINID 3 * f 7
      stream | XDEL K 2-1 7-1; XTRIM K MAXLEN 1; XTRIM K MAXLEN 3; XTRIM K MINID 8; XSETID K 6-0
      stream | XACK K g 2-1; XCLAIM K g d 0 2-1; XAUTOCLAIM K g d 0 0; XGROUP CREATE K h $
      stream | XGROUP SETID K g 0; XGROUP DESTROY K g; XGROUP CREATECONSUMER K g d
      stream | XGROUP DELCONSUMER K g c; XREADGROUP GROUP g c STREAMS K >
      stream ENTRY_ID | XADD K 7-1 f 8; XADD K 5-* f 9; XADD K NOMKSTREAM * f 10
      stream OPEN | XTRIM K MAXLEN ~ 0; XTRIM K MINID ~ 9 LIMIT 10; XADD K MAXLEN ~ 0 * f 11
      stream GROUPS | XGROUP CREATE K i 0 MKSTREAM
      stream + | XDELEX K IDS 2 1-1 7-1; XDELEX K DELREF IDS 1 2-1; XTRIM K MAXLEN 2 DELREF
      stream + | XADD K KEEPREF MAXLEN 3 * f 12; XNACK K g FAIL IDS 1 2-1; XIDMPRECORD K p m 1-1
      stream + | XCFGSET K IDMP-DURATION 500
      stream + GROUPS | XDELEX K ACKED IDS 2 1-1 2-1; XACKDEL K g IDS 1 2-1; XTRIM K MAXLEN 0 ACKED
      stream + ENTRY_ID | XADD K IDMP p m * f 13
      array + | ARSET K 1 x y; ARMSET K 0 z 70 w; ARINSERT K i; ARRING K 2 r; ARSEEK K 1; ARDEL K 0
      array + | ARDELRANGE K 0 9
      series + | TS.CREATE K RETENTION 6; TS.ALTER K DUPLICATE_POLICY MAX LABELS l v; TS.ADD K 5 3
      series + | TS.ADD K 10 2 ON_DUPLICATE SUM; TS.MADD K 5 4; TS.DEL K 0 7; TS._LOAD K LINKS 0 0
      series + | TS.INCRBY K 2 TIMESTAMP 10; TS.DECRBY K 1 TIMESTAMP 10
      json + | JSON.SET K $ {"n":5,"a":[]}; JSON.SET K . {"n":6} NX; JSON.SET K $ {"n":7} XX
      json + | JSON.SET K $.m 1; JSON.SET K $.m 2 NX; JSON.SET K $.m 3 XX; JSON.MSET K $.n 8
      json + | JSON.MERGE K $ {"n":null,"m":4}; JSON.DEL K; JSON.DEL K $.a[0]; JSON.FORGET K $
      json + | JSON.FORGET K $.n; JSON.NUMINCRBY K $.n 2; JSON.NUMMULTBY K $.n 3; JSON.TOGGLE K $.b
      json + | JSON.STRAPPEND K $.s "y"; JSON.ARRAPPEND K $.a 4; JSON.ARRINSERT K $.a 0 5
      json + | JSON.ARRPOP K $.a; JSON.ARRTRIM K $.a 0 1; JSON.CLEAR K $.a; JSON.CLEAR K
      json + OTHER_KEY | JSON.MSET K $.n 9 O $ 1
      bloom + | BF.ADD K b; BF.MADD K a c; BF.RESERVE K 0.001 50 EXPANSION 4; BF.LOADCHUNK K 1 HEADER
      bloom + | BF.INSERT K CAPACITY 20 NONSCALING ITEMS d; BF.INSERT K NOCREATE ITEMS e
      cuckoo + | CF.RESERVE K 8 BUCKETSIZE 1; CF.ADD K d; CF.ADDNX K d; CF.INSERT K ITEMS a e
      cuckoo + | CF.INSERTNX K NOCREATE ITEMS a f; CF.DEL K a; CF.COMPACT K
      cuckoo + OTHER_KEY | CF.LOADCHUNK K 2 x
      cms + | CMS.INITBYDIM K 5 2; CMS.INITBYPROB K 0.5 0.5; CMS.INCRBY K a 2 b 3
      cms + OTHER_KEY | CMS.MERGE K 1 K WEIGHTS 2
      topk + | TOPK.RESERVE K 1; TOPK.ADD K b c; TOPK.INCRBY K d 5
      tdigest + | TDIGEST.CREATE K COMPRESSION 9; TDIGEST.ADD K 2 3; TDIGEST.RESET K
      tdigest + OTHER_KEY | TDIGEST.MERGE O 1 K
      """;

  static final List<Sample> ALL = parse();

  private WriteSamples() {}

  private static List<Sample> parse() {
    List<Sample> samples = new ArrayList<>();
    for (String line : TABLE.lines().toList()) {
      int bar = line.indexOf(" | ");
      List<String> head = List.of(line.substring(0, bar).split(" ", -1));
      Deviation deviation =
          head.getLast().matches("[A-Z_]+") ? Deviation.valueOf(head.getLast()) : null;
      for (String request : line.substring(bar + 3).split("; ", -1)) {
        samples.add(new Sample(head.getFirst(), request, !head.contains("+"), deviation));
      }
    }
    return List.copyOf(samples);
  }
}
