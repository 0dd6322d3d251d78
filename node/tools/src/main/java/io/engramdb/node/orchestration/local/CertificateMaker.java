package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.setup.CertificateAuthority;
import io.engramdb.snapshot.objects.AtomicFiles;
import io.engramdb.snapshot.objects.DurableDirectories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * Makes the certificates of a local TLS cluster: an authority of its own and one certificate per
 * member, good for clients and for members among themselves. Keys are EC P-256, files are PEM, keys
 * are readable by their owner alone.
 */
public final class CertificateMaker {

  private final Path directory;
  private final Instant now;

  public CertificateMaker(Path directory, Instant now) {
    this.directory = directory;
    this.now = now;
  }

  public static Path authorityFile(Path directory) {
    return directory.resolve("ca.crt");
  }

  public static Path certificateFile(Path directory, String name) {
    return directory.resolve(name + ".crt");
  }

  public static Path keyFile(Path directory, String name) {
    return directory.resolve(name + ".key");
  }

  /**
   * Makes what is not there yet; files that exist stay as they are.
   *
   * @param names members to make certificates for
   * @param addresses host names and addresses that each certificate shall name
   */
  public void ensure(List<String> names, Set<String> addresses) {
    try {
      DurableDirectories.create(directory);
      CertificateAuthority authority = authority();
      for (String name : names) {
        if (!Files.exists(certificateFile(directory, name))) {
          write(name, authority.issue(name, addresses, now));
        }
      }
    } catch (IOException e) {
      throw new AdminException(
          Reason.OPERATION_FAILED, "can't make certificates in " + directory, e);
    }
  }

  /** Reads the directory's authority, or creates it. */
  public CertificateAuthority authority() throws IOException {
    Path file = authorityFile(directory);
    if (Files.exists(file)) {
      return CertificateAuthority.of(
          new CertificateAuthority.Pem(
              Files.readString(file), Files.readString(keyFile(directory, "ca"))));
    }
    CertificateAuthority created = CertificateAuthority.create(now);
    write("ca", created.pem());
    return created;
  }

  /** Stores the key first, because the certificate marks the pair as complete. */
  public void write(String name, CertificateAuthority.Pem pem) throws IOException {
    ClusterDirectory.writePrivate(keyFile(directory, name), pem.key());
    writeCertificate(certificateFile(directory, name), pem.certificate());
  }

  private static void writeCertificate(Path file, String pem) throws IOException {
    AtomicFiles.replace(file, pem.getBytes(StandardCharsets.UTF_8), AtomicFiles.Access.DEFAULT);
  }
}
