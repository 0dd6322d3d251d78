package io.engramdb.node.server;

import io.engramdb.node.config.OidcParameters;
import io.engramdb.node.oidc.OidcService;
import io.engramdb.node.security.JwtLogin;
import java.time.InstantSource;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Starts login with OpenID Connect when an issuer is first configured. */
@NullMarked
final class OidcAssembly {
  private final ShardContext context;
  private final JwtLogin login;
  private final InstantSource clock;
  private @Nullable OidcService service;
  private boolean stopped;

  private OidcAssembly(ShardContext context, JwtLogin login, InstantSource clock) {
    this.context = context;
    this.login = login;
    this.clock = clock;
  }

  static void follow(ShardContext context, JwtLogin login, InstantSource clock) {
    if (!context.isSnapshotter()) {
      OidcAssembly assembly = new OidcAssembly(context, login, clock);
      context.stopTasks().add(assembly::stop);
      context
          .scope()
          .follow(assembly::configure, OidcParameters.CLUSTER_WIDE.toArray(String[]::new));
    }
  }

  private synchronized void configure() {
    if (stopped) {
      return;
    }
    if (service == null && !context.configuration().text(OidcParameters.ISSUER).isEmpty()) {
      service = new OidcService(context.scheduler(), clock);
      login.use(service.verifier());
      context.metrics().sources().add(service);
    }
    if (service != null) {
      service.configure(context.configuration());
    }
  }

  private synchronized void stop() {
    stopped = true;
    if (service != null) {
      service.stop();
    }
  }
}
