package io.engramdb.control.cli;

import io.engramdb.control.sso.SsoSettings;
import io.engramdb.control.sso.SsoSettings.ClientSecret;
import io.engramdb.control.worker.Failures;
import io.engramdb.node.config.OidcParameters;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** The flags of {@code engram serve} for the console's single sign-on. */
final class SsoOptions {
  static final String SECRET_VARIABLE = "ENGRAM_OIDC_CLIENT_SECRET";
  private static final int MAX_SECRET_BYTES = 8 << 10;

  @CommandLine.Spec(CommandLine.Spec.Target.MIXEE)
  CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

  @Option(
      names = "--oidc-issuer",
      paramLabel = "URL",
      description = "turns on single sign-on with this OpenID Connect provider")
  @Nullable URI issuer;

  @Option(
      names = "--public-url",
      paramLabel = "URL",
      description = "sign-on: where browsers open the console")
  @Nullable URI publicUrl;

  @Option(names = "--oidc-client-id", paramLabel = "ID", description = "sign-on: the client's id")
  @Nullable String clientId;

  @Option(
      names = "--oidc-client-secret-file",
      paramLabel = "FILE",
      description = "sign-on: its secret (default: $" + SECRET_VARIABLE + ", or none)")
  @Nullable Path secretFile;

  @Option(
      names = "--oidc-admin-group",
      paramLabel = "NAME",
      showDefaultValue = Visibility.NEVER,
      description = "sign-on: a group of administrators; may be repeated")
  List<String> administratorGroups = new ArrayList<>();

  @Option(
      names = "--oidc-read-only-group",
      paramLabel = "NAME",
      showDefaultValue = Visibility.NEVER,
      description = "sign-on: a group with read-only access; may be repeated")
  List<String> readOnlyGroups = new ArrayList<>();

  @Option(
      names = "--oidc-groups-claim",
      paramLabel = "NAME",
      description = "sign-on: the claim with a person's groups")
  String groupsClaim = "groups";

  @Option(
      names = "--oidc-name-claim",
      paramLabel = "NAME",
      description = "sign-on: the claim that names a person in the audit log")
  String nameClaim = "email";

  @Option(
      names = "--oidc-scope",
      paramLabel = "NAME",
      split = "[, ]+",
      splitSynopsisLabel = ",",
      showDefaultValue = Visibility.NEVER,
      description = "sign-on: scopes besides openid (default: email, profile, groups, if offered)")
  List<String> scopes = new ArrayList<>();

  @Option(
      names = "--oidc-ca",
      paramLabel = "FILE",
      description = "sign-on: PEM certificates of the provider's authority")
  @Nullable Path authority;

  /** Checks the flags without contacting the provider. Returns null if single sign-on is off. */
  @Nullable SsoSettings settings(Map<String, String> environment) {
    if (issuer == null) {
      for (CommandLine.Model.OptionSpec given :
          spec.commandLine().getParseResult().matchedOptions()) {
        String flag = given.longestName();
        check(!flag.matches("--oidc-.*|--public-url"), flag + " needs --oidc-issuer");
      }
      return null;
    }
    check(
        OidcParameters.isSecure(issuer.toASCIIString())
            && issuer.getQuery() == null
            && issuer.getFragment() == null,
        "--oidc-issuer is an HTTPS URL without a user or a query. HTTP is accepted only on"
            + " loopback");
    if (clientId == null || clientId.isBlank() || publicUrl == null) {
      throw wrongUse("--oidc-issuer needs --oidc-client-id and --public-url");
    }
    check(
        !administratorGroups.isEmpty() || !readOnlyGroups.isEmpty(),
        "--oidc-issuer needs --oidc-admin-group or --oidc-read-only-group");
    check(
        Stream.of(administratorGroups, readOnlyGroups, scopes, List.of(groupsClaim, nameClaim))
            .flatMap(List::stream)
            .noneMatch(String::isBlank),
        "the name of a group, scope or claim must not be empty");
    return new SsoSettings(
        origin(publicUrl),
        issuer,
        clientId,
        secret(environment.getOrDefault(SECRET_VARIABLE, "").strip()),
        trust(),
        List.copyOf(scopes),
        new SsoSettings.Claims(
            nameClaim, groupsClaim, Set.copyOf(administratorGroups), Set.copyOf(readOnlyGroups)));
  }

  /** Writes the URL as browsers write the header Origin. */
  private String origin(URI url) {
    check(
        url.getPath().matches("/?") && url.getQuery() == null && url.getFragment() == null,
        "--public-url has no path: the console needs a host name or a port of its own");
    String scheme = url.getScheme().toLowerCase(Locale.ROOT);
    boolean usualPort = url.getPort() < 0 || url.getPort() == (scheme.equals("https") ? 443 : 80);
    String host = url.getHost().toLowerCase(Locale.ROOT);
    return scheme + "://" + host + (usualPort ? "" : ":" + url.getPort());
  }

  private @Nullable ClientSecret secret(String fromEnvironment) {
    Path file = secretFile;
    if (file == null) {
      return fromEnvironment.isEmpty() ? null : () -> fromEnvironment;
    }
    try {
      readSecret(file);
    } catch (IOException e) {
      throw wrongUse(Failures.describe(e));
    }
    return () -> readSecret(file);
  }

  /** Errors omit the path, which may be the secret itself, given by mistake. */
  private static String readSecret(Path file) throws IOException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MAX_SECRET_BYTES + 1);
    } catch (IOException e) {
      throw new IOException("--oidc-client-secret-file cannot be read", e);
    }
    // Editors on Windows may write a byte order mark.
    String secret = new String(bytes, StandardCharsets.UTF_8).replace("\uFEFF", "").strip();
    if (secret.isEmpty() || bytes.length > MAX_SECRET_BYTES) {
      throw new IOException("--oidc-client-secret-file is empty or larger than 8 KiB");
    }
    return secret;
  }

  private @Nullable SSLContext trust() {
    try {
      return authority == null ? null : PemFiles.client(authority);
    } catch (IOException e) {
      throw wrongUse("--oidc-ca: " + Failures.describe(e));
    }
  }

  private void check(boolean condition, String message) {
    ControlMain.requireUsage(spec, condition, message);
  }

  private CommandLine.ParameterException wrongUse(String message) {
    return new CommandLine.ParameterException(spec.commandLine(), message);
  }
}
