package io.engramdb.node.session;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.ReplyPages;
import io.engramdb.node.shard.Outcome;
import org.jspecify.annotations.Nullable;

/** The part of a session that others read: CLIENT LIST and the memory limits. Shard thread only. */
abstract class ObservedSession implements ConnectedClient {

  final Connection connection;
  final ClientState client;
  final ReplyQueue replies;

  /** Null unless the client is connected through an endpoint. */
  @Nullable Relay relay;

  /** Replies were thrown away: nothing of this connection may run or leave any more. */
  boolean doomed;

  /** The connection is gone. */
  boolean closed;

  /** Memory of this session that is included in the sum of {@link ClientMemory}. */
  long countedMemoryBytes;

  long countedStateBytes;
  long countedSocketBytes;

  /** Shard time at which its output exceeded the soft limit; 0 if it is below. */
  long overSoftLimitSinceMs;

  ObservedSession(Connection connection, ClientState client, ReplyPages pages) {
    replies = new ReplyQueue(pages);
    this.connection = connection;
    this.client = client;
  }

  @Override
  public final ClientState state() {
    return client;
  }

  @Override
  public final int socketDescriptor() {
    return connection.socketDescriptor();
  }

  @Override
  public final long inputBytes() {
    return connection.inputBytes();
  }

  @Override
  public final long inputFreeBytes() {
    return connection.inputFreeBytes();
  }

  @Override
  public final long outputBytes() {
    return replies.sizeBytes() + connection.unsentBytes();
  }

  /** Answers with an error that needs no record. */
  final void answer(CommandError error, ReplyWriters writers) {
    long start = replies.endPosition();
    writers.writer(client.protocol, replies.buffer()).error(error);
    frameReply(start, replies.endPosition() - start, null);
    replies.close(start, 0, 0);
  }

  /** Frames the reply that an executor has just written, if the session is relayed. */
  final void frameReply(long start, Outcome outcome) {
    if (relay != null) {
      frameReply(start, replies.endPosition() - start, outcome.rejected ? outcome.error : null);
    }
  }

  final void frameReply(long start, long bytes, @Nullable CommandError rejection) {
    if (relay != null) {
      replies.insert(start, relay.replyHeader((int) bytes, rejection));
    }
  }

  final boolean isDoomed() {
    return doomed;
  }

  /** Whether a reply waits for the log. */
  final boolean isParked() {
    return replies.isWaiting();
  }
}
