package io.engramdb.node.server;

import io.engramdb.node.net.LinkDialer;
import io.engramdb.txlog.wire.PemPair;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** TLS for the links of {@code engram endpoint}. New links use the files as they are then. */
@NullMarked
final class SidecarLinkTls implements LinkDialer.Tls {
  private static final Logger LOG = LoggerFactory.getLogger(SidecarLinkTls.class);
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final SidecarSettings.Tls files;
  private List<Long> modified;
  private SslContext context;
  private long checkedNanos = System.nanoTime();

  SidecarLinkTls(SidecarSettings.Tls files) throws IOException {
    this.files = files;
    modified = modificationTimes();
    context = load();
  }

  @Override
  public SslContext current() {
    if (System.nanoTime() - checkedNanos >= CHECK_NANOS) {
      checkedNanos = System.nanoTime();
      reloadIfChanged();
    }
    return context;
  }

  private void reloadIfChanged() {
    List<Long> now = modificationTimes();
    if (!now.equals(modified)) {
      modified = now;
      try {
        context = load();
      } catch (IOException e) {
        LOG.error("TLS: links keep the old files, the new ones are refused: {}", e.getMessage());
      }
    }
  }

  private List<Long> modificationTimes() {
    return Stream.of(files.certificate(), files.key(), files.authority())
        .map(file -> file == null ? 0 : file.toFile().lastModified())
        .toList();
  }

  private SslContext load() throws IOException {
    SslContextBuilder builder =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .endpointIdentificationAlgorithm("HTTPS");
    Path certificate = files.certificate();
    Path authority = files.authority();
    try {
      if (certificate != null) {
        PemPair pair =
            PemPair.read(certificate, Objects.requireNonNullElse(files.key(), certificate));
        builder.keyManager(pair.certificate(), pair.key());
      }
      if (authority != null) {
        builder.trustManager(authority.toFile());
      }
      return builder.build();
    } catch (IllegalArgumentException unreadable) {
      throw new IOException("TLS to the cluster: " + unreadable.getMessage(), unreadable);
    }
  }
}
