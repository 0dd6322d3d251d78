package io.engramdb.txlog.ratis;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * The vote requests whose answers Ratis awaits. Ratis votes for another candidate only when its own
 * election has ended, which takes a whole timeout if a member is silent. Thread-safe.
 */
@NullMarked
final class OpenVoteRequests {
  private final Map<Object, CompletableFuture<byte[]>> answers = new ConcurrentHashMap<>();

  /** The caller must complete or cancel the answer. */
  CompletableFuture<byte[]> track(CompletableFuture<byte[]> answer) {
    Object request = new Object();
    answers.put(request, answer);
    var _ = answer.whenComplete((_, _) -> answers.remove(request));
    return answer;
  }

  /** Another member stands in a later term, so this member's election is lost. */
  void abandon() {
    for (CompletableFuture<byte[]> answer : answers.values()) {
      answer.completeExceptionally(new IOException("a later election has begun"));
    }
  }
}
