package io.engramdb.node.region.membership;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.LoggedState;
import io.engramdb.node.engine.StateChange;
import io.engramdb.node.region.group.RegionGroup;
import java.util.List;

/**
 * The slots that a joining shard has copied completely, so that the next primary continues. Its
 * only row is {@code GROUP/REGION:SLOTS}, which also proves that the cluster was empty: all its
 * keys are copies, and may be deleted.
 */
final class CopyProgress implements LoggedState {
  private String row = "";

  private static String prefix(RegionGroup group) {
    return group.id() + "/" + group.ownId() + ":";
  }

  boolean hasBegun(RegionGroup group) {
    return row.startsWith(prefix(group));
  }

  SlotSet copied(RegionGroup group) {
    return hasBegun(group)
        ? SlotSet.parseOrNone(row.substring(prefix(group).length()))
        : SlotSet.NONE;
  }

  StateChange adding(RegionGroup group, SlotSet slots) {
    return StateChange.of(this, (prefix(group) + copied(group).plus(slots)).getBytes(US_ASCII));
  }

  @Override
  public String name() {
    return "region-copy";
  }

  @Override
  public void apply(byte[] change) {
    row = new String(change, US_ASCII);
  }

  @Override
  public long growthBytes(byte[] change) {
    return change.length - heapBytes();
  }

  @Override
  public List<byte[]> saveRows() {
    return row.isEmpty() ? List.of() : List.of(row.getBytes(US_ASCII));
  }

  @Override
  public void loadRows(List<byte[]> rows) {
    apply(rows.isEmpty() ? new byte[0] : rows.getLast());
  }

  @Override
  public long heapBytes() {
    return row.length();
  }

  @Override
  public boolean survivesRestore() {
    return false;
  }
}
