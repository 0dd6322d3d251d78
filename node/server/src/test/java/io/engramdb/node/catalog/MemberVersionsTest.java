package io.engramdb.node.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.catalog.CatalogMessage.MemberStatus;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class MemberVersionsTest {
  private static final long SECOND_NS = 1_000_000_000;

  private final MemberVersions members = new MemberVersions(() -> List.of("b", "c"));

  @Test
  void aMemberThatNeverReportedHoldsTheFeatureVersionBack() {
    members.received("b", new MemberStatus(2, 0), 0);
    assertEquals(0, members.featureVersion());
    members.received("c", new MemberStatus(1, 0), 0);
    assertEquals(1, members.featureVersion());
  }

  @Test
  void aLaggingReplicaDelaysTheConfirmationForALimitedTime() {
    members.received("b", new MemberStatus(1, 4), 0);
    assertEquals(4, members.confirm(5, 0));
    assertEquals(4, members.confirm(6, SECOND_NS));
    assertEquals(5, members.confirm(6, 2 * SECOND_NS));
    members.received("b", new MemberStatus(1, 6), 2 * SECOND_NS);
    assertEquals(6, members.confirm(6, 2 * SECOND_NS));
  }
}
