package io.engramdb.node.search.fanout;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.peer.Peer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whom this node asks for which slots. It may be outdated, so only the answers prove coverage. */
public interface Topology {

  /**
   * One shard.
   *
   * @param own whether this node belongs to it
   * @param leadsHere whether this node is its primary
   * @param primary its primary, if that is another node and is known to be alive
   */
  record Route(
      String shard, SlotSet slots, boolean own, boolean leadsHere, @Nullable Peer primary) {

    static Route removed(String shard) {
      return new Route(shard, SlotSet.NONE, false, false, null);
    }
  }

  List<Route> routes();
}
