package io.engramdb.node.timeseries;

import io.engramdb.node.command.Doubles;
import io.engramdb.node.command.Numbers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands that turn one series into another, which a region logs after a conflict. */
final class SeriesDifference {
  private static final int SAMPLES_PER_COMMAND = 1000;

  private final byte[] key;
  private final Samples old;
  private final Samples wanted;
  private final long oldFloor;
  private final long wantedFloor;
  private final long wantedLimit;
  private final List<byte[][]> commands = new ArrayList<>();
  private final List<byte[]> added = new ArrayList<>();

  /** The last timestamp of the newest TS.DEL, while that may still be extended. */
  private long removedUpTo = Samples.NONE;

  private long removedFrom;

  /** Whether a sample must be added that retention hides, which TS.MADD would refuse. */
  private boolean addsHidden;

  private SeriesDifference(byte[] key, Series old, Series wanted) {
    this.key = key;
    this.old = old.samples;
    this.wanted = wanted.samples;
    oldFloor = old.floor();
    wantedFloor = wanted.floor();
    wantedLimit = wanted.limit();
  }

  /** Returns null unless only samples differ, and neither a rule nor IGNORE could alter them. */
  static @Nullable List<byte[][]> commands(byte[] key, Series old, Series wanted) {
    boolean isPlain =
        old.settings.equals(wanted.settings)
            && Arrays.equals(old.labels.packed, wanted.labels.packed)
            && old.keepsHistory() == wanted.keepsHistory()
            && wanted.settings.ignoreTime() == 0
            && old.linkedKeys().isEmpty()
            && wanted.linkedKeys().isEmpty();
    return isPlain ? new SeriesDifference(key, old, wanted).build() : null;
  }

  /** Deletions come first, because they may lower the limit of retention. */
  @SuppressWarnings("ReferenceEquality") // A shared block needs no comparison.
  private @Nullable List<byte[][]> build() {
    long from = 0;
    while (true) {
      byte[] block = wanted.blocks.ceiling(from);
      long to = block == null ? Long.MAX_VALUE : Block.lastTime(block);
      if (block != null
          && block == old.blocks.ceiling(from)
          && from >= Math.max(oldFloor, wantedFloor)) {
        endRemoval();
      } else {
        compare(from, to);
      }
      if (to == Long.MAX_VALUE) {
        break;
      }
      from = to + 1;
    }
    endRemoval();
    for (int at = 0; at < added.size(); at += 3 * SAMPLES_PER_COMMAND) {
      int end = Math.min(added.size(), at + 3 * SAMPLES_PER_COMMAND);
      commands.add(Words.command("ts.madd", key, added.subList(at + 1, end)));
    }
    return addsHidden ? null : commands;
  }

  private void compare(long from, long to) {
    Cursor before = new Cursor(old).forward(Math.max(from, oldFloor), to, SampleFilter.ALL);
    Cursor after = new Cursor(wanted).forward(Math.max(from, wantedFloor), to, SampleFilter.ALL);
    while (before.hasSample() || after.hasSample()) {
      int order =
          before.hasSample() && after.hasSample()
              ? Long.compare(before.time(), after.time())
              : before.hasSample() ? -1 : 1;
      if (order == 0 && Double.compare(before.value(), after.value()) == 0) {
        endRemoval();
        before.advance();
        after.advance();
      } else if (order <= 0) {
        removedFrom = removedUpTo == Samples.NONE ? before.time() : removedFrom;
        removedUpTo = before.time();
        before.advance();
      } else {
        addsHidden |= after.time() < wantedLimit;
        Collections.addAll(added, key, Numbers.bytes(after.time()), Doubles.bytes(after.value()));
        after.advance();
      }
    }
  }

  private void endRemoval() {
    if (removedUpTo != Samples.NONE) {
      List<byte[]> range = List.of(Numbers.bytes(removedFrom), Numbers.bytes(removedUpTo));
      commands.add(Words.command("ts.del", key, range));
      removedUpTo = Samples.NONE;
    }
  }
}
