package io.engramdb.control.http;

import io.engramdb.node.net.TlsContexts;
import io.engramdb.node.net.TlsSettings;
import io.netty.handler.ssl.JdkSslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTPS certificate. Like a member's, it follows its files, and keeps out wrong ones. */
public final class ServerCertificate implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServerCertificate.class);
  private static final long WATCH_INTERVAL_MS = 1000;

  /** The margin of the alert EngramCertificateExpiring. */
  private static final Duration WARNING_MARGIN = Duration.ofDays(14);

  private final TlsContexts contexts;
  private Instant nextWarning = Instant.MIN;

  public ServerCertificate(Path certificate, Path key) throws IOException {
    contexts = new TlsContexts(TlsSettings.of(certificate, key));
    contexts.watch(WATCH_INTERVAL_MS);
    LOG.info("The HTTPS certificate is valid until {}", contexts.expiry());
  }

  /** Returns a factory that gives each new connection the current certificate. */
  SslContextFactory.Server connections() {
    SslContextFactory.Server factory =
        new SslContextFactory.Server() {
          @Override
          public SSLContext getSslContext() {
            return current();
          }
        };
    factory.setSslContext(current());
    return factory;
  }

  private synchronized SSLContext current() {
    Instant now = Instant.now();
    if (now.isAfter(nextWarning) && now.plus(WARNING_MARGIN).isAfter(contexts.expiry())) {
      nextWarning = now.plus(Duration.ofHours(1));
      LOG.warn("Renew the HTTPS certificate: it is valid only until {}", contexts.expiry());
    }
    return ((JdkSslContext) contexts.current()).context();
  }

  /** Returns the expiry in Prometheus' text format, under the name that members use. */
  String metrics() {
    String name = "engram_tls_certificate_expiry_timestamp_seconds";
    return "# TYPE %1$s gauge\n%1$s{port=\"api\"} %2$s\n"
        .formatted(name, Long.toString(contexts.expiry().getEpochSecond()));
  }

  @Override
  public void close() {
    contexts.close();
  }
}
