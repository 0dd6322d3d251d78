package io.engramdb.node.region.link;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import java.util.List;

/**
 * Operations from one shard's log, in whole transactions. Those of one slot and origin are in the
 * order of their stamps.
 *
 * @param mark all of its region's operations on the slots up to this stamp are in this segment or
 *     an earlier one. {@link Stamp#ZERO} for a reader of all origins
 */
public record Segment(SlotSet slots, List<Operation> operations, Stamp mark) {}
