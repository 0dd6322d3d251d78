package io.engramdb.control.sso;

import com.nimbusds.openid.connect.sdk.claims.ClaimsSet;
import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.claims.UserInfo;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import io.engramdb.control.sso.SignInAttempts.Attempt;
import io.engramdb.control.sso.SignInRefusal.Reason;
import io.engramdb.control.worker.Failures;
import java.io.IOException;
import java.time.InstantSource;

/** The two halves of a sign-in, before and after the browser's visit to the provider. */
public final class SingleSignOn {
  /** The browser keeps the ticket, and opens the URL. */
  public record Redirect(String url, String ticket) {}

  /** What the provider has sent with the browser. An absent parameter is empty. */
  public record Callback(String state, String code, String error) {}

  private final SsoSettings settings;
  private final ProviderHttp http;
  private final Discovery discovery;
  private final SignInAttempts attempts;

  public SingleSignOn(SsoSettings settings, InstantSource clock) {
    this.settings = settings;
    http = new ProviderHttp(settings.trust());
    discovery = new Discovery(settings.issuer(), http, clock);
    attempts = new SignInAttempts(clock);
  }

  public Redirect start() throws SignInRefusal {
    try {
      ProviderClient client = new ProviderClient(settings, discovery.current().metadata(), http);
      Attempt attempt = attempts.begin();
      return new Redirect(client.authorizationUrl(attempt).toString(), attempt.ticket());
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  public Person finish(String ticket, Callback callback) throws SignInRefusal {
    Attempt attempt = attempts.resume(ticket, callback.state());
    if (!callback.error().isEmpty()) {
      throw new SignInRefusal(Reason.PROVIDER_REFUSED, "Its error is " + callback.error() + ".");
    }
    if (callback.code().isBlank()) {
      throw new SignInRefusal(Reason.PROVIDER_REFUSED, "It sent no code.");
    }
    try {
      return Person.of(claims(callback.code(), attempt), settings.claims());
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  private ClaimsSet claims(String code, Attempt attempt) throws SignInRefusal, IOException {
    Discovery.Provider provider = discovery.known();
    ProviderClient client = new ProviderClient(settings, provider.metadata(), http);
    OIDCTokens tokens = client.redeem(code, attempt);
    attempts.redeem(attempt);
    IDTokenClaimsSet claims =
        provider
            .verifier()
            .verify(tokens.getIDToken(), provider.metadata(), client.clientId(), attempt.nonce());
    if (claims.getClaim(settings.claims().groups()) != null
        || provider.metadata().getUserInfoEndpointURI() == null) {
      return claims;
    }
    UserInfo info = client.userInfo(tokens);
    if (!claims.getSubject().getValue().equals(info.getStringClaim("sub"))) {
      throw new SignInRefusal(Reason.INVALID_TOKEN, "The UserInfo response has another subject.");
    }
    claims.putAll(info);
    return claims;
  }

  private static SignInRefusal unavailable(IOException cause) {
    return new SignInRefusal(Reason.PROVIDER_UNAVAILABLE, "Cause: " + Failures.describe(cause));
  }
}
