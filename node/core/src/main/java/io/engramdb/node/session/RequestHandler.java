package io.engramdb.node.session;

import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Takes the requests and events of one {@link Connection}. Shard thread only. */
@NullMarked
public interface RequestHandler {
  ClientState state();

  /** A certificate has changed the user in {@link #state}, before the first request. */
  default void loggedIn() {}

  /**
   * Where to take chunks for the next word of an incomplete request, or null if that word is none
   * of its command's {@link io.engramdb.node.command.StringValues}.
   */
  @Nullable ChunkPool chunksForNextWord(Args incomplete);

  /** Announces requests that will be submitted next. */
  void preview(Args[] batch, int count);

  /** Returns false if the request must be submitted again after {@link Connection#resume}. */
  boolean submit(Args args);

  /** No further request can be submitted for now. */
  default void batchEnded() {}

  /** Whether an error may replace the next request. If not, {@link Connection#resume} follows. */
  boolean readyForError();

  /** Answers a request that the connection has discarded. {@code name} has its first word. */
  void skipped(Args name, CommandError error);

  /** Answers with the error and closes. */
  void refused(CommandError error);

  /** Bytes of an incomplete request have arrived. */
  void inputGrew();

  /** The client has closed its side; requests may still follow. */
  void peerClosed();

  /** The client has closed its side, and its last request is submitted. */
  void inputClosed();

  /** Whether the client is between MULTI and EXEC, and cannot continue on another connection. */
  boolean inTransaction();

  /**
   * The node stops, and submits no further request, including one that waits. Cancels a blocked
   * command, answers all that has run, and then calls {@link Connection#closeAfterFlush}.
   */
  void drain();

  /** The socket has taken output. */
  void writable();

  void closed();

  long outputBytes();

  boolean exemptFromTimeout();

  /** Whether a command waits for an event. */
  boolean blocked();

  boolean blockedOnKeys();

  /** Whether the next command waits for the end of a pause. */
  boolean paused();
}
