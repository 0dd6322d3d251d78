package io.engramdb.node.transaction.commands;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.Doubles;
import io.engramdb.node.commands.ScoreText;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.transaction.common.Resp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Plans a valid command whose destination is also its large source, as in {@code SUNIONSTORE all
 * all new}. The value stays on its shard, which gets only the changes.
 */
final class SourceUpdates {
  /** Any time that is never reached. */
  private static final long FAR_FUTURE_MS = 1L << 45;

  private SourceUpdates() {}

  private static DatabaseKey targetOf(Operands operands) {
    return operands.command.keys().getFirst().key();
  }

  private static List<DatabaseKey> otherSources(Operands operands) {
    DatabaseKey target = targetOf(operands);
    return operands.sources().stream()
        .filter(key -> !key.equals(target) && operands.exists(key))
        .toList();
  }

  private static boolean isLargeSourceOnce(Operands operands) {
    DatabaseKey target = targetOf(operands);
    return operands.command.spec().isWrite()
        && operands.isLarge(target)
        && Collections.frequency(operands.sources(), target) == 1;
  }

  /** Whether the destination keeps its type and most of its members. */
  private static boolean changesLittle(Operands operands) {
    DatabaseKey target = targetOf(operands);
    return isLargeSourceOnce(operands)
        && MemberScores.isSorted(operands, target)
            == (operands.command.spec().group() == CommandGroup.SORTED_SET)
        && 2
                * otherSources(operands).stream()
                    .mapToLong(key -> operands.summary(key).elements())
                    .sum()
            < operands.summary(target).elements();
  }

  private static CompletableFuture<GatherPlan> withWholeValues(Operands operands) {
    return operands
        .fetchLarge(operands.sources())
        .thenApply(_ -> GatherPlan.of(operands.command.args()));
  }

  static boolean suitsDifference(Operands operands) {
    return operands.sources().getFirst().equals(targetOf(operands)) && changesLittle(operands);
  }

  /** SDIFFSTORE and ZDIFFSTORE. */
  static CompletableFuture<GatherPlan> difference(Operands operands) {
    DatabaseKey target = targetOf(operands);
    return operands
        .fetchLarge(otherSources(operands))
        .thenCompose(_ -> MemberScores.lookUp(operands, target, unionOfOthers(operands).names()))
        .thenApply(
            old -> {
              List<byte[]> removed =
                  IntStream.range(0, old.size())
                      .filter(old::has)
                      .mapToObj(old.names()::get)
                      .toList();
              return updating(
                  operands,
                  MemberScores.isSorted(operands, target) ? "zrem" : "srem",
                  removed,
                  -removed.size());
            });
  }

  /** SUNIONSTORE and ZUNIONSTORE. */
  static CompletableFuture<GatherPlan> union(Operands operands) {
    DatabaseKey target = targetOf(operands);
    Args args = operands.command.args();
    int weights = optionAt(operands, "WEIGHTS");
    int aggregate = optionAt(operands, "AGGREGATE");
    String function = aggregate == 0 ? "SUM" : args.text(aggregate).toUpperCase(Locale.ROOT);
    if (!changesLittle(operands)
        || function.equals("COUNT")
        || (weights > 0 && parse(args.copy(weights + operands.sources().indexOf(target))) != 1)) {
      return withWholeValues(operands);
    }
    MemberScores added = unionOfOthers(operands);
    return MemberScores.lookUp(operands, target, added.names())
        .thenApply(old -> adding(operands, added, old, function));
  }

  /** The first argument of an option's last occurrence, or 0. */
  private static int optionAt(Operands operands, String name) {
    Args args = operands.command.args();
    return IntStream.range(firstOption(operands), args.count())
            .filter(at -> args.is(at, name))
            .max()
            .orElse(-1)
        + 1;
  }

  private static int firstOption(Operands operands) {
    return operands.command.keys().getLast().word() + 1;
  }

