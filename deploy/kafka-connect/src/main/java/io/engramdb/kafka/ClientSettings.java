package io.engramdb.kafka;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.ClientSetInfoConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.JedisClientConfig;

/** Turns the settings for TLS and login into those of the client library. */
final class ClientSettings {
  private static final int CONNECT_TIMEOUT_MS = 3_000;

  /** A node that is silent for this long has failed: a read waits at most 30 s for a snapshot. */
  private static final int REPLY_TIMEOUT_MS = 40_000;

  private ClientSettings() {}

  /** A TLS file cannot be used. */
  static final class BadFileException extends ConfigException {
    private static final long serialVersionUID = 1L;

    final String setting;

    BadFileException(String setting, Exception cause) {
      super(setting + " cannot be loaded: " + cause);
      this.setting = setting;
    }
  }

  @SuppressWarnings("deprecation") // Its successor, SslOptions, cannot read PEM files.
  static JedisClientConfig of(SourceConfig config) {
    DefaultJedisClientConfig.Builder client =
        DefaultJedisClientConfig.builder()
            .serverDefaultProtocol()
            .clientSetInfoConfig(ClientSetInfoConfig.DISABLED)
            .connectionTimeoutMillis(CONNECT_TIMEOUT_MS)
            .socketTimeoutMillis(REPLY_TIMEOUT_MS);
    String user = config.text(SourceConfig.USER);
    String password = config.text(SourceConfig.PASSWORD);
    if (!user.isEmpty() || !password.isEmpty()) {
      client.user(user.isEmpty() ? "default" : user).password(password);
    }
    if (config.getBoolean(SourceConfig.TLS)) {
      SSLParameters verifyHost = new SSLParameters();
      verifyHost.setEndpointIdentificationAlgorithm("HTTPS");
      client.ssl(true).sslSocketFactory(sockets(config)).sslParameters(verifyHost);
    }
    return client.build();
  }

  private static SSLSocketFactory sockets(SourceConfig config) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(identity(config), trust(config.text(SourceConfig.TLS_CA_FILE)), null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new BadFileException(SourceConfig.TLS, e);
    }
  }

  private static TrustManager @Nullable [] trust(String file) {
    if (file.isEmpty()) {
      return null;
    }
    try {
      // The JDK skips a certificate that follows a byte order mark.
      String text =
          Files.readString(Path.of(file), ISO_8859_1).replace("\357\273\277-----", "-----");
      InputStream in = new ByteArrayInputStream(text.getBytes(ISO_8859_1));
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        store.setCertificateEntry("ca-" + store.size(), each);
      }
      if (store.size() == 0) {
        throw new CertificateException("the file has no certificate");
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      return factory.getTrustManagers();
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new BadFileException(SourceConfig.TLS_CA_FILE, e);
    }
  }

  private static KeyManager @Nullable [] identity(SourceConfig config) {
    String file = config.text(SourceConfig.TLS_KEYSTORE_FILE);
    if (file.isEmpty()) {
      return null;
    }
    char[] password = config.text(SourceConfig.TLS_KEYSTORE_PASSWORD).toCharArray();
    try {
      KeyManagerFactory factory =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      factory.init(KeyStore.getInstance(new File(file), password), password);
      return factory.getKeyManagers();
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new BadFileException(SourceConfig.TLS_KEYSTORE_FILE, e);
    }
  }
}
