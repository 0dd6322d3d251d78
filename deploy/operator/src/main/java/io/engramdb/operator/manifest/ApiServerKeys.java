package io.engramdb.operator.manifest;

import io.engramdb.node.config.OidcParameters;
import io.engramdb.node.orchestration.setup.MemberDirectives;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.inventory.Parameters;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Lets data nodes fetch the keys of service accounts' tokens from the API server, which has a
 * private authority and demands a token. Other clusters' pods get no token.
 */
@NullMarked
final class ApiServerKeys {
  private static final Pattern API_SERVER =
      Pattern.compile("https://kubernetes\\.default(\\.svc([.:/].*)?|[:/].*)?");
  private static final Path DIRECTORY = Path.of("/etc/engram/api-server");
  private static final String TOKEN = "token";
  private static final String AUTHORITY = "ca.crt";
  private static final int ALL_READ = 0444;

  private ApiServerKeys() {}

  static boolean areUsed(Inventory inventory) {
    Parameters parameters = inventory.desired().parameters();
    String url = parameters.value(OidcParameters.JWKS_URL);
    return API_SERVER
        .matcher(url.isEmpty() ? parameters.value(OidcParameters.ISSUER) : url)
        .matches();
  }

  static void mount(PodDraft draft) {
    draft.mount(
        "api-server",
        DIRECTORY,
        new VolumeBuilder()
            .withNewProjected()
            .withDefaultMode(ALL_READ)
            .addNewSource()
            .withNewServiceAccountToken()
            .withPath(TOKEN)
            .endServiceAccountToken()
            .endSource()
            .addNewSource()
            .withNewConfigMap()
            .withName("kube-root-ca.crt")
            .addNewItem()
            .withKey(AUTHORITY)
            .withPath(AUTHORITY)
            .endItem()
            .endConfigMap()
            .endSource()
            .endProjected());
  }

  static void configure(MemberDirectives lines) {
    lines
        .set(OidcParameters.CA_CERT_FILE, DIRECTORY.resolve(AUTHORITY))
        .set(OidcParameters.BEARER_TOKEN_FILE, DIRECTORY.resolve(TOKEN));
  }
}
