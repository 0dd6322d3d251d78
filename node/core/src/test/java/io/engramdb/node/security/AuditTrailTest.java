package io.engramdb.node.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.ClientState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class AuditTrailTest {
  private final List<Map<String, Object>> lines = new ArrayList<>();
  private final AuditTrail trail =
      new AuditTrail(name -> name.startsWith("app"), _ -> false, (_, fields) -> lines.add(fields));

  private static ClientState from(String address) {
    return new ClientState(1, address, "127.0.0.1:6379", 0);
  }

  private void start() {
    trail.poll(0);
    trail.setEnabled(true);
    lines.clear();
  }

  private void command(String user, String action, String subject) {
    AuditEvent.Origin origin = new AuditEvent.Origin(user, "192.0.2.1:1");
    trail.record(
        new AuditEvent(
            AuditEvent.Kind.COMMAND, origin, action, subject, AuditEvent.Outcome.OK, ""));
  }

  private long eventCount() {
    return lines.stream().mapToLong(line -> (Long) line.getOrDefault("repeats", 1L)).sum();
  }

  @Test
  void recordsFromItsStartUntilThePollAfterItsEnd() {
    command("app", "flushall", "");
    assertEquals(List.of(), lines);
    start();
    trail.setEnabled(false);
    command("app", "config|set", "audit-log");
    trail.poll(1);
    command("app", "flushall", "");
    assertFalse(trail.isOn());
    assertEquals("audit-log", lines.getFirst().get("subject"));
    assertEquals(Map.of("seq", 3L), lines.getLast());
  }

  @Test
  void repeatsFromOneHostAreCountedAtTheEndOfTheWindow() {
    start();
    for (int port = 1; port <= 500; port++) {
      trail.loginRefused(from("[2001:db8::1]:" + port), "app", "token", "expired");
    }
    trail.poll(AuditTrail.WINDOW.toNanos() - 1);
    assertEquals(1, lines.size());
    trail.poll(AuditTrail.WINDOW.toNanos());
    assertEquals(
        "{seq=3, outcome=refused, reason=expired, user=app, client=[2001:db8::1], action=token,"
            + " repeats=499}",
        lines.getLast().toString());
    trail.loginRefused(from("[2001:db8::1]:7"), "app", "token", "expired");
    assertEquals("[2001:db8::1]:7", lines.getLast().get("client"));
  }

  @Test
  void strangersGetFewShortLinesAndHideNoUser() {
    start();
    int attempts = 20_000;
    for (int i = 0; i < attempts; i++) {
      trail.loginRefused(from("host" + i + ":1"), i + "x".repeat(999), "password", "unknown-user");
    }
    trail.loginRefused(from("192.0.2.1:1"), "app", "password", "wrong-password");
    assertEquals("app", lines.getLast().get("user"));
    trail.loggedIn(from("192.0.2.1:2"), "app", "password");
    assertEquals("192.0.2.1:2", lines.getLast().get("client"));
    trail.poll(AuditTrail.WINDOW.toNanos());
    assertEquals(AuditTrail.MAX_STRANGER_EVENTS + 4, lines.size());
    assertEquals(attempts + 2, eventCount());
    assertTrue(lines.stream().allMatch(line -> line.toString().length() < 300));
  }

  @Test
  void aFloodOfCommandsIsBoundedAndHidesNoOtherCommand() {
    start();
    int flood = 5 * AuditTrail.MAX_USER_EVENTS;
    for (int i = 0; i < flood; i++) {
      command("app", "acl|setuser", "name" + i);
    }
    command("app", "flushall", "");
    assertEquals("flushall", lines.getLast().get("action"));
    assertEquals("app", lines.getLast().get("user"));
    for (int i = 0; i < flood; i++) {
      command("app" + i, "save", "");
    }
    trail.poll(AuditTrail.WINDOW.toNanos());
    assertEquals(2 * AuditTrail.MAX_USER_EVENTS + 3, lines.size());
    assertEquals(2 * flood + 1, eventCount());
  }
}
