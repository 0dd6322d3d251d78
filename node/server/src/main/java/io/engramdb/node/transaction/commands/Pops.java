package io.engramdb.node.transaction.commands;

import com.google.protobuf.ByteString;
import io.engramdb.node.cluster.RequestKeys.Use;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.coordinator.Attempt;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Runs a command such as LMPOP or BLPOP on the first of its keys that exists. */
final class Pops {
  private Pops() {}

  /** {@code none} is the answer if no key exists. */
  static CompletableFuture<CommandResult> run(
      Attempt attempt, Invocation command, CommandResult none) {
    return firstFound(attempt, command)
        .thenCompose(
            found ->
                found
                    .map(key -> popFrom(attempt, command, key))
                    .orElse(CompletableFuture.completedFuture(none)));
  }

  static CompletableFuture<Optional<Use>> firstFound(Attempt attempt, Invocation command) {
    List<Use> keys = command.keys();
    return Attempt.all(keys.stream().map(use -> typeOf(attempt, command, use)).toList())
        .thenApply(
            types ->
                IntStream.range(0, keys.size())
                    .filter(i -> !types.get(i).equals(ElementMoves.NO_TYPE))
                    .mapToObj(keys::get)
                    .findFirst());
  }

  static CompletableFuture<String> typeOf(Attempt attempt, Invocation command, Use use) {
    return attempt
        .require(use.key(), command.step("type", use.key()))
        .thenApply(result -> Resp.line(result.getReply().toByteArray()));
  }

  /** Runs the command with only that key, and without blocking. */
  static CompletableFuture<CommandResult> popFrom(Attempt attempt, Invocation command, Use key) {
    List<Use> keys = command.keys();
    List<ByteString> all = Protos.wordsOf(command.args());
    List<ByteString> words = new ArrayList<>(all.subList(0, keys.getFirst().word()));
    if (command.spec().keys().getFirst().keyCountPlace() >= 0) {
      words.set(words.size() - 1, ByteString.copyFromUtf8("1"));
    }
    words.add(all.get(key.word()));
    words.addAll(all.subList(keys.getLast().word() + 1, all.size()));
    return attempt
        .run(key.key(), command.step(words).setMayBlock(false))
        .thenApply(CommandResult::of);
  }
}
