package io.engramdb.control.cli;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.control.sso.SsoSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@NullMarked
class SsoOptionsTest {
  private static final String FLAGS =
      "--oidc-issuer=https://id.example.com --oidc-client-id=engram"
          + " --public-url=https://Console.example.com:443/ --oidc-admin-group=cn=a,dc=b";

  @Test
  void flagsBecomeSettings() {
    assertNull(parse("--port=1", "ignored"));
    SsoSettings settings = requireNonNull(parse(FLAGS + " --oidc-scope=email,roles", ""));
    assertEquals("https://console.example.com/console/sso", settings.redirectUri().toString());
    assertEquals(Set.of("cn=a,dc=b"), settings.claims().administratorGroups());
    assertEquals(List.of("email", "roles"), settings.scopes());
    assertNull(settings.secret());
    for (String host : List.of("localhost", "127.0.0.1", "[::1]")) {
      requireNonNull(parse(FLAGS.replace("https://id.example.com", "http://" + host), ""));
    }
  }

  @Test
  void theSecretComesFromTheVariableOrTheCurrentFile(@TempDir Path directory) throws IOException {
    assertEquals("variable", secret(FLAGS).read());
    Path file = Files.writeString(directory.resolve("secret"), "first\n");
    SsoSettings.ClientSecret secret = secret(FLAGS + " --oidc-client-secret-file=" + file);
    assertEquals("first", secret.read());
    Files.writeString(file, "\uFEFFsecond\r\n");
    assertEquals("second", secret.read());
  }

  @Test
  void wrongFlagsAreRefused() {
    Map.of(
            "--oidc-admin-group=a",
            "needs --oidc-issuer",
            FLAGS.replace("https://id", "http://id"),
            "HTTP is accepted only on loopback",
            FLAGS.replace(" --oidc-client-id=engram", ""),
            "needs --oidc-client-id",
            FLAGS.replace(" --oidc-admin-group=cn=a,dc=b", ""),
            "needs --oidc-admin-group",
            FLAGS + " --oidc-read-only-group=",
            "must not be empty",
            FLAGS.replace(":443/", "/engram"),
            "--public-url has no path",
            FLAGS + " --oidc-client-secret-file=/none",
            "cannot be read",
            FLAGS + " --oidc-client-secret-file=/dev/null",
            "is empty",
            FLAGS + " --oidc-ca=/dev/null",
            "--oidc-ca")
        .forEach(
            (flags, cause) -> {
              Exception refusal =
                  assertThrows(CommandLine.ParameterException.class, () -> parse(flags, ""), flags);
              assertTrue(refusal.toString().contains(cause), refusal::toString);
            });
  }

  private static SsoSettings.ClientSecret secret(String flags) {
    return requireNonNull(requireNonNull(parse(flags, "variable")).secret());
  }

  private static @Nullable SsoSettings parse(String flags, String variable) {
    ServeCommand serve = new ServeCommand();
    new CommandLine(serve).parseArgs(flags.split(" (?=--)"));
    return serve.singleSignOn.settings(Map.of(SsoOptions.SECRET_VARIABLE, variable));
  }
}
