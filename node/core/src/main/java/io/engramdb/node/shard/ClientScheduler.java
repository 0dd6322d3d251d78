package io.engramdb.node.shard;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks which clients of a shard have run or are waiting, and notifies them. Shard thread only.
 */
public final class ClientScheduler {
  private final Set<ShardClient> all = new LinkedHashSet<>();

  /** Clients whose next command was not admitted, in order of arrival. */
  private final LinkedHashSet<ShardClient> stalled = new LinkedHashSet<>();

  private final Set<ShardClient> awaitingLease = new LinkedHashSet<>();

  /** Clients that ran a command in this turn. */
  private List<ShardClient> active = new ArrayList<>();

  /** Swapped with {@link #active}, because a notified client may start the next turn. */
  private List<ShardClient> ending = new ArrayList<>();

  private long parkedBytes;

  void add(ShardClient client) {
    all.add(client);
  }

  void remove(ShardClient client) {
    all.remove(client);
    stalled.remove(client);
    awaitingLease.remove(client);
  }

  /** The client ran a command in this turn. */
  public void activate(ShardClient client) {
    active.add(client);
  }

  void endTurn(boolean leaseValid) {
    List<ShardClient> finished = active;
    active = ending;
    ending = finished;
    for (int i = 0; i < finished.size(); i++) {
      finished.get(i).endTurn(leaseValid);
    }
    finished.clear();
  }

  /** Sends the replies that other clients got in this turn without waiting for its end. */
  void releaseRepliesExcept(ShardClient running, boolean leaseValid) {
    for (int i = 0; i < active.size(); i++) {
      ShardClient client = active.get(i);
      if (client.equals(running)) {
        continue;
      }
      if (leaseValid) {
        client.leaseRegained();
      } else {
        client.recordCommitted();
      }
    }
  }

  /** The client tries again when budget is freed or the state changes. */
  public void stall(ShardClient client) {
    stalled.add(client);
  }

  int stalledCount() {
    return stalled.size();
  }

  /** Gives each stalled client one attempt; it may stall again. */
  void resumeStalled() {
    for (int left = stalled.size(); left > 0 && !stalled.isEmpty(); left--) {
      stalled.removeFirst().resume();
    }
  }

  /** Replies of the client wait for a record only because there was no lease. */
  public void awaitLease(ShardClient client) {
    awaitingLease.add(client);
  }

  boolean anyAwaitsLease() {
    return !awaitingLease.isEmpty();
  }

  void leaseRegained() {
    List<ShardClient> waiting = List.copyOf(awaitingLease);
    awaitingLease.clear();
    waiting.forEach(ShardClient::leaseRegained);
  }

  void leadershipLost() {
    awaitingLease.clear();
    active.clear();
    List.copyOf(all).forEach(ShardClient::leadershipLost);
  }

  public void addParkedBytes(long change) {
    parkedBytes += change;
  }

  /** Bytes of replies that wait for records. */
  public long parkedBytes() {
    return parkedBytes;
  }
}
