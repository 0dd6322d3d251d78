package io.engramdb.node.admin;

import io.engramdb.node.net.TlsContexts;
import io.engramdb.node.net.TlsSettings;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives each new admin connection the current certificate. gRPC accepts only one fixed context. */
final class AdminTls extends SslContext implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(AdminTls.class);

  private final Supplier<TlsSettings> settings;
  private final TlsContexts contexts;
  private TlsSettings applied;

  AdminTls(Supplier<TlsSettings> settings) throws IOException {
    this.settings = settings;
    applied = settings.get();
    contexts = new TlsContexts(applied, AdminProtocol.HTTP2);
  }

  private synchronized SslContext reloaded() {
    TlsSettings wanted = settings.get();
    if (!wanted.equals(applied)) {
      applied = wanted;
      try {
        contexts.configure(wanted);
      } catch (IOException e) {
        LOG.error("The admin port keeps its old TLS settings: {}", e.getMessage());
      }
    }
    contexts.reloadIfChanged();
    return contexts.current();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return reloaded().newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
    return reloaded().newEngine(allocator, peerHost, peerPort);
  }

  @Override
  public boolean isClient() {
    return false;
  }

  @Override
  public List<String> cipherSuites() {
    return contexts.current().cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // The abstract method returns a deprecated type.
  public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return contexts.current().applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return contexts.current().sessionContext();
  }

  @Override
  public void close() {
    contexts.close();
  }
}