  /** The destination adds nothing, because its placeholder is empty. */
  private static MemberScores unionOfOthers(Operands operands) {
    Args args = operands.command.args();
    RequestBuilder union =
        new RequestBuilder("zunion")
            .addCounted(operands.sources())
            .addAll(args, firstOption(operands), args.count());
    return MemberScores.ofPairs(operands.evaluate(union.add("WITHSCORES").toArgs()));
  }

  private static GatherPlan adding(
      Operands operands, MemberScores added, MemberScores old, String function) {
    boolean sorted = MemberScores.isSorted(operands, targetOf(operands));
    List<byte[]> arguments = new ArrayList<>();
    int growth = 0;
    for (int i = 0; i < added.size(); i++) {
      byte[] before = old.scores().get(i);
      double score = parse(requireNonNull(added.scores().get(i)));
      if (before == null) {
        growth++;
      } else {
        score = aggregate(function, score, parse(before));
        if (!sorted || score == parse(before)) {
          continue;
        }
      }
      if (sorted) {
        arguments.add(Doubles.bytes(score));
      }
      arguments.add(added.names().get(i));
    }
    return updating(operands, sorted ? "zadd" : "sadd", arguments, growth);
  }

  /** As in the handler, the score of the largest source comes last. */
  private static double aggregate(String function, double others, double own) {
    return switch (function) {
      case "MIN" -> Math.min(others, own);
      case "MAX" -> Math.max(others, own);
      default -> Double.isNaN(others + own) ? 0 : others + own;
    };
  }

  private static double parse(byte[] score) {
    return ScoreText.score(score, 0, score.length);
  }

  private static GatherPlan updating(
      Operands operands, String write, List<byte[]> arguments, int growth) {
    DatabaseKey target = targetOf(operands);
    // For the right events, the handler needs only some result that is not empty.
    otherSources(operands).forEach(key -> operands.beginExcerpt(key, operands.summary(key).type()));
    MemberScores.ofSet(List.of(new byte[0])).addTo(operands, target, _ -> true);
    // A store breaks watches and invalidates caches even if it changes no member.
    RequestBuilder change =
        arguments.isEmpty()
            ? new RequestBuilder("pexpireat", target).add(FAR_FUTURE_MS)
            : new RequestBuilder(write, target).addAll(arguments);
    return storing(operands, change).answering((long) operands.summary(target).elements() + growth);
  }

  private static GatherPlan storing(Operands operands, RequestBuilder change) {
    DatabaseKey target = targetOf(operands);
    return GatherPlan.of(operands.command.args())
        .writing(target, List.of(change, new RequestBuilder("persist", target)));
  }

  /** BITOP. Some operations keep the bytes beyond the end of the other sources. */
  static CompletableFuture<GatherPlan> bits(Operands operands) {
    DatabaseKey target = targetOf(operands);
    Args args = operands.command.args();
    boolean keepsTail =
        args.is(1, "OR")
            || args.is(1, "XOR")
            || args.is(1, "ONE")
            || (args.is(1, "DIFF") && operands.sources().getFirst().equals(target));
    if (!keepsTail || !isLargeSourceOnce(operands)) {
      return withWholeValues(operands);
    }
    long headBytes = Math.max(1, Resp.number(operands.evaluate(args)));
    return operands
        .askShard(target, new RequestBuilder("getrange", target).add(0).add(headBytes - 1))
        .thenCombine(
            operands.askShard(target, new RequestBuilder("strlen", target)),
            (head, length) -> {
              operands.extendExcerpt(target, "set", List.of(Resp.bulk(head)));
              byte[] result = operands.evaluate(args, new RequestBuilder("get", target).toArgs());
              return Resp.isNil(result)
                  ? GatherPlan.of(args)
                  : storing(
                          operands,
                          new RequestBuilder("setrange", target).add(0).add(Resp.bulk(result)))
                      .answering(Math.max(headBytes, Resp.number(length)));
            });
  }
}
