package io.engramdb.node.transaction.commands;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.OnceMarker;
import io.engramdb.node.command.OnceRequest;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.Resp;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.v1.Result;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and writes the marker of a transaction with ONCE, as steps of its attempt.
 *
 * @param command the ONCE
 */
record OnceSteps(TransactionHost host, OnceRequest request, Invocation command) {
  /** The marker shares its shard's size limit with the other changes, and travels twice. */
  private static final int LIMIT_DIVISOR = 4;

  /**
   * The reply of EXEC for a key that exists.
   *
   * @param isDuplicate whether the key holds the marker of the same commands
   */
  record Found(CommandResult reply, boolean isDuplicate) {}

  private DatabaseKey key() {
    return command.keys().getFirst().key();
  }

  /** Locks the key, and returns nothing if it is absent. */
  CompletableFuture<Optional<Found>> lookUp(Attempt attempt) {
    return attempt
        .run(key(), command.step("GET", key()))
        .thenApply(result -> result.getReply().toByteArray())
        .thenApply(value -> Resp.isNil(value) ? Optional.empty() : Optional.of(found(value)));
  }

  /** An error is an answer, because a failure would end the other transactions of a group. */
  private Found found(byte[] value) {
    if (EncodedReply.isError(value)) {
      return refused(OnceRequest.NO_MARKER);
    }
    try {
      byte[] reply = host.encode(protocol(), writer -> request.answer(Resp.bulk(value), writer));
      return new Found(CommandResult.of(reply), true);
    } catch (CommandError refusal) {
      return refused(refusal);
    }
  }

  private static Found refused(CommandError refusal) {
    return new Found(CommandResult.of(EncodedReply.error(refusal.asExecAbort())), false);
  }

  private int protocol() {
    return command.caller().getProtocol();
  }

  /** Sets the marker, or fails the attempt. */
  CompletableFuture<Result> store(Attempt attempt, List<byte[]> reply) {
    ByteArrayOutputStream kept = new ByteArrayOutputStream();
    long limitBytes = Math.min(OnceMarker.MAX_REPLY_BYTES, host.limitBytes() / LIMIT_DIVISOR);
    if (reply.stream().mapToLong(piece -> piece.length).sum() <= limitBytes) {
      reply.forEach(kept::writeBytes);
    }
    return attempt.require(
        key(), command.step(Protos.wordsOf(request.markerCommand(protocol(), kept.toByteArray()))));
  }
}
