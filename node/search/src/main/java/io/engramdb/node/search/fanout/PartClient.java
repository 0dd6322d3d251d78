package io.engramdb.node.search.fanout;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.peer.Peer;
import io.engramdb.node.search.fanout.v1.PartRequest;
import io.engramdb.node.search.model.QueryBudget;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;

/** What the calls of one node share. */
public final class PartClient {
  private static final int MAX_CACHED_SLOT_SETS = 1024;
  private static final long SEND_TIMEOUT_MS = 5000;

  private final Ticker ticker;

  /** Parsing is slow for scattered slots, and shards name the same ones in every reply. */
  private final Map<String, SlotSet> parsedSlots = new HashMap<>();

  /** Starts at random, so that no peer takes a request for one of an earlier process. */
  private long lastId = new SecureRandom().nextLong();

  private long retries;

  public PartClient(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Starts a call. Its owner passes it the ticks, and cancels it if it loses interest. */
  public PartCall call(Peer peer, PartRequest request, QueryBudget budget) {
    PartCall call = new PartCall(this, peer, request.toBuilder().setId(++lastId), budget);
    call.send();
    return call;
  }

  /** Sends a request once, and ignores the reply. */
  public void send(Peer peer, PartRequest request) {
    PartRequest once = request.toBuilder().setId(++lastId).setTimeoutMs(SEND_TIMEOUT_MS).build();
    var _ = peer.router().call(peer.address(), PartMessages.RUN, once, SEND_TIMEOUT_MS);
  }

  /** How often a shard was asked again after a failure, a failover or a slot move. */
  public long retries() {
    return retries;
  }

  public void resetRetries() {
    retries = 0;
  }

  void countRetry() {
    retries++;
  }

  public Ticker ticker() {
    return ticker;
  }

  SlotSet slots(String text) {
    if (parsedSlots.size() >= MAX_CACHED_SLOT_SETS) {
      parsedSlots.clear();
    }
    return parsedSlots.computeIfAbsent(text, SlotSet::parseOrNone);
  }
}
