package io.engramdb.control.http;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.ControlPlane;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.auth.SignatureVerifier;
import io.engramdb.control.console.ConsoleRoutes;
import io.engramdb.control.sso.SsoSettings;
import io.engramdb.txlog.wire.OpenFiles;
import io.javalin.Javalin;
import io.javalin.http.Context;
import io.javalin.util.JavalinException;
import java.io.IOException;
import java.util.Locale;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The one port of the API and the console. */
public final class HttpServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);
  private static final int MAX_CONNECTIONS = Math.min(1024, OpenFiles.clientLimit() / 2);

  /** Where to listen. Port 0 selects a free one. The server closes the certificate. */
  public record Listener(String host, int port, @Nullable ServerCertificate tls) {}

  private final Listener listener;
  private final Javalin javalin;

  public HttpServer(ControlPlane plane, Listener listener) throws IOException {
    this(plane, listener, null);
  }

  public HttpServer(ControlPlane plane, Listener listener, @Nullable SsoSettings sso)
      throws IOException {
    this.listener = listener;
    javalin =
        Javalin.create(
            config -> {
              config.startup.showJavalinBanner = false;
              config.startup.showOldJavalinVersionWarning = false;
              config.jetty.addConnector((server, http) -> connector(server, http, listener));
              config.routes.post(
                  "/",
                  new ApiEndpoint(
                      plane.api(),
                      new SignatureVerifier(plane.accessKeys(), plane.clock()),
                      plane.refusedCallers()));
              new ConsoleRoutes(plane, sso).register(config.routes);
              ServerCertificate tls = listener.tls();
              config.routes.get(
                  "/metrics", context -> context.result(tls == null ? "" : tls.metrics()));
              config.routes.exception(ApiException.class, ApiEndpoint::fail);
              config.routes.exception(Exception.class, HttpServer::internalFailure);
            });
    try {
      javalin.start();
    } catch (JavalinException e) {
      Throwable cause = e;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      throw new IOException(
          String.format(
              Locale.ROOT,
              "cannot listen on %s port %d: %s",
              listener.host(),
              listener.port(),
              requireNonNullElse(cause.getMessage(), "unknown address")),
          e);
    }
  }

  public String url() {
    String host = listener.host().contains(":") ? "[" + listener.host() + "]" : listener.host();
    return (listener.tls() == null ? "http://" : "https://") + host + ":" + javalin.port();
  }

  private static ServerConnector connector(
      Server server, HttpConfiguration http, Listener listener) {
    // Jetty would otherwise change the case of well-known header values, which are signed.
    http.setHeaderCacheCaseSensitive(true);
    SslContextFactory.Server tls = null;
    if (listener.tls() != null) {
      tls = listener.tls().connections();
      http.addCustomizer(new SecureRequestCustomizer(false));
    }
    ServerConnector connector = new ServerConnector(server, tls, new HttpConnectionFactory(http));
    connector.setHost(listener.host());
    connector.setPort(listener.port());
    server.addBean(new NetworkConnectionLimit(MAX_CONNECTIONS, connector));
    return connector;
  }

  private static void internalFailure(Exception failure, Context context) {
    LOG.error("A request failed", failure);
    ApiEndpoint.fail(
        new ApiException(
            500, "InternalFailure", "The request failed. See the control plane's log."),
        context);
  }

  @Override
  public void close() {
    javalin.stop();
    if (listener.tls() != null) {
      listener.tls().close();
    }
  }
}
