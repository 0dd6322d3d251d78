package io.engramdb.control.sso;

import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderConfigurationRequest;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import io.engramdb.node.config.OidcParameters;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/** Reads the provider's metadata when somebody signs in, and never at the start. */
final class Discovery {
  /** A result, good or bad, serves all sign-ins for this long. */
  static final Duration INTERVAL = Duration.ofSeconds(2);

  private final Issuer issuer;
  private final ProviderHttp http;
  private final InstantSource clock;
  private volatile @Nullable Provider provider;
  private @Nullable IOException failure;
  private Instant lastRead = Instant.MIN;

  /** The provider's metadata, and the verifier that has cached the keys which they name. */
  record Provider(OIDCProviderMetadata metadata, IdTokenVerifier verifier) {}

  Discovery(URI issuer, ProviderHttp http, InstantSource clock) {
    this.issuer = new Issuer(issuer);
    this.http = http;
    this.clock = clock;
  }

  /** Asks the provider, so that no browser is sent to one that is down. */
  synchronized Provider current() throws IOException {
    if (Duration.between(lastRead, clock.instant()).abs().compareTo(INTERVAL) >= 0) {
      try {
        provider = withVerifier(read());
        failure = null;
      } catch (IOException e) {
        failure = e;
      }
      lastRead = clock.instant();
    }
    if (failure != null) {
      throw new IOException(failure.getMessage(), failure);
    }
    return known();
  }

  /** Returns the last good result. There is one once a sign-in has begun. */
  Provider known() {
    Provider known = provider;
    if (known == null) {
      throw new IllegalStateException("no sign-in has begun");
    }
    return known;
  }

  private Provider withVerifier(OIDCProviderMetadata metadata) throws IOException {
    Provider last = provider;
    return new Provider(
        metadata,
        last != null && last.metadata().getJWKSetURI().equals(metadata.getJWKSetURI())
            ? last.verifier()
            : new IdTokenVerifier(metadata.getJWKSetURI().toURL(), http));
  }

  private OIDCProviderMetadata read() throws IOException {
    OIDCProviderConfigurationRequest request = new OIDCProviderConfigurationRequest(issuer);
    OIDCProviderMetadata metadata;
    try {
      metadata = OIDCProviderMetadata.parse(http.get(request.toHTTPRequest()));
    } catch (ParseException | IllegalArgumentException e) {
      throw new IOException(request.getEndpointURI() + ": " + e.getMessage(), e);
    }
    if (!issuer.equals(metadata.getIssuer())) {
      throw new IOException(
          "its issuer is %s, but --oidc-issuer is %s".formatted(metadata.getIssuer(), issuer));
    }
    requireProtected("authorization_endpoint", metadata.getAuthorizationEndpointURI());
    requireProtected("token_endpoint", metadata.getTokenEndpointURI());
    requireProtected("jwks_uri", metadata.getJWKSetURI());
    if (metadata.getUserInfoEndpointURI() != null) {
      requireProtected("userinfo_endpoint", metadata.getUserInfoEndpointURI());
    }
    return metadata;
  }

  private static void requireProtected(String name, @Nullable URI url) throws IOException {
    if (url == null || !OidcParameters.isSecure(url.toASCIIString())) {
      throw new IOException("its %s must be an HTTPS URL, but is %s".formatted(name, url));
    }
  }
}
