package io.engramdb.node.orchestration;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.v1.FlashStatus;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.base.DataCapacity;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class DataVolumeTest {
  private static final MemberStatus TIERED =
      MemberStatus.newBuilder()
          .setUsedMemoryBytes(1000)
          .setFlash(FlashStatus.newBuilder().setColdMemoryBytes(4000).setMinimumMemoryBytes(300))
          .build();

  @Test
  void valuesOnFlashCount() {
    assertFalse(Preview.fits(TIERED, DataCapacity.ofMemory(5000)));
    assertTrue(Preview.fits(TIERED, DataCapacity.ofMemory(6000)));
    assertFalse(Preview.fits(TIERED, new DataCapacity(1000, 4000)));
    assertTrue(Preview.fits(TIERED, new DataCapacity(1000, 5000)));
  }

  @Test
  void keysNeedMemoryHoweverLargeTheTierIs() {
    assertTrue(Preview.fits(TIERED, new DataCapacity(400, 1 << 20)));
    assertFalse(Preview.fits(TIERED, new DataCapacity(300, 1 << 20)));
    assertTrue(DataVolume.of(TIERED).part(2500).fits(new DataCapacity(200, 1 << 20), 100));
  }
}
