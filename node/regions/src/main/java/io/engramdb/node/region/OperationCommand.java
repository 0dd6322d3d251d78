package io.engramdb.node.region;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.commands.SortedSetSweep;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The commands that an operation other than a PUT may contain, with the members that they name.
 * Each changes one key, and its result depends only on that key and the time. A region accepts no
 * other command from a peer.
 */
public enum OperationCommand {
  INCR,
  DECR,
  INCRBY,
  DECRBY,
  INCRBYFLOAT,
  INCREX,
  APPEND,
  SETRANGE,
  SETBIT,
  BITFIELD,
  PFADD,
  /** As {@code PFMERGE key hyperloglog}, with the union of the sources. */
  PFMERGE,
  /** The key follows the subcommand. */
  PFDEBUG,

  /** Only with an option that depends on the old value; any other SET is a PUT. */
  SET,
  GETDEL,
  DELEX,
  DELIFEQ,

  EXPIRE(Members.NONE),
  PEXPIRE(Members.NONE),
  EXPIREAT(Members.NONE),
  PEXPIREAT(Members.NONE),
  PERSIST(Members.NONE),
  GETEX,
  /** As {@code TOUCH key frequency}; see {@link Operation#isAccessHint}. */
  TOUCH,

  HSET(Members.PAIRS),
  HMSET(Members.PAIRS),
  HSETNX(Members.PAIRS),
  HINCRBY(Members.PAIRS),
  HINCRBYFLOAT(Members.PAIRS),
  HDEL(Members.ALL),
  HGETDEL(Members.COUNTED),
  HEXPIRE,
  HPEXPIRE,
  HEXPIREAT,
  HPEXPIREAT,
  HPERSIST,
  HGETEX,
  HSETEX,

  SADD(Members.ALL),
  SREM(Members.ALL),
  /** As {@code SPOP key count SEED seed}. */
  SPOP,

  ZADD(Members.SCORED),
  ZINCRBY(Members.SCORED),
  ZREM(Members.ALL),
  ZREMRANGEBYRANK(Members.SWEPT),
  ZREMRANGEBYSCORE(Members.SWEPT),
  ZREMRANGEBYLEX(Members.SWEPT),
  GEOADD(Members.LOCATED),

  LPUSH,
  RPUSH,
  LPUSHX,
  RPUSHX,
  LINSERT,
  LSET,
  LREM,
  LTRIM,
  /** As {@code LPOP key VALUES element ...}. */
  LPOP,
  RPOP,

  /** As {@code XADD key ANYORDER id field value ...}. */
  XADD,
  XDEL,
  /** Always exact, and without regard to consumer groups. */
  XTRIM,
  XSETID,
  /** See {@link Operation#isGroupUpdate}. The key follows the subcommand. */
  XGROUP,
  /** Without REPLACE. It also creates the empty stream of a new group. */
  RESTORE,

  JSON_SET,
  JSON_MERGE,
  JSON_DEL,
  JSON_FORGET,
  JSON_NUMINCRBY,
  JSON_NUMMULTBY,
  JSON_TOGGLE,
  JSON_STRAPPEND,
  JSON_ARRAPPEND,
  JSON_ARRINSERT,
  JSON_ARRPOP,
  JSON_ARRTRIM,
  JSON_CLEAR,

  BF_RESERVE,
  BF_ADD,
  BF_MADD,
  BF_INSERT,
  BF_LOADCHUNK;

  /** Where a request has its members. */
  private enum Members {
    WHOLE_VALUE,
    NONE,
    ALL,
    /** Each field is followed by a value. */
    PAIRS,
    /** After {@code FIELDS count}. */
    COUNTED,
    /** After options, each member follows its score. */
    SCORED,
    /** After options, each member follows its two coordinates. */
    LOCATED,
    /** It names none, and removes those that are in a range when it runs. */
    SWEPT
  }

  private static final List<String> OPTIONS = List.of("NX", "XX", "GT", "LT", "CH", "INCR");
  private static final int MAX_NAME_BYTES = 32;

