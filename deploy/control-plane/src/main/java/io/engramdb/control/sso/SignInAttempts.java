package io.engramdb.control.sso;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.Nonce;
import io.engramdb.control.auth.AccessKeys;
import io.engramdb.control.sso.SignInRefusal.Reason;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Begins and resumes sign-ins. A pending one takes no memory here: the browser keeps a ticket, from
 * which only this process can derive the state, the nonce and the PKCE verifier.
 */
final class SignInAttempts {
  static final Duration LIFETIME = Duration.ofMinutes(15);

  /** Beyond this, only the provider refuses the replay of an older code. */
  private static final int MAX_REDEEMED = 10_000;

  private static final String MAC = "HmacSHA256";

  record Attempt(String ticket, State state, Nonce nonce, CodeVerifier verifier) {}

  private final SecretKeySpec key =
      new SecretKeySpec(AccessKeys.randomSecret(32).getBytes(UTF_8), MAC);
  private final SequencedSet<String> redeemedStates = new LinkedHashSet<>();
  private final InstantSource clock;

  SignInAttempts(InstantSource clock) {
    this.clock = clock;
  }

  Attempt begin() {
    return attempt(clock.millis() + "-" + AccessKeys.randomSecret(32));
  }

  /** Returns the attempt of a ticket, if the provider has returned that attempt's state. */
  Attempt resume(String ticket, String state) throws SignInRefusal {
    if (isRedeemed(state)) {
      throw new SignInRefusal(Reason.REPLAYED_CODE);
    }
    Attempt attempt = attempt(ticket);
    if (!MessageDigest.isEqual(attempt.state().getValue().getBytes(UTF_8), state.getBytes(UTF_8))) {
      throw new SignInRefusal(Reason.WRONG_STATE);
    }
    // The state proves that begin() wrote this ticket.
    long begun = Long.parseLong(ticket.substring(0, ticket.indexOf('-')));
    if (Math.abs(clock.millis() - begun) >= LIFETIME.toMillis()) {
      throw new SignInRefusal(Reason.EXPIRED_SIGN_IN);
    }
    return attempt;
  }

  /** Ends an attempt whose code the provider has accepted, which a stranger cannot achieve. */
  synchronized void redeem(Attempt attempt) throws SignInRefusal {
    if (!redeemedStates.add(attempt.state().getValue())) {
      throw new SignInRefusal(Reason.REPLAYED_CODE);
    }
    if (redeemedStates.size() > MAX_REDEEMED) {
      redeemedStates.removeFirst();
    }
  }

  private synchronized boolean isRedeemed(String state) {
    return redeemedStates.contains(state);
  }

  private Attempt attempt(String ticket) {
    return new Attempt(
        ticket,
        new State(derive("state", ticket)),
        new Nonce(derive("nonce", ticket)),
        new CodeVerifier(derive("verifier", ticket)));
  }

  private String derive(String purpose, String ticket) {
    try {
      Mac mac = Mac.getInstance(MAC);
      mac.init(key);
      return Base64URL.encode(mac.doFinal((purpose + " " + ticket).getBytes(UTF_8))).toString();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
