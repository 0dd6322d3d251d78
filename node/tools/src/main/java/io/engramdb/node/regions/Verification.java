package io.engramdb.node.regions;

import java.util.List;

/**
 * The result of comparing regions. Slots are texts such as {@code 5 9-12}.
 *
 * @param differingSlots they differ although nothing has changed them and all writes have arrived
 * @param slotsInFlight they were never equal, but were changing or still waiting for writes
 */
public record Verification(
    List<String> regions, int equalSlots, String differingSlots, String slotsInFlight) {

  public boolean agrees() {
    return !differs() && slotsInFlight.isEmpty();
  }

  public boolean differs() {
    return !differingSlots.isEmpty();
  }
}
