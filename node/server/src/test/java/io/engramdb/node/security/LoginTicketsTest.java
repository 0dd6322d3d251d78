package io.engramdb.node.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class LoginTicketsTest {
  private static final long NOW_MS = 1_700_000_000_000L;
  private static final long CLIENT = 7;
  private static final User ANN = User.withPassword("ann", "old");

  private final NodeTrust issuer = new NodeTrust("a", "secret");
  private final NodeTrust other = new NodeTrust("b", "secret");
  private final LoginTickets.Login login = issuer.tickets().newLogin(Long.MAX_VALUE);
  private final byte[] ticket = issuer.tickets().issue(CLIENT, ANN, login, NOW_MS);

  private boolean isAcceptedAfterAnnouncement(NodeTrust node) {
    node.received(issuer.tickets().announcement());
    return node.tickets().verify(ticket, CLIENT, ANN, NOW_MS) != null;
  }

  @Test
  void onlyNodesWithTheSecretAndTheAnnouncementAcceptATicket() {
    assertEquals(login, issuer.tickets().verify(ticket, CLIENT, ANN, NOW_MS));
    assertNull(other.tickets().verify(ticket, CLIENT, ANN, NOW_MS));
    assertTrue(isAcceptedAfterAnnouncement(other));
    assertFalse(isAcceptedAfterAnnouncement(new NodeTrust("c", "another secret")));
  }

  @Test
  void aTicketHoldsForOneClientUserAndPasswordAndExpires() {
    LoginTickets tickets = issuer.tickets();
    assertNull(tickets.verify(ticket, CLIENT + 1, ANN, NOW_MS));
    assertNull(tickets.verify(ticket, CLIENT, User.withPassword("bob", "old"), NOW_MS));
    assertNull(tickets.verify(ticket, CLIENT, User.withPassword("ann", "new"), NOW_MS));
    assertNull(tickets.verify(ticket, CLIENT, ANN, NOW_MS + LoginTickets.LIFETIME_MS));
  }

  @Test
  void everyChangedByteIsNoticed() {
    for (int i = 0; i < ticket.length; i++) {
      byte[] changed = ticket.clone();
      changed[i] ^= 1;
      assertNull(issuer.tickets().verify(changed, CLIENT, ANN, NOW_MS), "byte " + i);
      assertNull(issuer.tickets().verify(Arrays.copyOf(ticket, i), CLIENT, ANN, NOW_MS));
    }
    byte[] announcement = issuer.tickets().announcement();
    for (int i = 0; i < announcement.length; i++) {
      byte[] changed = announcement.clone();
      changed[i] ^= 1;
      other.received(changed);
    }
    assertEquals(0, other.tickets().announcementsReceived());
  }

  @Test
  void aRevocationSpreadsThroughOtherNodes() {
    other.tickets().revoke(login, NOW_MS);
    issuer.received(other.tickets().announcement());
    assertFalse(isAcceptedAfterAnnouncement(new NodeTrust("c", "secret")));
  }

  @Test
  void revokingAUserSparesItsLaterLogins() {
    issuer.tickets().revoke("ann", NOW_MS);
    assertFalse(isAcceptedAfterAnnouncement(other));
    byte[] later = issuer.tickets().issue(CLIENT, ANN, login, NOW_MS + 1);
    assertNotNull(other.tickets().verify(later, CLIENT, ANN, NOW_MS + 1));
  }

  @Test
  void tooManyRevocationsRevokeAllEarlierTickets() {
    for (int i = 0; i < 10_000; i++) {
      issuer.tickets().revoke(new LoginTickets.Login(i, 0), NOW_MS);
    }
    assertTrue(issuer.tickets().announcement().length < 66_000);
    assertFalse(isAcceptedAfterAnnouncement(other));
    assertFalse(issuer.tickets().prune(NOW_MS + 3 * LoginTickets.LIFETIME_MS));
  }
}
