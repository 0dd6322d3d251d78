package io.engramdb.node.extension;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.peer.Peer;
import org.jspecify.annotations.Nullable;

/**
 * One shard as this node knows it. That may be outdated, so only an answer proves ownership.
 *
 * @param own whether this node belongs to it
 * @param leadsHere whether this node is its primary
 * @param primary its primary, if that is another node and is known to be alive
 */
public record Route(
    String shard, SlotSet slots, boolean own, boolean leadsHere, @Nullable Peer primary) {}
