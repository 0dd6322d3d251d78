package io.engramdb.txlog.wire;

import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A certificate chain and its key, as their files held them at one moment. Parts of a process read
 * the same files at different times, so it remembers the last pair that was valid. Thread-safe.
 */
@NullMarked
public final class PemPair {
  private static final int MAX_FILE_BYTES = 4 << 20;
  private static final int MAX_REMEMBERED = 4096;
  private static final Pattern CERTIFICATE =
      Pattern.compile("(?s)-+BEGIN [A-Z0-9 ]*CERTIFICATE-+(.*?)-+END");

  private static final Map<List<Path>, PemPair> LAST_VALID = new ConcurrentHashMap<>();

  private final List<Path> files;
  private final byte[] certificate;
  private final byte[] key;
  private final Instant notBefore;
  private final Instant notAfter;
  private final X509Certificate leaf;

  private PemPair(Path certificateFile, Path keyFile) throws IOException {
    files = List.of(certificateFile, keyFile);
    certificate = content(certificateFile);
    key = content(keyFile);
    List<X509Certificate> chain = parse(certificateFile, certificate);
    leaf = chain.getFirst();
    notBefore =
        Collections.max(chain.stream().map(each -> each.getNotBefore().toInstant()).toList());
    notAfter = Collections.min(chain.stream().map(each -> each.getNotAfter().toInstant()).toList());
  }

  public static PemPair read(Path certificate, Path key) throws IOException {
    return new PemPair(certificate, key);
  }

  private static byte[] content(Path file) throws IOException {
    try (InputStream in = new FileInputStream(file.toFile())) {
      return in.readNBytes(MAX_FILE_BYTES);
    }
  }

  private static List<X509Certificate> parse(Path file, byte[] pem) throws IOException {
    List<X509Certificate> chain = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      Matcher block = CERTIFICATE.matcher(new String(pem, StandardCharsets.US_ASCII));
      while (block.find()) {
        byte[] encoded = Base64.getMimeDecoder().decode(block.group(1));
        chain.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(encoded)));
      }
    } catch (CertificateException | IllegalArgumentException e) {
      throw new IOException(file + " does not contain valid certificates: " + e.getMessage(), e);
    }
    if (chain.isEmpty()) {
      throw new IOException(file + " does not contain valid certificates");
    }
    return chain;
  }

  public InputStream certificate() {
    return new ByteArrayInputStream(certificate);
  }

  public InputStream key() {
    return new ByteArrayInputStream(key);
  }

  public boolean isValidNow() {
    Instant now = Instant.now();
    return !now.isBefore(notBefore) && !now.isAfter(notAfter);
  }

  /** Many clients accept a valid leaf in a chain that has another, expired certificate. */
  private boolean isLeafValidNow() {
    Instant now = Instant.now();
    return !now.isBefore(leaf.getNotBefore().toInstant())
        && !now.isAfter(leaf.getNotAfter().toInstant());
  }

  private boolean isWorseThan(PemPair other) {
    return (other.isValidNow() && !isValidNow()) || (other.isLeafValidNow() && !isLeafValidNow());
  }

  /** Returns what these files held earlier, if that is valid now and this pair is not. */
  public PemPair orLastValid() {
    PemPair earlier = LAST_VALID.get(files);
    return earlier != null && isWorseThan(earlier) ? earlier : this;
  }

  /** Call it once the pair has been found to work. */
  public void remember() {
    if (isLeafValidNow() && (LAST_VALID.size() < MAX_REMEMBERED || LAST_VALID.containsKey(files))) {
      LAST_VALID.put(files, this);
    }
  }

  /** Fails if the pair in use is valid now and this one is not. */
  public void requireFitToReplace(PemPair inUse) throws IOException {
    if (isWorseThan(inUse)) {
      throw new IOException(validity());
    }
  }

  /** Says why the pair is not valid now. */
  public String validity() {
    return "the certificate in "
        + files.getFirst()
        + (Instant.now().isBefore(notBefore)
            ? " is not valid before " + notBefore
            : " expired at " + notAfter);
  }
}
