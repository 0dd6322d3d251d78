package io.engramdb.control.sso;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The settings of single sign-on.
 *
 * @param publicOrigin the console's origin, as browsers write it
 * @param secret null for a public client
 * @param trust null for the JVM's certificate authorities
 * @param scopes empty to choose among those that the provider lists
 */
public record SsoSettings(
    String publicOrigin,
    URI issuer,
    String clientId,
    @Nullable ClientSecret secret,
    @Nullable SSLContext trust,
    List<String> scopes,
    Claims claims) {
  /** The page that starts a sign-in, and to which the provider returns the browser. */
  public static final String PAGE = "/console/sso";

  /** Supplies the secret for each sign-in, so that it can change without a restart. */
  public interface ClientSecret {
    String read() throws IOException;
  }

  /** The claims that have a person's name and groups, and the groups of each role. */
  public record Claims(
      String name, String groups, Set<String> administratorGroups, Set<String> readOnlyGroups) {}

  public URI redirectUri() {
    return URI.create(publicOrigin + PAGE);
  }
}
