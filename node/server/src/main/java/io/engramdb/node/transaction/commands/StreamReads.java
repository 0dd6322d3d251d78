package io.engramdb.node.transaction.commands;

import com.google.protobuf.ByteString;
import io.engramdb.node.cluster.RequestKeys.Use;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.v1.Command;
import io.engramdb.node.transaction.v1.Result;
import io.engramdb.node.transaction.v1.Wait;
import io.engramdb.node.transaction.v1.Wakeup;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs XREAD and XREADGROUP as one part for each stream. */
final class StreamReads {
  private final Attempt attempt;
  private final Invocation command;
  private final List<Use> keys;
  private final List<ByteString> words;

  private StreamReads(Attempt attempt, Invocation command) {
    this.attempt = attempt;
    this.command = command;
    keys = command.keys();
    words = Protos.wordsOf(command.args());
  }

  /** Whether each key has an id. The parts find all other errors, in the order of one server. */
  static boolean isBalanced(Invocation command) {
    List<Use> keys = command.keys();
    return keys.getLast().word() + keys.size() == command.args().count() - 1;
  }

  static CompletableFuture<CommandResult> run(Attempt attempt, Invocation command) {
    StreamReads reads = new StreamReads(attempt, command);
    if (command.spec().onlyReads()) {
      return reads.send(false).thenApply(reads::merge);
    }
    // A missing group fails the command before any stream has delivered.
    return reads
        .send(true)
        .thenCompose(
            trials ->
                Splitting.unlessFailed(trials, () -> reads.send(false).thenApply(reads::merge)));
  }

  private CompletableFuture<List<Result>> send(boolean trial) {
    List<CompletableFuture<Result>> results = new ArrayList<>();
    for (Use use : keys) {
      List<ByteString> part = new ArrayList<>(words.subList(0, keys.getFirst().word()));
      part.add(words.get(use.word()));
      part.add(words.get(use.word() + keys.size()));
      results.add(attempt.run(attempt.ownerOf(use.slot()), command.step(part), trial));
    }
    return Attempt.all(results);
  }

  private CommandResult merge(List<Result> results) {
    CommandResult error = Splitting.firstError(results);
    if (error != null) {
      return error;
    }
    if (results.stream().allMatch(Result::hasWait)) {
      return blocked(results.stream().map(Result::getWait).toList());
    }
    List<byte[]> streams =
        results.stream()
            .filter(result -> !result.hasWait())
            .map(result -> result.getReply().toByteArray())
            .filter(reply -> !Resp.isNil(reply))
            .map(Resp::content)
            .toList();
    int protocol = command.caller().getProtocol();
    return CommandResult.of(
        streams.isEmpty()
            ? Resp.nilArray(protocol)
            : Resp.container(protocol == 3 ? '%' : '*', streams));
  }

  private CommandResult blocked(List<Wait> waits) {
    List<ByteString> again = new ArrayList<>(words);
    List<Wakeup.Condition> conditions = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      Wait wait = waits.get(i);
      again.set(keys.get(i).word() + keys.size(), wait.getWordsList().getLast());
      conditions.add(
          Wakeup.Condition.newBuilder()
              .setKey(Protos.of(keys.get(i).key()))
              .setType(ValueType.STREAM.name())
              .setAlsoWhenGone(wait.getAlsoWhenGone())
              .setProbe(command.step(wait.getWordsList()).setInternal(true))
              .setSignature(signatureOf(wait.getWordsList()))
              .build());
    }
    long againInMs =
        waits.stream().mapToLong(Wait::getAgainInMs).filter(ms -> ms >= 0).min().orElse(-1);
    long timeoutMs = waits.getFirst().getTimeoutMs();
    return CommandResult.of(
        new CommandResult.Blocked(Protos.argsOf(again), timeoutMs, againInMs, conditions));
  }

  /** All words but the consumer's name, because the consumers of a group wait for the same. */
  private static ByteString signatureOf(List<ByteString> part) {
    boolean hasGroup = part.get(1).toStringUtf8().equalsIgnoreCase("GROUP");
    Command.Builder signature = Command.newBuilder().addAllWords(part);
    return (hasGroup ? signature.setWords(3, ByteString.EMPTY) : signature).build().toByteString();
  }
}