  private static final Map<Bytes, OperationCommand> BY_NAME =
      Arrays.stream(values())
          .collect(Collectors.toUnmodifiableMap(command -> command.wireName, Function.identity()));

  private final Members layout;

  @SuppressWarnings("ImmutableEnumChecker") // Bytes only caches its hash code.
  private final Bytes wireName = Bytes.utf8(name().toLowerCase(Locale.ROOT).replace('_', '.'));

  OperationCommand() {
    this(Members.WHOLE_VALUE);
  }

  OperationCommand(Members layout) {
    this.layout = layout;
  }

  /** The constant with this name, in any case, or null. */
  public static @Nullable OperationCommand find(byte[] array, int offset, int length) {
    byte[] name = Arrays.copyOfRange(array, offset, offset + Math.min(length, MAX_NAME_BYTES));
    for (int i = 0; i < name.length; i++) {
      name[i] = (byte) (name[i] >= 'A' && name[i] <= 'Z' ? name[i] + ('a' - 'A') : name[i]);
    }
    return BY_NAME.get(Bytes.wrap(name));
  }

  static OperationCommand require(byte[] array, int offset, int length) {
    OperationCommand command = find(array, offset, length);
    if (command == null) {
      String name = new String(array, offset, Math.min(length, MAX_NAME_BYTES), US_ASCII);
      throw new IllegalArgumentException(
          "'" + name.replaceAll("[^!-~]", "?") + "' is not accepted from a region");
    }
    return command;
  }

  /** The name in lower case. Must not be changed. */
  public byte[] nameBytes() {
    return wireName.array();
  }

  /** Whether the request gives its key a deadline that has passed, which removes all members. */
  public boolean hasPastDeadline(Args request, long nowMs) {
    return switch (this) {
      case EXPIRE, PEXPIRE -> request.longOr(2, 0) <= 0;
      case EXPIREAT -> request.longOr(2, 0) <= nowMs / 1000;
      case PEXPIREAT -> request.longOr(2, 0) <= nowMs;
      default -> false;
    };
  }

  boolean namesMembers() {
    return layout != Members.WHOLE_VALUE;
  }

  /** See {@link Operation#isSweep}. */
  public boolean isSweep() {
    return layout == Members.SWEPT;
  }

  /** The range of a sweep. Null for a malformed request, and for other commands. */
  public @Nullable SortedSetSweep sweep(Args request) {
    return switch (this) {
      case ZREMRANGEBYRANK -> SortedSetSweep.ofRanks(request);
      case ZREMRANGEBYSCORE -> SortedSetSweep.ofScores(request);
      case ZREMRANGEBYLEX -> SortedSetSweep.ofBytes(request);
      default -> null;
    };
  }

  /** The index of the key in a request. */
  public int keyWord() {
    return this == XGROUP || this == PFDEBUG ? 2 : 1;
  }

  /** As {@link Operation#members}, for a request that may be malformed. */
  public @Nullable List<byte[]> members(Args request, long nowMs) {
    return switch (layout) {
      case WHOLE_VALUE -> null;
      case NONE -> hasPastDeadline(request, nowMs) ? null : List.of();
      case SWEPT -> List.of();
      case ALL -> words(request, 2, 1);
      case PAIRS -> words(request, 2, 2);
      case COUNTED -> words(request, 4, 1);
      case SCORED -> words(request, afterOptions(request) + 1, 2);
      case LOCATED -> words(request, afterOptions(request) + 2, 3);
    };
  }

  private static int afterOptions(Args request) {
    int word = 2;
    while (word < request.count() && isOption(request, word)) {
      word++;
    }
    return word;
  }

  private static boolean isOption(Args request, int word) {
    for (String option : OPTIONS) {
      if (request.is(word, option)) {
        return true;
      }
    }
    return false;
  }

  private static List<byte[]> words(Args request, int first, int step) {
    List<byte[]> words = new ArrayList<>(Math.max(0, request.count() - first) / step + 1);
    for (int word = first; word < request.count(); word += step) {
      words.add(request.copy(word));
    }
    return words;
  }
}
