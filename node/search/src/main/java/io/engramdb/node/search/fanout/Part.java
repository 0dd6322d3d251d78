package io.engramdb.node.search.fanout;

import io.engramdb.node.base.SlotSet;

/**
 * One shard's answer.
 *
 * @param <P> what this node computes
 */
public sealed interface Part<P> {

  /** The slots that it covers. */
  SlotSet slots();

  /** Was computed on this node. */
  record Local<P>(SlotSet slots, P value) implements Part<P> {}

  /** Came from another node. */
  record Remote<P>(EncodedPart encoded) implements Part<P> {
    @Override
    public SlotSet slots() {
      return encoded.slots();
    }
  }
}
