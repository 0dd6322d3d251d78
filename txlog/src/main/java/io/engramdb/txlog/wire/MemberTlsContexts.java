package io.engramdb.txlog.wire;

import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.TlsOptions;
import io.engramdb.txlog.api.TlsOptions.Credentials;
import io.engramdb.txlog.api.TxLogConfig;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The contexts for outgoing and incoming member connections, proven by a handshake with each other.
 *
 * @param expiry when the first certificate that this member presents expires
 */
@NullMarked
record MemberTlsContexts(SslContext client, SslContext server, Instant expiry) {
  private static final Logger LOG = LoggerFactory.getLogger(MemberTlsContexts.class);

  /**
   * Reads the files.
   *
   * @throws IOException if other members with the same settings would refuse this one
   */
  static MemberTlsContexts load(TxLogConfig.Tls settings, Member self) throws IOException {
    Credentials server =
        new Credentials(settings.certificate(), settings.key(), settings.options().keyPassword());
    Credentials client = settings.options().client();
    if (client == null) {
      return load(settings, self, server, server);
    }
    try {
      return load(settings, self, server, client);
    } catch (IOException unusable) {
      // Configurations taken from Redis often name one generic client certificate for all nodes.
      try {
        MemberTlsContexts fallback = load(settings, self, server, server);
        LOG.warn(
            "Connecting to other members with the server certificate. {}", unusable.getMessage());
        return fallback;
      } catch (IOException e) {
        unusable.addSuppressed(e);
        throw unusable;
      }
    }
  }

  private static MemberTlsContexts load(
      TxLogConfig.Tls settings, Member self, Credentials server, Credentials client)
      throws IOException {
    try {
      SslContext outgoing =
          build(
              settings,
              SslContextBuilder.forClient()
                  .keyManager(
                      client.certificate().toFile(), client.key().toFile(), client.keyPassword())
                  .endpointIdentificationAlgorithm("HTTPS"));
      SslContext incoming =
          build(
              settings,
              SslContextBuilder.forServer(
                      server.certificate().toFile(), server.key().toFile(), server.keyPassword())
                  .clientAuth(ClientAuth.REQUIRE));
      SSLSession session = handshake(outgoing, incoming, self);
      Certificate[] presented = session.getPeerCertificates();
      if (!new PeerCertificate((X509Certificate) presented[0])
          .identifies(self.name(), self.host())) {
        throw new SSLException(
            "the certificate names neither " + self.name() + " nor " + self.host());
      }
      Instant expiry =
          Stream.concat(Stream.of(presented), Stream.of(session.getLocalCertificates()))
              .map(each -> ((X509Certificate) each).getNotAfter().toInstant())
              .min(Comparator.naturalOrder())
              .orElseThrow();
      return new MemberTlsContexts(outgoing, incoming, expiry);
    } catch (IOException | IllegalArgumentException | DecoderException e) {
      Throwable root = e;
      while (root.getCause() != null) {
        root = root.getCause();
      }
      String message = Objects.requireNonNullElse(e.getMessage(), e.toString());
      throw new IOException(
          "TLS of the log does not work with "
              + server
              + (client.equals(server) ? "" : " and client " + client)
              + ": "
              + message
              + (message.contains(String.valueOf(root.getMessage())) ? "" : "; " + root),
          e);
    }
  }

  private static SslContext build(TxLogConfig.Tls settings, SslContextBuilder builder)
      throws SSLException {
    TlsOptions options = settings.options();
    if (!options.cipherSuites().isEmpty()) {
      builder.ciphers(options.cipherSuites());
    }
    return builder
        .sslProvider(SslProvider.JDK)
        .trustManager(settings.authority().toFile())
        .protocols(options.protocols())
        .build();
  }

  /** Connects the contexts in memory; returns the accepting side's session. */
  private static SSLSession handshake(SslContext outgoing, SslContext incoming, Member self)
      throws SSLException {
    SslHandler accepting = incoming.newHandler(UnpooledByteBufAllocator.DEFAULT);
    SslHandler connecting =
        outgoing.newHandler(UnpooledByteBufAllocator.DEFAULT, self.host(), self.port());
    // Nothing here waits for a network, so a timeout could only fail a process that is slow.
    accepting.setHandshakeTimeoutMillis(0);
    connecting.setHandshakeTimeoutMillis(0);
    EmbeddedChannel server = new EmbeddedChannel(accepting);
    EmbeddedChannel client = new EmbeddedChannel(connecting);
    try {
      while (!client.outboundMessages().isEmpty()) {
        transfer(client, server);
        transfer(server, client);
      }
      if (!accepting.handshakeFuture().isSuccess()) {
        throw new SSLException("the handshake failed", connecting.handshakeFuture().cause());
      }
      return accepting.engine().getSession();
    } finally {
      for (EmbeddedChannel channel : List.of(client, server)) {
        var _ = channel.close();
        channel.releaseOutbound();
      }
    }
  }

  private static void transfer(EmbeddedChannel from, EmbeddedChannel to) {
    while (!from.outboundMessages().isEmpty()) {
      to.writeInbound(from.outboundMessages().remove());
    }
  }
}
