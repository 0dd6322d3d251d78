package io.engramdb.node.transaction.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.engine.DatabaseKey;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Reduces a large sorted set to what a command stores of it, with that command's read-only form.
 */
final class Selections {
  private Selections() {}

  /** A valid ZRANGESTORE. */
  static CompletableFuture<GatherPlan> range(Operands operands) {
    Args args = operands.command.args();
    // BYLEX allows no WITHSCORES, so the scores are looked up afterwards.
    return select(operands, new RequestBuilder("zrange").addAll(args, 2, args.count()))
        .thenApply(
            _ ->
                GatherPlan.of(
                    new RequestBuilder("zrangestore").addAll(args, 1, 3).add(0).add(-1).toArgs()));
  }

  /** Fetches the members that a search may name as its center, without which it would fail. */
  static CompletableFuture<?> fetchCenters(Operands operands) {
    Args args = operands.command.args();
    DatabaseKey source = operands.sources().getFirst();
    boolean byMember = operands.command.spec().name().equals("georadiusbymember");
    List<byte[]> centers =
        IntStream.range(2, args.count())
            .filter(at -> byMember ? at == 2 : args.is(at - 1, "FROMMEMBER"))
            .mapToObj(args::copy)
            .toList();
    return fetchMembers(operands, MemberScores.isSorted(operands, source) ? centers : List.of());
  }

  /** A valid GEOSEARCHSTORE, GEORADIUS or GEORADIUSBYMEMBER. */
  static CompletableFuture<GatherPlan> area(Operands operands) {
    Args args = operands.command.args();
    RequestBuilder read =
        switch (operands.command.spec().name()) {
          case "georadius" -> radiusWithoutStore("georadius_ro", args, 6);
          case "georadiusbymember" -> radiusWithoutStore("georadiusbymember_ro", args, 5);
          default -> searchWithoutStore(args);
        };
    return select(operands, read).thenApply(_ -> GatherPlan.of(args));
  }

  private static RequestBuilder radiusWithoutStore(String name, Args args, int firstOption) {
    RequestBuilder read = new RequestBuilder(name).addAll(args, 1, firstOption);
    for (int at = firstOption; at < args.count(); at++) {
      if (args.is(at, "STORE") || args.is(at, "STOREDIST")) {
        at++;
      } else {
        read.add(args.copy(at));
      }
    }
    return read;
  }

  private static RequestBuilder searchWithoutStore(Args args) {
    RequestBuilder read = new RequestBuilder("geosearch").add(args.copy(2));
    for (int at = 3; at < args.count(); at++) {
      if (args.is(at, "FROMMEMBER")) {
        read.add(args.copy(at++)).add(args.copy(at));
      } else if (!args.is(at, "STOREDIST")) {
        read.add(args.copy(at));
      }
    }
    return read;
  }

  private static CompletableFuture<?> select(Operands operands, RequestBuilder read) {
    return operands
        .askShard(operands.sources().getFirst(), read)
        .thenCompose(
            reply ->
                fetchMembers(
                    operands, operands.refuses(reply) ? List.of() : RequestBuilder.ofReply(reply)));
  }

  private static CompletableFuture<?> fetchMembers(Operands operands, List<byte[]> names) {
    DatabaseKey source = operands.sources().getFirst();
    return MemberScores.lookUp(operands, source, names)
        .thenAccept(members -> members.addTo(operands, source, _ -> true));
  }
}
