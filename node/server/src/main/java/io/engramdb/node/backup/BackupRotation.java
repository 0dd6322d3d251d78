package io.engramdb.node.backup;

import java.util.List;

/**
 * The members of a shard that take turns at writing to the snapshot store.
 *
 * @param self the name of this member
 * @param members their names, in the order of their turns
 * @param othersHoldData whether the shard has another data node
 */
public record BackupRotation(String self, List<String> members, boolean othersHoldData) {
  int rank() {
    return Math.max(0, members.indexOf(self));
  }
}
