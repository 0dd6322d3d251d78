package io.engramdb.node.net;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * A handshake of a server's context with a client in the same memory. It fails where a real one
 * would: a key that does not belong to the certificate, an impossible protocol or cipher.
 */
final class TlsSelfCheck {

  /** A handshake takes about ten rounds. */
  private static final int MAX_ROUNDS = 100;

  private TlsSelfCheck() {}

  /** Returns when the first certificate of the chain expires. */
  static Instant check(SslContext serverContext, TlsSettings settings) throws SSLException {
    SslContextBuilder builder =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .endpointIdentificationAlgorithm(null)
            .protocols(settings.protocols());
    if (!settings.ciphers().isEmpty()) {
      builder.ciphers(settings.ciphers());
    }
    SSLEngine server = serverContext.newEngine(UnpooledByteBufAllocator.DEFAULT);
    SSLEngine client = builder.build().newEngine(UnpooledByteBufAllocator.DEFAULT);
    server.beginHandshake();
    client.beginHandshake();
    ByteBuffer toServer = ByteBuffer.allocate(1 << 17);
    ByteBuffer toClient = ByteBuffer.allocate(1 << 17);
    for (int round = 0; round < MAX_ROUNDS; round++) {
      step(client, toClient, toServer);
      step(server, toServer, toClient);
      if (isDone(client) && isDone(server)) {
        return Stream.of(server.getSession().getLocalCertificates())
            .map(each -> ((X509Certificate) each).getNotAfter().toInstant())
            .min(Comparator.naturalOrder())
            .orElseThrow();
      }
    }
    throw new SSLException("the handshake does not end");
  }

  private static boolean isDone(SSLEngine engine) {
    return engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    switch (engine.getHandshakeStatus()) {
      case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
      case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
        in.flip();
        engine.unwrap(in, ByteBuffer.allocate(1 << 15));
        in.compact();
      }
      case NEED_TASK -> {
        for (Runnable task = engine.getDelegatedTask();
            task != null;
            task = engine.getDelegatedTask()) {
          task.run();
        }
      }
      default -> {}
    }
  }
}
