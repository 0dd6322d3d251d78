package io.engramdb.it.soak;

import io.engramdb.it.harness.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** One self-signed certificate for the links of all hosts. It is also their authority. */
@NullMarked
record LinkCertificate(Path file, Path keyFile) {
  private static final String ALIAS = "soak";
  private static final String PASSWORD = "soak-test";

  /** It is valid since two days ago, because a clock may jump back by one. */
  static LinkCertificate create(Path directory, List<String> addresses) throws IOException {
    Path store = directory.resolve("links.p12");
    String names = addresses.stream().map(each -> "ip:" + each).collect(Collectors.joining(","));
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=soak", "-alias", ALIAS));
    command.addAll(List.of("-startdate", "-2d", "-validity", "3650", "-ext", "san=" + names));
    command.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD));
    Command.run(Testbed.RECOVERY_LIMIT, null, Map.of(), command).orFail();
    try {
      KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
      byte[] certificate = keys.getCertificate(ALIAS).getEncoded();
      byte[] key = keys.getKey(ALIAS, PASSWORD.toCharArray()).getEncoded();
      return new LinkCertificate(
          writePem(directory.resolve("links.crt"), "CERTIFICATE", certificate),
          writePem(directory.resolve("links.key"), "PRIVATE KEY", key));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot read " + store, e);
    }
  }

  private static Path writePem(Path file, String label, byte[] bytes) throws IOException {
    String body = Base64.getMimeEncoder().encodeToString(bytes);
    String text = "-----BEGIN %s-----%n%s%n-----END %1$s-----%n".formatted(label, body);
    return Files.writeString(file, text).toAbsolutePath();
  }

  /**
   * The client port accepts the links with TLS, and the test's clients without. AES would be slow
   * without the optimizing compiler.
   */
  String directives() {
    return """
    tls-optional yes
    tls-auth-clients no
    tls-ciphersuites TLS_CHACHA20_POLY1305_SHA256
    tls-cert-file "%s"
    tls-key-file "%s"
    """
        .formatted(file, keyFile);
  }
}
