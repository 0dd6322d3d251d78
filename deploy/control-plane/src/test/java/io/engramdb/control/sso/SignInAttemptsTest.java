package io.engramdb.control.sso;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.control.sso.SignInAttempts.Attempt;
import io.engramdb.control.sso.SignInRefusal.Reason;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class SignInAttemptsTest {
  private Instant now = Instant.parse("2030-01-01T00:00:00Z");
  private final SignInAttempts attempts = new SignInAttempts(() -> now);
  private final Attempt attempt = attempts.begin();
  private final String state = attempt.state().getValue();

  @Test
  void anAttemptSurvivesAFloodOfOthersUntilItExpires() throws SignInRefusal {
    for (int i = 0; i < 20_000; i++) {
      attempts.begin();
    }
    now = now.plus(SignInAttempts.LIFETIME).minusSeconds(1);
    assertEquals(attempt, attempts.resume(attempt.ticket(), state));
    now = now.plusSeconds(1);
    assertEquals(Reason.EXPIRED_SIGN_IN, refusal(attempts, attempt.ticket()));
  }

  @Test
  void aTicketCannotBeAlteredOrUsedWithAnotherProcess() {
    assertEquals(Reason.WRONG_STATE, refusal(attempts, "1" + attempt.ticket()));
    assertEquals(Reason.WRONG_STATE, refusal(new SignInAttempts(() -> now), attempt.ticket()));
  }

  private Reason refusal(SignInAttempts receiver, String ticket) {
    return assertThrows(SignInRefusal.class, () -> receiver.resume(ticket, state)).reason();
  }
}
