package io.engramdb.node.commands;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A value of each kind at the key {@code k}, and commands for it. In a template, {@code #} is an
 * element's number, {@code %} the number of elements, {@code $} some padding, {@code HUGE} a long
 * word, and {@code ?} a random number.
 */
@NullMarked
enum LargeValue {
  BITMAP(
      "SETRANGE k %00 x ; APPEND k x",
      "",
      "SETBIT k ?? 1 ; SETRANGE k ?? v$ ; APPEND k v$ ; BITFIELD k INCRBY i37 ? ? ; GETRANGE k -50"
          + " -1",
      "BITCOUNT k ; SETRANGE k ?000 x ; GETRANGE k 0 999 ; BITOP NOT j k ; GETSET j v$"),
  PLAIN_STRING(
      "SETRANGE k %00 x ; BITOP NOT k k",
      "", "SETBIT k ?? 0 ; STRLEN k", "APPEND k v$ ; BITCOUNT k ; OBJECT ENCODING j"),
  HASH(
      "",
      "HSET k f# v$",
      "HSET k f? w$ ; HINCRBY k n? 1 ; HDEL k f? ; HGET k f?",
      "HEXPIRE k 1?0 FIELDS 1 f? ; HLEN k ; HTTL k FIELDS 1 f?"),
  EXPIRING_HASH(
      "HSETEX other EX 5000 FIELDS 1 f v",
      "HSETEX k EX 1#000 FIELDS 1 f# v$",
      "HGET k f? ; HSET k f? w$ ; HEXPIRE k 1?00 FIELDS 1 f? ; HPERSIST k FIELDS 1 f? ; HDEL k f?",
      "HEXPIRETIME k FIELDS 2 f? f? ; HSETEX k KEEPTTL FIELDS 1 f? x ; HGETEX k EXAT 1 FIELDS 1 f?"
          + " ; HLEN k"),
  HUGE_FIELDS(
      "HSET k a HUGE b HUGE",
      "",
      "HSET k f? v ; HEXPIRE k 1?00 FIELDS 1 a ; HSET k b x",
      "HSTRLEN k b ; HDEL k f? ; HSET k b HUGE"),
  SET(
      "",
      "SADD k m#$",
      "SADD k n? ; SREM k m?$ ; SMOVE k j m?$",
      "SMOVE j k m?$ ; SCARD k ; SADD k m?$"),
  HUGE_MEMBERS("ZADD k 1 HUGE", "", "ZADD k ? m? ; ZCARD k", "ZINCRBY k 1 HUGE ; ZPOPMAX k"),
  SORTED_SET(
      "",
      "ZADD k # m#$",
      "ZADD k ? n? ; ZINCRBY k ? m?$ ; ZPOPMIN k ; ZRANK k m?$",
      "ZREMRANGEBYRANK k ? 50 ; ZRANGE k 0 -1 WITHSCORES ; ZUNIONSTORE j 1 k"),
  LIST(
      "",
      "RPUSH k e#$",
      "LPUSH k n? ; RPOP k ; LMOVE k k LEFT RIGHT ; LSET k ? x",
      "LINSERT k BEFORE e?$ n$ ; LINSERT k AFTER e?$ HUGE ; LSET k ? HUGE ; LREM k 0 HUGE ; LREM k"
          + " -1 e?$ ; LPUSH k HUGE ; RPUSH k HUGE ; LTRIM k ? -1 ; RPOP k ? ; LMOVE k j LEFT LEFT"
          + " ; LMOVE j k LEFT RIGHT ; LINDEX k ?"),
  HUGE_ELEMENTS(
      "RPUSH k HUGE HUGE", "", "LPUSH k e? ; RPUSH k e? ; LLEN k", "LPOP k ; LSET k -1 x"),
  STREAM(
      "XGROUP CREATE k g 0 MKSTREAM",
      "XADD k #-1 f v$ ; XREADGROUP GROUP g c STREAMS k >",
      "XADD k 999999-* f v ; XREADGROUP GROUP g d COUNT 2 STREAMS k > ; XACK k g ?-1 ; XCLAIM k g d"
          + " 0 ?-1 ; XDEL k ?-1 ; XREADGROUP GROUP g d COUNT 1 CLAIM 9999999 STREAMS k >",
      "XTRIM k MINID ? ; XADD k 999999-* f HUGE ; XGROUP CREATE k h 0 ; XREADGROUP GROUP h c COUNT"
          + " 1? STREAMS k > ; XGROUP DESTROY k h ; XGROUP DELCONSUMER k g d ; XGROUP SETID k g ? ;"
          + " XNACK k g FAIL IDS 1 ?-1 ; XAUTOCLAIM k g e 0 ? COUNT 3 ; XACKDEL k g DELREF IDS 1"
          + " ?-1 ; XTRIM k MINID ? ACKED ; XPENDING k g ; XINFO GROUPS k"),
  IDEMPOTENT_STREAM(
      "",
      "XADD k IDMP p# m * f v$",
      "XADD k IDMP p? n? * f v ; XADD k IDMP q n? * f v",
      "XCFGSET k IDMP-MAXSIZE 2 ; XIDMPRECORD k q n? 1000000-? ; XLEN k"),
  BLOOM(
      "BF.RESERVE k 0.01 %00",
      "", "BF.ADD k ? ; BF.MADD k ? ? ; BF.EXISTS k ?", "BF.CARD k ; BF.LOADCHUNK k 1?0 abc"),
  FULL_BLOOM("BF.RESERVE k 1e-30 %", "BF.ADD k e#", "BF.ADD k ?", "BF.INFO k"),
  CUCKOO(
      "CF.RESERVE k %00",
      "",
      "CF.ADD k ? ; CF.INSERT k ITEMS 1 ? ; CF.DEL k 1",
      "CF.INSERT k ITEMS 1 1 1 ; CF.COMPACT k ; CF.INFO k ; CF.LOADCHUNK k 1?0 abc"),
  COUNT_MIN(
      "CMS.INITBYDIM k %0 3",
      "", "CMS.INCRBY k ? ? 1 1 ; CMS.QUERY k 1", "CMS.INFO k ; CMS.MERGE k 1 k"),
  TOP_K(
      "TOPK.RESERVE k 7 %0 2 0.9",
      "", "TOPK.ADD k ? ? ; TOPK.INCRBY k ? ?", "TOPK.LIST k WITHCOUNT"),
  T_DIGEST(
      "TDIGEST.CREATE k COMPRESSION %",
      "TDIGEST.ADD k # # # # # #",
      "TDIGEST.ADD k ? ; TDIGEST.MAX k",
      "TDIGEST.ADD k 5 ? 5 -? ; TDIGEST.QUANTILE k 0.3"),
  JSON(
      "JSON.SET k . []",
      "JSON.ARRAPPEND k . [#,\"$\"]",
      "JSON.NUMINCRBY k [?][0] 1 ; JSON.ARRAPPEND k . ?",
      "JSON.ARRPOP k . ? ; JSON.GET k [?]"),
  SERIES(
      "TS.CREATE k DUPLICATE_POLICY SUM ENCODING UNCOMPRESSED",
      "TS.MADD k #0 1 k #1 2 k #2 3 k #3 4",
      "TS.INCRBY k 1 TIMESTAMP 9999999 ; TS.ADD k ? 1",
      "TS.DEL k ? ? ; TS.RANGE k 0 ?"),
  VECTOR_SET(
      "",
      "VADD k VALUES 2 1 # e#$",
      "VADD k VALUES 2 ? 1 n? ; VREM k e?$ ; VSETATTR k e?$ {}",
      "VCARD k ; VSIM k VALUES 2 ? 1 TRUTH"),
  ARRAY("", "ARSET k # v$", "ARSET k ? x ; ARDEL k ? ; ARINSERT k y", "ARGET k ? ; ARCOUNT k"),
  SUGGESTIONS(
      "",
      "FT.SUGADD k s# 1 PAYLOAD p$",
      "FT.SUGADD k n? 1 INCR ; FT.SUGDEL k s?",
      "FT.SUGLEN k ; FT.SUGGET k n?");

  private static final String KEY_COMMANDS = "EXPIRE k 1?000 ; RENAME k r ; PERSIST r ; RENAME r k";

  private final String creation;
  private final String element;
  private final String small;
  private final String other;

  LargeValue(String creation, String element, String small, String other) {
    this.creation = creation;
    this.element = element;
    this.small = small;
    this.other = other;
  }

  /** Creates the value with about 100 bytes for each element. */
  void create(MeteredShard shard, int elements) {
    Consumer<List<String>> run =
        request -> {
          String reply = shard.call(request);
          assertFalse(reply.startsWith("-"), reply);
        };
    requests(creation.replace("%", "" + elements), 200 * elements).forEach(run);
    for (int i = 0; i < elements; i++) {
      requests(element.replace("#", "" + i), 0).forEach(run);
    }
  }

  /** Commands whose cost must not depend on the size of the value. */
  List<List<String>> smallCommands(RandomGenerator random) {
    return drawn(small + " ; " + KEY_COMMANDS, random);
  }

  /** One command, or a few that belong together. */
  List<List<String>> anyCommands(RandomGenerator random) {
    String[] own = (small + " ; " + other).split(" ; ", -1);
    String[] generic = {KEY_COMMANDS, "COPY k j REPLACE", "RENAME k r ; SET k x ; RENAME r k"};
    String[] choice = random.nextInt(10) == 0 ? generic : own;
    return drawn(choice[random.nextInt(choice.length)], random);
  }

  private static List<List<String>> drawn(String template, RandomGenerator random) {
    return requests(
        Pattern.compile("\\?").matcher(template).replaceAll(_ -> "" + random.nextInt(1, 100)),
        70_000);
  }

  private static List<List<String>> requests(String template, int hugeBytes) {
    String text = template.replace("$", "x".repeat(90));
    return Stream.of(text.split(" ; ", -1))
        .filter(command -> !command.isEmpty())
        .map(
            command ->
                Stream.of(command.split(" ", -1))
                    .map(word -> word.equals("HUGE") ? "h".repeat(hugeBytes) : word)
                    .toList())
        .toList();
  }
}
