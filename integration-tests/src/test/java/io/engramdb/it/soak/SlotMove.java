package io.engramdb.it.soak;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Reply;
import java.io.IOException;

/** A move of one slot between the primaries of the two shards. */
record SlotMove(Host source, Host target, String slot, String id) {
  enum Phase {
    COPYING,
    RELEASED,
    TAKEN
  }

  static SlotMove begin(Testbed testbed, Host source) throws IOException {
    return begin(testbed, source, Load.TAG);
  }

  static SlotMove begin(Testbed testbed, Host source, String tag) throws IOException {
    String slot = Long.toString(source.call("CLUSTER", "KEYSLOT", tag).number());
    int shard = 1 - source.shard();
    Reply id =
        testbed.onAny(testbed.membersOf(shard), "CLUSTER", "MIGRATION", "IMPORT", slot, slot);
    return new SlotMove(source, testbed.primaryOf(shard), slot, id.text());
  }

  /** Waits until the move is in a phase, or has ended. */
  void await(Phase phase) throws IOException {
    String ownedBefore = target.raftField("raft_slots");
    Await.until(
        "the move is " + phase,
        Testbed.RECOVERY_LIMIT,
        () ->
            target.raftField("raft_slots_arriving").isEmpty()
                || switch (phase) {
                  case COPYING -> source.call("CLIENT", "LIST").text().contains("flags=S");
                  case RELEASED -> source.raftField("raft_slots_leaving").equals(slot);
                  case TAKEN -> !target.raftField("raft_slots").equals(ownedBefore);
                });
  }

  /** Only an election may fail a move without faults. */
  void requireSuccess() throws IOException {
    String status = target.call("CLUSTER", "MIGRATION", "STATUS", "ID", id).toString();
    if (status.contains("failed") && !status.contains("primary")) {
      throw new AssertionError("the move failed: " + status);
    }
  }
}
