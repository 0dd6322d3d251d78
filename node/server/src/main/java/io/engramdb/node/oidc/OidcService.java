package io.engramdb.node.oidc;

import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.OidcParameters;
import io.engramdb.node.metrics.MetricSource;
import io.engramdb.node.oidc.OidcLogins.Issuer;
import io.engramdb.node.security.JwtVerifier;
import io.engramdb.node.shard.ShardScheduler;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Follows the {@code oidc-*} directives for one shard, and reports {@code INFO oidc}. */
public final class OidcService implements MetricSource {
  private final OidcLogins logins;
  private volatile @Nullable Issuer issuer;

  public OidcService(ShardScheduler scheduler, InstantSource clock) {
    logins = new OidcLogins(() -> issuer, scheduler, clock);
  }

  public JwtVerifier verifier() {
    return logins;
  }

  /** Keeps the known keys unless their source changes. Any thread. */
  public synchronized void configure(Configuration configuration) {
    KeySource source = KeySource.of(configuration);
    if (source.issuer().isEmpty()) {
      stop();
      return;
    }
    TokenRules rules =
        new TokenRules(
            source.issuer(),
            configuration.words(OidcParameters.AUDIENCE),
            configuration.text(OidcParameters.CLAIM),
            configuration.words(OidcParameters.USERS).stream()
                .map(TokenRules.Grant::parse)
                .toList());
    Issuer before = issuer;
    if (before != null && before.keys().source.equals(source)) {
      issuer = new Issuer(rules, before.keys());
      return;
    }
    IssuerKeys keys = new IssuerKeys(source, IssuerKeys.Schedule.DEFAULT);
    keys.start();
    replace(new Issuer(rules, keys));
  }

  public void stop() {
    replace(null);
  }

  private synchronized void replace(@Nullable Issuer next) {
    Issuer before = issuer;
    issuer = next;
    if (before != null) {
      before.keys().close();
    }
  }

  @Override
  public String section() {
    return "oidc";
  }

  @Override
  public void report(Sink sink) {
    Issuer current = issuer;
    IssuerKeys.Snapshot keys =
        current == null
            ? new IssuerKeys.Snapshot(List.of(), List.of(), "")
            : current.keys().snapshot();
    sink.gauge("keys", "Known keys of the issuer", keys.keys().size());
    sink.gauge(
        "fetch_ok", "Whether the last fetch of the keys succeeded", keys.error().isEmpty() ? 1 : 0);
    sink.onlyInfo("oidc_fetch_error", keys.error());
    sink.gauge("waiting_logins", "Logins that wait for a verification", logins.waitingLogins());
    sink.counter("valid_tokens", "Tokens that were found valid", logins.validTokens);
    sink.counter("invalid_tokens", "Tokens that were found invalid", logins.invalidTokens);
  }

  @Override
  public void reset() {
    logins.validTokens = 0;
    logins.invalidTokens = 0;
  }
}
