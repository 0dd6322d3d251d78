package io.engramdb.node.command;

import io.engramdb.node.base.SlotSet;
import org.jspecify.annotations.Nullable;

/** What a client that is, or is about to be, a replica of another make has said of itself. */
public final class ReplicaState {

  /** Port on which it says that it serves; 0 if it has not. */
  public int listeningPort;

  /** Host from REPLCONF IP-ADDRESS; empty if it sent none. */
  public String announcedHost = "";

  /** It takes a snapshot whose length is not known before. */
  public boolean takesEndMark;

  /** It wants to know which position of the log it has. */
  public boolean takesLogIndex;

  /** It wants to know which slots the shard has. */
  public boolean takesSlots;

  /** The version in force on an importing shard; 0 if its build does not state one. */
  public int featureVersion;

  /** The slots that it imports; null if it wants all keys. */
  public @Nullable SlotSet slotFilter;

  /** It wants the function libraries alone. */
  public boolean functionsOnly;

  /** SYNC or PSYNC was sent: from here on it is told every change. */
  public boolean attached;

  /** By PSYNC. */
  public boolean partial;

  /** Bytes that it says to have, as it counts them. */
  public long acknowledgedOffset;

  /** Shard time at which it said so, milliseconds. */
  public long acknowledgedMs;

  /** Newest log index of which it was sent everything; 0 while it gets a snapshot. Any thread. */
  public volatile long sentIndex;
}
