package io.engramdb.node.search.live;

import io.engramdb.node.base.SlotSet;

/**
 * One shard's result, which may leave the node.
 *
 * @param slots the slots that it covers
 * @param asPrimary whether all that it shows has committed, and the lease held after it was read
 * @param hidExpired whether it omits a key or field that has expired but is not deleted yet
 */
public record Answer<P>(P part, SlotSet slots, boolean asPrimary, boolean hidExpired) {}
