package io.engramdb.node.feed;

import io.engramdb.node.command.Args;
import io.engramdb.node.commands.InsertionRuns;
import io.engramdb.node.commands.InsertionScript;
import io.engramdb.node.commands.LateEntries;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.timeseries.SeriesParts;
import io.engramdb.snapshot.rdb.RdbVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Rewrites the effects that only the newest versions of Redis know. One thread. */
@NullMarked
public final class RedisDialect {
  /** What can't be said in the commands that the replica knows. */
  public static final class UnsayableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnsayableException(String message) {
      super(message);
    }
  }

  private static final String RESTORE = "RESTORE";
  private static final int FOOTER_BYTES = 10;
  private static final int PAYLOAD_PLACE = 3;

  /** The first id in an effect XNACK. */
  private static final int FIRST_RELEASED = 6;

  private static final int MAX_SCRIPT_BYTES = 8 << 20;

  private final ValueLimits limits = new ValueLimits();
  private final boolean fieldsExpire;
  private final ModuleTypes moduleTypes;

  /** A dialect of Redis 7.0, or of 7.4 if hash fields may expire. */
  public RedisDialect(boolean fieldsExpire, ModuleTypes moduleTypes) {
    this.fieldsExpire = fieldsExpire;
    this.moduleTypes = moduleTypes;
    // A shard has accepted every value in the log.
    limits.stringBytes = Long.MAX_VALUE;
  }

  private static String name(Effect effect) {
    return new String(effect.words()[0], StandardCharsets.ISO_8859_1).toUpperCase(Locale.ROOT);
  }

  /** Returns the commands that have the same result as some effects of one batch. */
  public List<Effect> translate(List<Effect> effects) {
    List<Effect> to = new ArrayList<>(effects.size());
    InsertionRuns runs = insertionRuns(effects);
    for (int at = 0; at < effects.size(); at++) {
      if (runs == null || !runs.contains(at)) {
        translate(effects.get(at), to);
      } else if (!runs.endingAt(at).isEmpty()) {
        List<byte[][]> run = runs.endingAt(at).stream().map(i -> effects.get(i).words()).toList();
        to.add(new Effect(effects.get(at).database(), InsertionScript.call(run)));
      }
    }
    return to;
  }

  /** Returns null if no effect is a late stream entry. */
  private static @Nullable InsertionRuns insertionRuns(List<Effect> effects) {
    InsertionRuns runs = null;
    for (int at = 0; at < effects.size(); at++) {
      Effect effect = effects.get(at);
      if (runs == null && name(effect).equals("XADD") && isLateEntry(effect.words())) {
        runs = new InsertionRuns(MAX_SCRIPT_BYTES);
      }
      if (runs != null) {
        runs.add(at, effect.database(), Args.of(effect.words()));
      }
    }
    return runs;
  }

  private static boolean isLateEntry(byte[][] xadd) {
    return LateEntries.isKeyword(Args.of(xadd[2]), 0);
  }

  private void translate(Effect effect, List<Effect> to) {
    byte[][] words = effect.words();
    String name = name(effect);
    switch (name) {
      case RESTORE -> to.add(new Effect(effect.database(), restore(words)));
      case "HPEXPIREAT", "HPERSIST" -> {
        requireFieldTimes(name);
        to.add(effect);
      }
      // Both end in FIELDS, a count, and what it counts.
      case "HGETDEL" -> to.add(with(effect, "HDEL", 4));
      case "HSETEX" -> setFields(effect, to);
      case "XADD" -> {
        if (isLateEntry(words)) {
          throw new UnsayableException("XADD: no script can insert this entry of another region");
        }
        to.add(is(words[2], "IDMP") ? with(effect, "XADD", 5) : effect);
      }
      case "XNACK" -> to.add(new Effect(effect.database(), release(words)));
      // Only Engram takes the SEED seed ITEMS that precede the items.
      case "TOPK.INCRBY" -> to.add(with(effect, name, 5));
      case "VSET.LOAD" ->
          throw new UnsayableException("VSET.LOAD: no command of Redis sets a quantized vector");
      case "TS._LOAD" ->
          SeriesParts.inRedisDialect(words)
              .forEach(each -> to.add(new Effect(effect.database(), each)));
      default -> to.add(effect);
    }
  }

  private static boolean is(byte[] word, String upperCase) {
    return new String(word, StandardCharsets.ISO_8859_1).equalsIgnoreCase(upperCase);
  }

  /**
   * {@code XNACK key group SILENT IDS count id … RETRYCOUNT n FORCE}: a consumer without a name
   * gets what is nobody's, and has had it for so long that anybody may claim it. A snapshot says it
   * in the same way.
   */
  private static byte[][] release(byte[][] words) {
    int behindIds = words.length - 3;
    List<byte[]> claim =
        new ArrayList<>(List.of(word("XCLAIM"), words[1], words[2], new byte[0], word("0")));
    claim.addAll(Arrays.asList(words).subList(FIRST_RELEASED, behindIds));
    claim.addAll(List.of(word("TIME"), word("0")));
    claim.addAll(Arrays.asList(words).subList(behindIds, words.length));
    claim.add(word("JUSTID"));
    return claim.toArray(byte[][]::new);
  }

  private void requireFieldTimes(String name) {
    if (!fieldsExpire) {
      throw new UnsayableException(
          name + ": fields of hashes expire now, and its snapshot was of an older version");
    }
  }

  /** Another command on the same key, with the words from there on. */
  private static Effect with(Effect effect, String name, int from) {
    byte[][] words = effect.words();
    byte[][] other = new byte[2 + words.length - from][];
    other[0] = word(name);
    other[1] = words[1];
    System.arraycopy(words, from, other, 2, words.length - from);
    return new Effect(effect.database(), other);
  }

  /** {@code HSETEX key [PXAT ms | KEEPTTL] FIELDS count field value …}, which Redis 8 knows. */
  private void setFields(Effect effect, List<Effect> to) {
    byte[][] words = effect.words();
    String option = new String(words[2], StandardCharsets.ISO_8859_1).toUpperCase(Locale.ROOT);
    switch (option) {
      case "FIELDS" -> to.add(with(effect, "HSET", 4));
      case "PXAT" -> {
        requireFieldTimes("HSETEX");
        to.add(with(effect, "HSET", 6));
        to.add(times(effect, words));
      }
      case "KEEPTTL" -> {
        if (fieldsExpire) {
          throw new UnsayableException("HSETEX KEEPTTL: not every version with such fields has it");
        }
        // There are no times to keep.
        to.add(with(effect, "HSET", 5));
      }
      default -> throw new IllegalStateException("HSETEX with " + option);
    }
  }

  private static Effect times(Effect effect, byte[][] words) {
    int count = (words.length - 6) / 2;
    byte[][] times = new byte[5 + count][];
    times[0] = word("HPEXPIREAT");
    times[1] = words[1];
    times[2] = words[3];
    times[3] = word("FIELDS");
    times[4] = word("" + count);
    for (int i = 0; i < count; i++) {
      times[5 + i] = words[6 + 2 * i];
    }
    return new Effect(effect.database(), times);
  }

  /** A payload goes out in the oldest version that has everything of it. */
  private byte[][] restore(byte[][] words) {
    byte[][] older = words.clone();
    byte[] payload;
    try {
      payload =
          ValueDump.encodeForOldServers(
              ValueDump.decode(words[PAYLOAD_PLACE], limits, moduleTypes).exported());
    } catch (ValueDump.WrongFooter | ValueDump.WrongValue e) {
      throw new IllegalStateException("a payload in the log can't be read", e);
    }
    int footer = payload.length - FOOTER_BYTES;
    int version = (payload[footer] & 0xff) | (payload[footer + 1] & 0xff) << 8;
    if (version == RdbVersion.REDIS_7_4) {
      requireFieldTimes(RESTORE);
    }
    older[PAYLOAD_PLACE] = payload;
    return older;
  }

  static byte[] word(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
