package io.engramdb.node.proxy;

import java.util.ArrayList;
import java.util.List;

/**
 * Runs a command that changes the connection on one primary. For a client that listens on all
 * shards, the reply then waits until the others have the change too.
 */
final class ConnectionPlan implements Plan {
  private final ClientMirror mirror;
  private final int target;
  private final boolean startsListening;

  ConnectionPlan(ClientMirror mirror, int target, boolean startsListening) {
    this.mirror = mirror;
    this.target = target;
    this.startsListening = startsListening;
  }

  @Override
  public List<Request> split(Operation operation, Routes routes) {
    return operation.parts.isEmpty() ? List.of(new Request(operation, target)) : operation.parts;
  }

  @Override
  public List<Request> followUp(Operation operation, Routes routes) {
    if (operation.parts.size() > 1 || operation.parts.getFirst().failed) {
      return new ArrayList<>();
    }
    mirror.listens |= startsListening;
    mirror.succeeded(operation);
    // The confirmations are no part of a transaction that has just run.
    operation.transaction = null;
    operation.caching = false;
    List<Request> confirmations = new ArrayList<>();
    if (mirror.listens && !routes.unsharded) {
      for (Route route : routes.serving) {
        Request part = Request.toShard(operation, route, false);
        part.rewritten = Control.SYNC.with();
        part.optional = true;
        confirmations.add(part);
      }
    }
    return confirmations;
  }

  @Override
  public List<byte[]> merge(List<Request> parts) {
    return Replies.of(parts.subList(0, 1));
  }
}
