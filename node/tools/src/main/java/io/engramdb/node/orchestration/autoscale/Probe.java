package io.engramdb.node.orchestration.autoscale;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.ObservedMember;

/** Measures a data node. Failures are {@link io.engramdb.node.admin.AdminException}s. */
interface Probe {

  /** Cheap enough for every sample. */
  NodeReading read(ObservedMember node);

  /** Makes the node scan all its keys. */
  SlotSizes sizes(ObservedMember node);

  /** Makes the node meter its commands for some seconds. */
  SlotShares traffic(ObservedMember node, SlotSet slots);
}
