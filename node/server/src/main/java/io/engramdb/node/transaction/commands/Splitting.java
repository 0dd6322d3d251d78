package io.engramdb.node.transaction.commands;

import com.google.protobuf.ByteString;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Crossing;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.KeyGroups;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.v1.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a command such as MSET or DEL as one part for each slot, or a read as one for each shard.
 */
final class Splitting {
  private record Part(String shard, List<ByteString> words, List<Integer> keys) {}

  private final Attempt attempt;
  private final Invocation command;
  private final KeyGroups groups;
  private final List<Part> parts = new ArrayList<>();

  Splitting(Attempt attempt, Invocation command) {
    this.attempt = attempt;
    this.command = command;
    groups = KeyGroups.of(command.spec(), command.args());
  }

  CompletableFuture<CommandResult> run() {
    split();
    if (command.spec().crossing().way() == Crossing.Way.SPLIT) {
      return runParts();
    }
    return send(true).thenCompose(trials -> unlessFailed(trials, this::runParts));
  }

  /** Answers with the first error of a trial, or else runs the command. */
  static CompletableFuture<CommandResult> unlessFailed(
      List<Result> trials, Supplier<CompletableFuture<CommandResult>> command) {
    CommandResult error = firstError(trials);
    return error == null ? command.get() : CompletableFuture.completedFuture(error);
  }

  static @Nullable CommandResult firstError(List<Result> results) {
    return results.stream()
        .map(CommandResult::of)
        .filter(answer -> EncodedReply.isError(answer.reply()))
        .findFirst()
        .orElse(null);
  }

  private void split() {
    List<ByteString> words = Protos.wordsOf(command.args());
    Map<Object, Part> byTarget = new HashMap<>();
    for (int key = 0; key < groups.count(); key++) {
      int first = groups.first() + key * groups.step();
      int slot = SlotHash.slotOf(command.database(), command.args(), first);
      String shard = attempt.ownerOf(slot);
      Part part =
          byTarget.computeIfAbsent(
              command.spec().onlyReads() ? shard : slot,
              _ -> {
                parts.add(
                    new Part(
                        shard,
                        new ArrayList<>(words.subList(0, groups.first())),
                        new ArrayList<>()));
                return parts.getLast();
              });
      part.words().addAll(words.subList(first, first + groups.step()));
      part.keys().add(key);
    }
    parts.forEach(part -> part.words().addAll(words.subList(groups.end(), words.size())));
  }

  private CompletableFuture<List<Result>> send(boolean trial) {
    return Attempt.all(
        parts.stream()
            .map(part -> attempt.run(part.shard(), command.step(part.words()), trial))
            .toList());
  }

  private CompletableFuture<CommandResult> runParts() {
    return send(false).thenApply(this::merge);
  }

  private CommandResult merge(List<Result> results) {
    if (!command.spec().onlyReads()) {
      results.forEach(Attempt::requireSuccess);
    }
    CommandResult error = firstError(results);
    if (error != null) {
      return error;
    }
    List<byte[]> replies = results.stream().map(each -> each.getReply().toByteArray()).toList();
    return CommandResult.of(
        switch (command.spec().routing().merge()) {
          case FIRST -> replies.getFirst();
          case SUM -> EncodedReply.header(':', replies.stream().mapToLong(Resp::number).sum());
          case KEY_ORDER -> inKeyOrder(replies);
          default -> throw new IllegalStateException("no merge for " + command.spec());
        });
  }

  private byte[] inKeyOrder(List<byte[]> replies) {
    byte[][] elements = new byte[groups.count()][];
    for (int i = 0; i < parts.size(); i++) {
      Iterator<byte[]> values = EncodedReply.elements(replies.get(i)).iterator();
      parts.get(i).keys().forEach(key -> elements[key] = values.next());
    }
    return Resp.container('*', List.of(elements));
  }
}
