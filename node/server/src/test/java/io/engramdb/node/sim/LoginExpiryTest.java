package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class LoginExpiryTest {
  @Test
  void connectionClosesWhenItsLoginExpires() {
    SimWorld world = SimWorld.plain(1);
    SimNode node = world.node("n2");
    TestClient expiring = new TestClient(world, node);
    node.sessions().clients().getLast().state().loginExpiresMs = node.shard().nowMs() + 1000;
    TestClient lasting = new TestClient(world, node);
    node.sessions().closeExpiredLogins();
    world.runFor(1200);
    assertFalse(expiring.isDisconnected());
    node.sessions().closeExpiredLogins();
    world.runFor(10);
    assertTrue(expiring.isDisconnected());
    assertFalse(lasting.isDisconnected());
  }
}
