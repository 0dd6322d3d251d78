package io.engramdb.node.transaction.commands;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.Crossing.Need;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.coordinator.Attempt;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reduces the sources of an intersection or difference to the members of its result. The candidates
 * come from the smallest or the first source, and are looked up in the others page by page.
 */
final class MemberFilter {
  /** The heap of a page's members, times the number of sources. */
  private static final int PAGE_BYTES = 1 << 20;

  private static final int MIN_LIMITED_PAGE = 256;

  private final Operands operands;
  private final Need need;
  private final DatabaseKey origin;
  private final List<DatabaseKey> others;
  private final int pageSize;
  private final long limit;
  private long found;

  private MemberFilter(Operands operands, List<DatabaseKey> sources) {
    this.operands = operands;
    Args args = operands.command.args();
    need = operands.command.spec().crossing().need();
    origin = sources.getFirst();
    others = sources.stream().skip(1).distinct().filter(operands::exists).toList();
    long memberBytes = 1 + operands.summary(origin).heapBytes() / sizeOf(origin);
    pageSize = (int) Math.max(1, PAGE_BYTES / memberBytes / (1 + others.size()));
    boolean hasLimit = need == Need.INTERSECTION_SIZE && args.count() > 2 + sources.size();
    long given = hasLimit ? args.longAt(args.count() - 1) : 0;
    limit = given == 0 ? Long.MAX_VALUE : given;
  }

  /** The request must be valid. */
  static CompletableFuture<GatherPlan> plan(Operands operands) {
    List<DatabaseKey> sources = operands.sources();
    Args args = operands.command.args();
    boolean subtracts = operands.command.spec().crossing().need() == Need.DIFFERENCE;
    if (!(subtracts ? sources.subList(0, 1) : sources).stream().allMatch(operands::exists)) {
      return completedFuture(GatherPlan.of(args));
    }
    if (subtracts) {
      return new MemberFilter(operands, sources).run(args);
    }
    List<Integer> bySize =
        IntStream.range(0, sources.size())
            .boxed()
            .sorted(Comparator.comparingInt(i -> operands.summary(sources.get(i)).elements()))
            .toList();
    return new MemberFilter(operands, bySize.stream().map(sources::get).toList())
        .run(reordered(operands.command, bySize));
  }

  /** Scores are added in the order of the sources' sizes, which the excerpts no longer show. */
  private static Args reordered(Invocation command, List<Integer> order) {
    Args args = command.args();
    int firstSource = command.keys().getLast().word() + 1 - order.size();
    RequestBuilder words = new RequestBuilder(command.spec().name());
    for (int at = 1; at < args.count(); ) {
      if (at == firstSource || (at > firstSource + order.size() && args.is(at - 1, "WEIGHTS"))) {
        for (int source : order) {
          words.add(args.copy(at + source));
        }
        at += order.size();
      } else {
        words.add(args.copy(at++));
      }
    }
    return words.toArgs();
  }

  private int sizeOf(DatabaseKey key) {
    return operands.summary(key).elements();
  }

  /** Sources of similar size travel faster as whole values, if they fit. */
  private boolean prefersWholeValues() {
    long originBytes = operands.summary(origin).heapBytes();
    long otherBytes = others.stream().mapToLong(key -> operands.summary(key).heapBytes()).sum();
    return limit >= sizeOf(origin)
        && otherBytes <= 2 * originBytes * others.size()
        && originBytes + otherBytes <= operands.limitBytes() / 2
        && others.stream().map(operands::shardOf).noneMatch(operands.shardOf(origin)::equals);
  }

  private CompletableFuture<GatherPlan> run(Args request) {
    if (prefersWholeValues()) {
      return operands.fetchLarge(operands.sources()).thenApply(_ -> GatherPlan.of(request));
    }
    Stream.concat(Stream.of(origin), others.stream())
        .forEach(key -> operands.beginExcerpt(key, operands.summary(key).type()));
    String shard = operands.shardOf(origin);
    List<DatabaseKey> together =
        Stream.concat(
                Stream.of(origin),
                others.stream().filter(key -> operands.shardOf(key).equals(shard)))
            .toList();
    int firstPage = (int) Math.min(pageSize, Math.max(limit, MIN_LIMITED_PAGE));
    GatherPlan plan = GatherPlan.of(request);
    return leaveFewCandidates(together)
        .thenCompose(
            few ->
                few
                    ? filterResultOf(together)
                    : filterPages(new MemberPages(operands, origin), firstPage))
        .thenApply(
            count ->
                need == Need.INTERSECTION_SIZE ? plan.answering(Math.min(count, limit)) : plan);
  }

  /** Whether the sources on the origin's shard reduce many pages of candidates to one. */
  private CompletableFuture<Boolean> leaveFewCandidates(List<DatabaseKey> together) {
    if (together.size() == 1 || sizeOf(origin) <= pageSize) {
      return completedFuture(false);
    }
    if (need != Need.DIFFERENCE) {
      return countCommon(together, pageSize).thenApply(common -> common < pageSize);
    }
    DatabaseKey largest =
        Collections.max(
            together.subList(1, together.size()), Comparator.comparingInt(this::sizeOf));
    return countCommon(List.of(origin, largest), 0)
        .thenApply(common -> sizeOf(origin) - common < pageSize);
  }

  private CompletableFuture<Long> countCommon(List<DatabaseKey> keys, int atMost) {
    return operands
        .askShard(
            origin, new RequestBuilder("zintercard").addCounted(keys).add("LIMIT").add(atMost))
        .thenApply(reply -> Resp.number(Operands.checked(reply)));
  }

  private CompletableFuture<Long> filterResultOf(List<DatabaseKey> together) {
    return operands
        .askShard(
            origin,
            new RequestBuilder(need == Need.DIFFERENCE ? "zdiff" : "zinter").addCounted(together))
        .thenCompose(
            reply ->
                MemberScores.lookUp(
                    operands, origin, RequestBuilder.ofReply(Operands.checked(reply))))
        .thenCompose(this::filter);
  }

  private CompletableFuture<Long> filterPages(MemberPages pages, int size) {
    return pages
        .next(size)
        .thenCompose(this::filter)
        .thenCompose(
            count ->
                pages.hasNext() && count < limit
                    ? filterPages(pages, Math.min(pageSize, 2 * size))
                    : completedFuture(count));
  }

  /** Returns the size of the result so far. */
  private CompletableFuture<Long> filter(MemberScores candidates) {
    return Attempt.all(
            others.stream()
                .map(key -> MemberScores.lookUp(operands, key, candidates.names()))
                .toList())
        .thenApply(inOthers -> keep(candidates, inOthers));
  }

  private long keep(MemberScores candidates, List<MemberScores> inOthers) {
    boolean wanted = need != Need.DIFFERENCE;
    BitSet kept = new BitSet();
    IntStream.range(0, candidates.size())
        .filter(i -> inOthers.stream().allMatch(other -> other.has(i) == wanted))
        .forEach(kept::set);
    if (need != Need.INTERSECTION_SIZE) {
      candidates.addTo(operands, origin, kept::get);
      for (int i = 0; i < others.size(); i++) {
        inOthers.get(i).addTo(operands, others.get(i), kept::get);
      }
    }
    found += kept.cardinality();
    return found;
  }
}
