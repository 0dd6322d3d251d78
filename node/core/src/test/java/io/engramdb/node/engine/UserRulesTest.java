package io.engramdb.node.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.junit.jupiter.api.Test;

class UserRulesTest {
  @Test
  void theNewestProposalStaysUntilAllHaveCommittedEvenIfItRepeatsAnEarlierOne() {
    UserRules users = new UserRules();
    List<String> changes = List.of("on", "off", "on");
    changes.forEach(rules -> users.propose("alice", rules));
    for (int i = 0; i < changes.size(); i++) {
      assertEquals("on", users.proposed("alice"));
      users.settled("alice");
    }
    assertNull(users.proposed("alice"));
    assertEquals(0, users.heapBytes());
  }
}
