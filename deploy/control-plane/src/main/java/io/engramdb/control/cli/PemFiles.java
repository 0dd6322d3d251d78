package io.engramdb.control.cli;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** Builds TLS contexts from PEM files. */
final class PemFiles {
  private PemFiles() {}

  static SSLContext client(Path authority) throws IOException {
    return build(() -> SslContextBuilder.forClient().trustManager(authority.toFile()));
  }

  private static SSLContext build(Supplier<SslContextBuilder> builder) throws IOException {
    try {
      return ((JdkSslContext) builder.get().sslProvider(SslProvider.JDK).build()).context();
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
