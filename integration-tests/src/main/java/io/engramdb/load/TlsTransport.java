package io.engramdb.load;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;

/** TLS 1.3 with one fixed cipher, so that every server does the same work. */
final class TlsTransport implements Transport {
  private static final String CIPHER = "TLS_AES_128_GCM_SHA256";
  // Much smaller than a connection's input buffer, which therefore takes every whole record.
  private static final int BUFFER_BYTES = 64 << 10;

  private final SocketChannel channel;
  private final SSLEngine engine;
  private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);
  private final ByteBuffer unsent = ByteBuffer.allocate(BUFFER_BYTES).flip();

  private TlsTransport(SocketChannel channel, SSLEngine engine) {
    this.channel = channel;
    this.engine = engine;
  }

  /** Returns a context that trusts only the certificate in the given PEM file. */
  static SSLContext trusting(Path certificate) throws IOException {
    try (InputStream in = Files.newInputStream(certificate)) {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      store.setCertificateEntry(
          "server", CertificateFactory.getInstance("X.509").generateCertificate(in));
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(certificate + ": " + e.getMessage(), e);
    }
  }

  /** Completes the handshake on a channel that is still in blocking mode. */
  static TlsTransport connect(SocketChannel channel, SSLContext context) throws IOException {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(true);
    engine.setEnabledCipherSuites(new String[] {CIPHER});
    TlsTransport transport = new TlsTransport(channel, engine);
    transport.handshake();
    return transport;
  }

  private void handshake() throws IOException {
    ByteBuffer scratch = ByteBuffer.allocate(2 * BUFFER_BYTES);
    engine.beginHandshake();
    while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
      if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
        encrypt(ByteBuffer.allocate(0));
        channel.write(unsent);
      } else if (!decrypt(scratch) && channel.read(received) < 0) {
        throw new EOFException("the server closed a connection during the TLS handshake");
      }
    }
  }

  @Override
  public boolean read(ByteBuffer in) throws IOException {
    boolean open = channel.read(received) >= 0;
    boolean more = true;
    while (more && received.position() > 0) {
      more = decrypt(in);
    }
    return open;
  }

  @Override
  public boolean write(ByteBuffer out) throws IOException {
    while (unsent.hasRemaining() || out.hasRemaining()) {
      if (!unsent.hasRemaining()) {
        encrypt(out);
      }
      channel.write(unsent);
      if (unsent.hasRemaining()) {
        return false;
      }
    }
    return true;
  }

  private void encrypt(ByteBuffer plain) throws SSLException {
    check(engine.wrap(plain, unsent.clear()));
    unsent.flip();
  }

  /** Decrypts one record. Returns false if no whole record has arrived. */
  private boolean decrypt(ByteBuffer plain) throws SSLException {
    SSLEngineResult result = engine.unwrap(received.flip(), plain);
    received.compact();
    check(result);
    return result.getStatus() == Status.OK;
  }

  private void check(SSLEngineResult result) throws SSLException {
    if (result.getStatus() == Status.CLOSED) {
      throw new SSLException("the server closed a connection");
    }
    if (result.getStatus() == Status.BUFFER_OVERFLOW) {
      throw new SSLException("a reply is larger than the input buffer");
    }
    while (engine.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
      engine.getDelegatedTask().run();
    }
  }
}
