package io.engramdb.node.search.fanout;

import io.engramdb.node.base.SlotSet;

/** A part as it travels between nodes, and the slots that it covers. */
@SuppressWarnings("ArrayRecordComponent") // Parts are never compared.
public record EncodedPart(SlotSet slots, byte[] bytes) {}
