package io.engramdb.node.transaction.commands;

import io.engramdb.node.cluster.RequestKeys.Use;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.v1.Result;
import io.engramdb.node.transaction.v1.Step;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Moves one element between two keys, so that only the element travels. */
final class ElementMoves {
  static final String NO_TYPE = "none";

  private ElementMoves() {}

  /** LMOVE and its relatives. {@code none} is the answer without a source. */
  static CompletableFuture<CommandResult> ofList(
      Attempt attempt, Invocation command, CommandResult none) {
    Args args = command.args();
    // RPOPLPUSH and BRPOPLPUSH name no sides.
    boolean fromHead = args.count() >= 5 && args.is(3, "LEFT");
    boolean toHead = args.count() < 5 || args.is(4, "LEFT");
    DatabaseKey source = command.keys().get(0).key();
    DatabaseKey target = command.keys().get(1).key();
    Step.Builder peek = command.step("lindex", source, Resp.ascii(fromHead ? "0" : "-1"));
    return checked(
        attempt,
        command,
        ValueType.LIST,
        peek,
        none,
        element ->
            both(
                attempt.require(source, command.step(fromHead ? "lpop" : "rpop", source)),
                attempt.require(
                    target, command.step(toHead ? "lpush" : "rpush", target, Resp.bulk(element))),
                element));
  }

  /** SMOVE. */
  static CompletableFuture<CommandResult> ofSet(Attempt attempt, Invocation command) {
    DatabaseKey source = command.keys().get(0).key();
    DatabaseKey target = command.keys().get(1).key();
    byte[] member = command.args().copy(3);
    CommandResult none = CommandResult.of(EncodedReply.header(':', 0));
    return checked(
        attempt,
        command,
        ValueType.SET,
        command.step("sismember", source, member),
        none,
        isMember ->
            Resp.number(isMember) == 0
                ? CompletableFuture.completedFuture(none)
                : both(
                    attempt.require(source, command.step("srem", source, member)),
                    attempt.require(target, command.step("sadd", target, member)),
                    isMember));
  }

  /** Checks the types of both keys in Redis' order, and then passes on the reply of the peek. */
  private static CompletableFuture<CommandResult> checked(
      Attempt attempt,
      Invocation command,
      ValueType type,
      Step.Builder peek,
      CommandResult none,
      Function<byte[], CompletableFuture<CommandResult>> move) {
    List<Use> keys = command.keys();
    var types = Attempt.all(keys.stream().map(use -> Pops.typeOf(attempt, command, use)).toList());
    // Only the removal counts as an access.
    peek.getCallerBuilder().setNoTouch(true);
    CompletableFuture<Result> peeked = attempt.run(keys.getFirst().key(), peek);
    return peeked
        .thenCombine(types, (_, found) -> found)
        .thenCompose(
            found -> {
              if (found.getFirst().equals(NO_TYPE)) {
                return CompletableFuture.completedFuture(none);
              }
              return found.stream().allMatch(List.of(NO_TYPE, type.wireName())::contains)
                  ? move.apply(peeked.join().getReply().toByteArray())
                  : CompletableFuture.completedFuture(
                      CommandResult.of(EncodedReply.error(CommandError.WRONG_TYPE)));
            });
  }

  private static CompletableFuture<CommandResult> both(
      CompletableFuture<Result> removal, CompletableFuture<Result> addition, byte[] reply) {
    return removal.thenCombine(addition, (_, _) -> CommandResult.of(reply));
  }
}
