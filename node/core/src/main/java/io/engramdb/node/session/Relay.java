package io.engramdb.node.session;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeyWait;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Adapts a {@link Session} whose client is connected through an endpoint. Shard thread only. */
@NullMarked
public interface Relay {
  /** Recognizes the first request of a connection from an endpoint. */
  @FunctionalInterface
  interface Handshake {
    /** Returns true if the request was a handshake and has been answered. */
    boolean accepts(Connection connection, ClientState peer, Args request);
  }

  /** Returns true if the relay has consumed the request, so that it must not run. */
  boolean intercepts(@Nullable CommandSpec spec, Args args);

  /**
   * Returns the bytes that precede a reply; valid until the next call.
   *
   * @param rejection the error, if admission refused the command
   */
  byte[] replyHeader(int replyBytes, @Nullable CommandError rejection);

  /**
   * Tells the endpoint, with the next {@link #replyHeader}, that replies may precede their commit.
   * Returns false if they must not.
   */
  boolean announceEarlyReply();

  /** Returns the bytes that precede a push; valid until the next call. */
  byte[] pushHeader(int pushBytes);

  /** Reports a command that is about to block, and returns the wait to use. */
  KeyWait blocking(KeyWait wait);

  /** Whether the endpoint will repeat the waiting command, so that it must get no error. */
  boolean repeatsWait();

  /** The connection has discarded a request for lack of memory. */
  void skipped();

  void leadershipLost();

  /** The node stops. Called before a blocked command is cancelled. */
  void draining();

  /** All replies have left. Returns true if the relay has added a frame before the close. */
  boolean addsLastFrame();

  /**
   * The session has ended.
   *
   * @param byServer whether the server ended it
   */
  void closed(boolean byServer);
}
