package io.engramdb.node.security;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class NodeTrustTest {
  @Test
  void aTokenNeedsAnAuthenticAnnouncementForThisNode() {
    NodeTrust sender = new NodeTrust("a", "secret");
    NodeTrust target = new NodeTrust("b", "secret");
    byte[] token = sender.tokenFor("b", "host", 1);
    target.received(new NodeTrust("a", "another secret").announcement("b", token));
    target.received(sender.announcement("c", token));
    assertFalse(target.accepts(token));

    target.received(sender.announcement("b", token));
    assertTrue(target.accepts(token));
    assertFalse(target.accepts(sender.tokenFor("b", "elsewhere", 1)));
  }
}
