package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.commands.SortedSetSweep;
import io.engramdb.node.engine.value.ScoredVisitor;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.region.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs sweeps against a partial base of a sorted set, during one {@link Base#fold}. It names those
 * members of the rest that a sweep reaches, and then finds the sweep's members in the base.
 */
final class PartialSweeps {
  private static final byte[] ZREM = "ZREM".getBytes(US_ASCII);

  private final Base base;
  private final SortedSetValue live;
  private final List<byte[]> named = new ArrayList<>();

  /** The number of members that only the live value has. */
  private int rest;

  PartialSweeps(Base base, SortedSetValue live) {
    this.base = base;
    this.live = live;
    rest = live.size();
    for (Bytes member : requireNonNull(base.named()).keySet()) {
      rest -= live.contains(member.array(), 0, member.length()) ? 1 : 0;
    }
  }

  /** The members that it has named so far. */
  List<byte[]> named() {
    return named;
  }

  /** At most one ZREM that does the sweep's work, or null if the base must become whole. */
  @Nullable List<Operation> resolve(Operation operation) {
    SortedSetSweep sweep = operation.sweep();
    if (sweep == null) {
      return List.of();
    }
    List<byte[]> members = sweep.isByRank() ? byRank(sweep) : byValue(sweep);
    if (members == null || rest == 0) {
      return null;
    } else if (members.isEmpty()) {
      return List.of();
    }
    members.addAll(0, List.of(ZREM, operation.key()));
    Args request = Args.of(members.toArray(byte[][]::new));
    return List.of(Operation.of(operation.stamp(), operation.database(), request));
  }

  private @Nullable List<byte[]> byValue(SortedSetSweep sweep) {
    if (sweep.reach(live) > SortedSetSweep.namingLimit(live)) {
      return null;
    }
    sweep.members(live).forEach(this::name);
    return sweep.members(collection());
  }

  /** Once the base has all members from the nearer end to the range, its ranks there are right. */
  private @Nullable List<byte[]> byRank(SortedSetSweep sweep) {
    int size = collection().size() + rest;
    int from = sweep.firstRank(size);
    int count = sweep.rankCount(size);
    List<byte[]> members = new ArrayList<>();
    if (count == 0) {
      return members;
    }
    boolean lowest = from + count <= size - from;
    int reach = lowest ? from + count : size - from;
    if (reach > collection().size() + SortedSetSweep.namingLimit(live)) {
      return null;
    }
    ScoredVisitor naming =
        (array, offset, length, score) -> {
          byte[] member = Arrays.copyOfRange(array, offset, offset + length);
          boolean reached = countBefore(member, score, lowest) < reach;
          if (reached) {
            name(member);
          }
          return reached;
        };
    if (lowest) {
      live.forEach(naming);
    } else {
      live.visitRangeBackwards(live.size() - 1, live.size(), naming);
    }
    collection()
        .visitRange(
            lowest ? from : from - rest,
            count,
            (array, offset, length, _) ->
                members.add(Arrays.copyOfRange(array, offset, offset + length)));
    return members;
  }

  /** How many members of the base are nearer to that end than this one. */
  private int countBefore(byte[] member, double score, boolean lowest) {
    int below =
        collection()
            .countBelow(
                (other, array, offset, length) -> {
                  if (other != score) {
                    return other < score;
                  }
                  int order =
                      Arrays.compareUnsigned(
                          array, offset, offset + length, member, 0, member.length);
                  return lowest ? order < 0 : order <= 0;
                });
    return lowest ? below : collection().size() - below;
  }

  private void name(byte[] member) {
    List<byte[]> one = List.of(member);
    if (!base.covers(one)) {
      base.cover(one, live);
      named.add(member);
      rest--;
    }
  }

  private SortedSetValue collection() {
    return (SortedSetValue) requireNonNull(base.value());
  }
}
