package io.engramdb.node.region.link;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.SlotCodec;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.link.v1.Hello;
import java.util.Map;

/**
 * What a link is for. When any of it changes, a new link starts from the shard's marks.
 *
 * @param origin the region whose operations it pulls: the peer, or another one for a relay
 * @param epoch the primary's
 */
record LinkPlan(
    String group,
    Region own,
    Region peer,
    int origin,
    SlotSet slots,
    Map<String, String> terms,
    long epoch) {

  boolean isRelay() {
    return origin != peer.id();
  }

  Hello hello(long fromMs, String cursor) {
    return Hello.newBuilder()
        .setGroup(group)
        .setReader(own.id())
        .setSource(peer.id())
        .putAllTerms(terms)
        .setOrigin(origin)
        .addAllSlots(SlotCodec.bounds(slots))
        .setFromMs(fromMs)
        .setCursor(cursor)
        .build();
  }
}
