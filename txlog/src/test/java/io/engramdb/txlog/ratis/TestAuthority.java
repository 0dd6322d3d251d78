package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.txlog.api.TxLogConfig;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.NullMarked;

/** A certificate authority run with the {@code openssl} commands of the deployment guide. */
@NullMarked
public final class TestAuthority {
  private static final String NEW_KEY = " -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
  private final Path directory;

  public TestAuthority(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
    openssl(
        "req -x509 -days 3650 -keyout ca.key -out ca.crt -subj /CN="
            + directory.getFileName()
            + NEW_KEY);
  }

  public Path certificate() {
    return directory.resolve("ca.crt");
  }

  /** Writes NAME.crt and NAME.key, replacing earlier ones. */
  public TxLogConfig.Tls issue(String name, String subject, int days, String... extensions)
      throws IOException {
    Files.writeString(
        directory.resolve("extensions"),
        "basicConstraints=CA:FALSE\n" + String.join("\n", extensions));
    openssl("req -out request -subj " + subject + " -keyout " + name + ".key" + NEW_KEY);
    openssl(
        "x509 -req -in request -CA ca.crt -CAkey ca.key -CAcreateserial -extfile extensions -days "
            + days
            + " -out "
            + name
            + ".crt");
    return new TxLogConfig.Tls(
        directory.resolve(name + ".crt"), directory.resolve(name + ".key"), certificate());
  }

  /** Returns an encrypted copy of NAME.key. */
  public Path encryptKey(String name, String password) throws IOException {
    openssl("pkcs8 -topk8 -in " + name + ".key -out " + name + ".enc -passout pass:" + password);
    return directory.resolve(name + ".enc");
  }

  private void openssl(String arguments) throws IOException {
    Process process =
        new ProcessBuilder(("openssl " + arguments).split(" ", -1))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.onExit().join().exitValue(), output);
  }

  /** Opens a TLS connection to a loopback port with these credentials. */
  public static SSLSocket connect(TxLogConfig.Tls as, int port, String protocol)
      throws IOException {
    var context =
        (JdkSslContext)
            SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .keyManager(as.certificate().toFile(), as.key().toFile())
                .trustManager(as.authority().toFile())
                .build();
    var socket =
        (SSLSocket)
            context
                .context()
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(20_000);
    socket.setEnabledProtocols(new String[] {protocol});
    socket.startHandshake();
    return socket;
  }
}
