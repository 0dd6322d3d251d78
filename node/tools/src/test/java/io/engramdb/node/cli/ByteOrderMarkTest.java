package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.orchestration.setup.CertificateAuthority;
import io.engramdb.node.replication.CertificateFile;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that commands read, as an editor on Windows saves them. */
@NullMarked
class ByteOrderMarkTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aCursorFile(String charset) throws IOException {
    assertEquals("AQID-x", new CursorFile(save("AQID-x\n", charset)).read());
    assertThrows(CursorFile.DamagedException.class, new CursorFile(save("", charset))::read);
  }

  @Test
  void certificates() throws Exception {
    CertificateAuthority.Pem one = CertificateAuthority.create(Instant.now()).pem();
    String other = CertificateAuthority.create(Instant.now()).pem().certificate();
    Path bundle = save(one.certificate() + "\uFEFF" + other, "UTF-8");
    assertEquals(2, CertificateFile.read(bundle).size());
    assertEquals(
        CertificateAuthority.expiry(one.certificate()),
        CertificateAuthority.expiry(Files.readString(bundle)));
    Path certificate = save(one.certificate(), "UTF-8");
    AdminCredentials login =
        new AdminCredentials(null, null, true, bundle, certificate, save(one.key(), "UTF-8"));
    assertEquals("TLS", login.sslContext().getProtocol());
  }

  private Path save(String text, String charset) throws IOException {
    return Files.writeString(
        Files.createTempFile(directory, "saved", ""),
        "\uFEFF" + text.replaceAll("\r?\n", "\r\n"),
        Charset.forName(charset));
  }
}
