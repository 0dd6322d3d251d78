package io.engramdb.node.changes;

import io.engramdb.node.changes.EventWriter.Replacement;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Numbers;
import io.engramdb.snapshot.rdb.FieldDeadlines;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Postpones the expiry times in events, so that a reader's own Redis does not delete a key or field
 * that a later event extends, renames or copies. If none does, the event of its expiry deletes it.
 *
 * <p>A cursor with COPY postpones every time. Any other postpones only those that have passed.
 */
final class Deadlines {
  /** A hundred years. */
  static final long POSTPONEMENT_MS = 3_155_760_000_000L;

  /** The latest time that HPEXPIREAT accepts. */
  private static final long MAX_FIELD_MS = (1L << 46) - 1;

  /** A reader that lags needs some time to get the events that follow. */
  private static final long MAX_GRACE_MS = 5000;

  private static final int TIME_PLACE = 2;
  private static final int PAYLOAD_PLACE = 3;
  private static final int SET_TIME_PLACE = 4;

  private final boolean postponesAll;
  private final long nowMs;

  Deadlines(boolean postponesAll, long nowMs) {
    this.postponesAll = postponesAll;
    this.nowMs = nowMs;
  }

  /** Returns the arguments of a command to replace. The log has no other forms with a time. */
  List<Replacement> postpone(CommandSpec spec, Args command, long eventMs) {
    long untilMs =
        postponesAll ? Long.MAX_VALUE : nowMs + Math.clamp(nowMs - eventMs, 0, MAX_GRACE_MS);
    return switch (spec.name()) {
      case "pexpireat" -> inArgument(command, TIME_PLACE, untilMs, Long.MAX_VALUE);
      case "hpexpireat" -> inArgument(command, TIME_PLACE, untilMs, MAX_FIELD_MS);
      case "set" ->
          command.count() > SET_TIME_PLACE && command.is(SET_TIME_PLACE - 1, "PXAT")
              ? inArgument(command, SET_TIME_PLACE, untilMs, Long.MAX_VALUE)
              : List.of();
      case "restore" -> inRestore(command, untilMs);
      default -> List.of();
    };
  }

  private static List<Replacement> inArgument(Args command, int place, long untilMs, long maxMs) {
    long timeMs = command.longAt(place);
    long shownMs = postponed(timeMs, untilMs, maxMs);
    return shownMs == timeMs ? List.of() : List.of(new Replacement(place, Numbers.bytes(shownMs)));
  }

  private static List<Replacement> inRestore(Args command, long untilMs) {
    List<Replacement> replacements = new ArrayList<>();
    if (command.longAt(TIME_PLACE) != 0) {
      replacements.addAll(inArgument(command, TIME_PLACE, untilMs, Long.MAX_VALUE));
    }
    ByteBuffer payload =
        ByteBuffer.wrap(
            command.array(), command.offset(PAYLOAD_PLACE), command.length(PAYLOAD_PLACE));
    byte[] changed = FieldDeadlines.change(payload, ms -> postponed(ms, untilMs, MAX_FIELD_MS));
    if (changed != null) {
      replacements.add(new Replacement(PAYLOAD_PLACE, changed));
    }
    return replacements;
  }

  /** A time within a hundred years of the latest one is far enough away as it is. */
  private static long postponed(long timeMs, long untilMs, long maxMs) {
    return timeMs > Math.min(untilMs, maxMs - POSTPONEMENT_MS)
        ? Math.min(timeMs, maxMs)
        : Math.max(0, timeMs) + POSTPONEMENT_MS;
  }
}
