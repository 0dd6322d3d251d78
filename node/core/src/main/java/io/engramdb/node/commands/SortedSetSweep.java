package io.engramdb.node.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.commands.SortedSetRange.Kind;
import io.engramdb.node.engine.value.ScoredVisitor;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The members that a {@code ZREMRANGEBY...} request removes as a region's operation.
 *
 * <p>A range of bytes takes every member within it, whatever the scores. For mixed scores a
 * client's result depends on the set's encoding, which may differ between regions.
 */
@NullMarked
public final class SortedSetSweep {
  private static final int FEW_MEMBERS = 64;
  private static final int NAMED_SHARE = 8;

  private final Kind kind;
  private final SortedSetRange range;

  SortedSetSweep(Kind kind, SortedSetRange range) {
    this.kind = kind;
    this.range = range;
  }

  /** Returns null if the request is malformed, as do the other two. */
  public static @Nullable SortedSetSweep ofRanks(Args request) {
    return parse(Kind.RANK, request);
  }

  public static @Nullable SortedSetSweep ofScores(Args request) {
    return parse(Kind.SCORE, request);
  }

  public static @Nullable SortedSetSweep ofBytes(Args request) {
    return parse(Kind.LEX, request);
  }

  private static @Nullable SortedSetSweep parse(Kind kind, Args request) {
    try {
      return request.count() == 4
          ? new SortedSetSweep(kind, SortedSetRange.parse(kind, request, 2, 3))
          : null;
    } catch (CommandError malformed) {
      return null;
    }
  }

  /** Naming more members of a set in a journal costs more than a copy of the set. */
  public static int namingLimit(SortedSetValue set) {
    return FEW_MEMBERS + set.size() / NAMED_SHARE;
  }

  /** The members that a sweep removes from a value, or null if they are too many to name. */
  public static @Nullable List<byte[]> members(
      @Nullable SortedSetSweep sweep, @Nullable Value value) {
    if (sweep == null || !(value instanceof SortedSetValue set)) {
      return List.of();
    }
    return sweep.reach(set) > namingLimit(set) ? null : sweep.members(set);
  }

  /** Copies the members that it removes. */
  public List<byte[]> members(SortedSetValue set) {
    List<byte[]> members = new ArrayList<>();
    visit(
        set,
        (array, offset, length, _) ->
            members.add(Arrays.copyOfRange(array, offset, offset + length)));
    return members;
  }

  /** How many members decide what it removes. Ranks are counted from the nearer end. */
  public int reach(SortedSetValue set) {
    if (!isContiguous(set)) {
      int[] count = {0};
      visit(set, (_, _, _, _) -> ++count[0] > 0);
      return count[0];
    }
    int from = range.from(set);
    int count = range.count(set, from);
    return isByRank() && count > 0 ? Math.min(from + count, set.size() - from) : count;
  }

  private void visit(SortedSetValue set, ScoredVisitor visitor) {
    if (!isContiguous(set)) {
      set.forEach(
          (array, offset, length, score) ->
              !range.contains(score, array, offset, length)
                  || visitor.member(array, offset, length, score));
      return;
    }
    int from = range.from(set);
    int count = range.count(set, from);
    if (count > 0) {
      set.visitRange(from, count, visitor);
    }
  }

  /** False for a range of bytes in a set with mixed scores. */
  boolean isContiguous(SortedSetValue set) {
    return kind != Kind.LEX || set.size() == 0 || scoreAt(set, 0) == scoreAt(set, set.size() - 1);
  }

  private static double scoreAt(SortedSetValue set, int rank) {
    double[] found = {0};
    set.visitRange(
        rank,
        1,
        (_, _, _, score) -> {
          found[0] = score;
          return true;
        });
    return found[0];
  }

  public boolean isByRank() {
    return kind == Kind.RANK;
  }

  /** For a range of ranks: the first one in a set of this size. */
  public int firstRank(int size) {
    return range.firstRank(size);
  }

  /** For a range of ranks: how many of them a set of this size has. */
  public int rankCount(int size) {
    return range.rankCount(size, firstRank(size));
  }
}
