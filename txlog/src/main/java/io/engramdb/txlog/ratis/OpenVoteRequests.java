package io.engramdb.txlog.ratis;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * The vote requests whose answers Ratis awaits. Ratis votes for another candidate only when its own
 * election has ended, which takes a whole timeout if a member is silent. Thread-safe.
 */
@NullMarked
final class OpenVoteRequests {
  private final Set<CompletableFuture<byte[]>> answers = ConcurrentHashMap.newKeySet();

  /** The caller must complete or cancel the answer. */
  CompletableFuture<byte[]> track(CompletableFuture<byte[]> answer) {
    answers.add(answer);
    var _ = answer.whenComplete((_, _) -> answers.remove(answer));
    return answer;
  }

  /** Another member stands in a later term, so this member's election is lost. */
  void abandon() {
    answers.forEach(
        answer -> answer.completeExceptionally(new IOException("a later election has begun")));
  }
}
