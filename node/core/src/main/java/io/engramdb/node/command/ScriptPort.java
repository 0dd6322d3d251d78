package io.engramdb.node.command;

import org.jspecify.annotations.Nullable;

/**
 * Port: what a running script asks of the shard. A script is one command to the shard; what it
 * calls adds to the effects of that command. Shard thread only.
 */
public interface ScriptPort {

  /** What keeps a script from writing, or from growing the data. */
  enum Obstacle {
    NONE,
    /** Another node is the primary. */
    NOT_PRIMARY,
    /** Memory is full: only what frees or reads may run. */
    MEMORY_FULL,
    /** The log's disk is nearly full, with the same consequence. */
    LOG_DISK_LOW
  }

  /** The command of a request; null if there is none, a container if the subcommand is unknown. */
  @Nullable CommandSpec resolve(Args args);

  /** What login, rights and slots say against a command of the running client; null for nothing. */
  @Nullable CommandError refuseByChecks(CommandSpec spec, Args args);

  /** Whether the running client's user may run a command. */
  boolean permits(CommandSpec spec, Args args);

  /** Whether scripts may call what scripts must not call; only a test switches that on. */
  default boolean allowsAll() {
    return false;
  }

  /** Null unless the running client is connected through an endpoint. */
  @Nullable EndpointScope endpointScope();

  /** What keeps writes back, the most important first. */
  Obstacle obstacle();

  /** Whether the data are another server's that can't be reached, and must not be read then. */
  boolean isStale();

  /** Whether too few replicas answer for a script to begin to write. */
  boolean lacksReplicas();

  /** Runs a command and writes its reply, errors too. */
  void call(CommandSpec spec, Args args, ReplyWriter reply);

  /**
   * Why the last {@link #call} wrote no reply, or null. A port on another thread checks and runs a
   * command in one visit to the shard.
   */
  default @Nullable CommandError lateRefusal() {
    return null;
  }

  /** Aborts the script so that its request starts again across shards, or returns false. */
  default boolean leaveShard() {
    return false;
  }

  /** A command that the script called was refused. */
  void rejected(@Nullable CommandSpec spec, CommandError error);

  /** The script's own reply is this error. */
  void failed(CommandError error);

  /** Discards the writes of the script and of its transaction; the client receives this error. */
  void abort(CommandError reason);

  /** Whether the script's batch was aborted, so that it must call no further command. */
  boolean isAborted();

  /** Effects recorded so far by what runs; grows when something is changed. */
  long effectCount();

  /** What the effects of what runs take so far, bytes. */
  long effectBytes();
}
