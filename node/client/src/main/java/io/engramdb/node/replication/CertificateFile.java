package io.engramdb.node.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads a file of trusted certificates. */
@NullMarked
public final class CertificateFile {
  private static final int MAX_BYTES = 64 << 20;

  private CertificateFile() {}

  /** Drops byte order marks, because the JDK skips a certificate that follows one. */
  public static List<Certificate> read(Path file) throws IOException, CertificateException {
    try (InputStream in = Files.newInputStream(file)) {
      String text =
          new String(in.readNBytes(MAX_BYTES), ISO_8859_1).replace("\357\273\277-----", "-----");
      return List.copyOf(
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(text.getBytes(ISO_8859_1))));
    }
  }
}
