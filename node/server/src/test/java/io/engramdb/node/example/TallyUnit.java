package io.engramdb.node.example;

import io.engramdb.node.engine.LoggedState;
import java.util.List;

/** The replicated state: the name of the unit that a shard's tallies count. */
final class TallyUnit implements LoggedState {
  private byte[] unit = {};

  byte[] get() {
    return unit;
  }

  @Override
  public String name() {
    return "tally-unit";
  }

  @Override
  public void apply(byte[] change) {
    unit = change;
  }

  @Override
  public long growthBytes(byte[] change) {
    return (long) change.length - unit.length;
  }

  @Override
  public List<byte[]> saveRows() {
    return unit.length == 0 ? List.of() : List.of(unit);
  }

  @Override
  public void loadRows(List<byte[]> rows) {
    unit = rows.isEmpty() ? new byte[0] : rows.getFirst();
  }

  @Override
  public long heapBytes() {
    return unit.length;
  }

  @Override
  public boolean survivesRestore() {
    return true;
  }
}
