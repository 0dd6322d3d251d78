package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The flags of a client's current request. They last while the request waits or is submitted again.
 * A connection reuses one instance. Shard thread only.
 */
@NullMarked
public final class RequestState {
  /** The request is a linearizable read, which a replica serves without READONLY. */
  public boolean inLinearizableRead;

  /** The request runs as a transaction across shards. */
  public boolean spansShards;

  /** The request runs a script in place, and starts again across shards if that needs to. */
  public boolean scriptMayLeave;

  /** Set while the current request has been undone, and is to be submitted again. */
  public @Nullable LockedCall lockedCall;

  /** The request has waited too long for a locked key, and is refused. */
  public boolean lockedOut;

  /** When the current request began to wait for a locked key; 0 if it has not. */
  public long lockWaitStartNanos;

  /** The running command may be submitted again if it does not fit into memory now. */
  public boolean mayWaitForMemory;

  /** The running command has waited for memory before. */
  public boolean hasWaitedForMemory;

  /** The command that runs has written a push, which CLIENT REPLY does not silence. */
  public boolean pushed;

  private long number;

  /**
   * Resets all flags, unless the same request is submitted again.
   *
   * @param requestNumber the client's {@link ClientState#commandCount} before the request
   */
  public void begin(long requestNumber) {
    if (requestNumber == number) {
      return;
    }
    number = requestNumber;
    inLinearizableRead = false;
    spansShards = false;
    scriptMayLeave = false;
    lockedOut = false;
    lockWaitStartNanos = 0;
    mayWaitForMemory = false;
    hasWaitedForMemory = false;
    pushed = false;
    releaseLockedCall();
  }

  /** Frees the call's arguments, which an idle client would otherwise keep. */
  public void releaseLockedCall() {
    if (lockedCall != null) {
      lockedCall = null;
    }
  }
}
