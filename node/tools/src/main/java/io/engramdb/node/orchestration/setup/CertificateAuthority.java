package io.engramdb.node.orchestration.setup;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.Locale;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/** A cluster's own certificate authority. Keys are EC P-256. */
public final class CertificateAuthority {
  private static final Duration AUTHORITY_LIFE = Duration.ofDays(3650);
  private static final Duration MEMBER_LIFE = Duration.ofDays(1825);
  // Clocks of clients may be behind.
  private static final Duration BACKDATED = Duration.ofHours(1);
  private static final int SERIAL_BITS = 127;
  private static final String SIGNATURE = "SHA256withECDSA";
  private static final SecureRandom RANDOM = new SecureRandom();

  /** A certificate and its private key, as PEM text. */
  public record Pem(String certificate, String key) {}

  private interface Operation<T> {
    T run() throws IOException, GeneralSecurityException, OperatorCreationException;
  }

  private final X509Certificate certificate;
  private final PrivateKey key;

  private CertificateAuthority(X509Certificate certificate, PrivateKey key) {
    this.certificate = certificate;
    this.key = key;
  }

  public static CertificateAuthority create(Instant now) {
    // The number distinguishes the authorities of several clusters in a trust store.
    X500Principal name =
        new X500Principal(
            String.format(
                Locale.ROOT, "CN=Engram local authority %08x,O=Engram", RANDOM.nextInt()));
    return attempt(() -> selfSigned(name, newKeys(), now));
  }

  public static CertificateAuthority of(Pem pem) {
    return attempt(
        () ->
            new CertificateAuthority(
                readCertificate(pem.certificate()),
                new JcaPEMKeyConverter()
                    .getPrivateKey(read(pem.key(), PrivateKeyInfo.class, "private key"))));
  }

  /** Extends the validity. Key and subject stay, so issued certificates remain valid. */
  public CertificateAuthority renewed(Instant now) {
    return attempt(
        () ->
            selfSigned(
                certificate.getSubjectX500Principal(),
                new KeyPair(certificate.getPublicKey(), key),
                now));
  }

  public Pem pem() {
    return attempt(() -> toPem(certificate, key));
  }

  /** Issues a certificate for server and client use. Hosts are DNS names or IP addresses. */
  public Pem issue(String commonName, Collection<String> hosts, Instant now) {
    GeneralName[] names =
        hosts.stream()
            .map(
                host ->
                    new GeneralName(
                        isAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
            .toArray(GeneralName[]::new);
    KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
    X500Principal subject = new X500Principal("O=Engram,CN=" + commonName);
    return attempt(
        () -> {
          KeyPair pair = newKeys();
          X509v3CertificateBuilder builder =
              builder(certificate.getSubjectX500Principal(), subject, pair, now, MEMBER_LIFE)
                  .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                  .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                  .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                  .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names))
                  // By key alone: a renewal changes the authority's serial number.
                  .addExtension(
                      Extension.authorityKeyIdentifier,
                      false,
                      new JcaX509ExtensionUtils()
                          .createAuthorityKeyIdentifier(certificate.getPublicKey()));
          return toPem(sign(builder, key), pair.getPrivate());
        });
  }

  public static Instant expiry(String certificatePem) {
    return attempt(() -> readCertificate(certificatePem).getNotAfter().toInstant());
  }

  /** Returns whether a host has the form of an IP address. Nothing is resolved. */
  public static boolean isAddress(String host) {
    return host.indexOf(':') >= 0 || host.matches("\\d{1,3}(\\.\\d{1,3}){3}");
  }

  private static CertificateAuthority selfSigned(X500Principal name, KeyPair pair, Instant now)
      throws IOException, GeneralSecurityException, OperatorCreationException {
    X509v3CertificateBuilder builder =
        builder(name, name, pair, now, AUTHORITY_LIFE)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
            .addExtension(
                Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
            .addExtension(
                Extension.subjectKeyIdentifier,
                false,
                new JcaX509ExtensionUtils().createSubjectKeyIdentifier(pair.getPublic()));
    return new CertificateAuthority(sign(builder, pair.getPrivate()), pair.getPrivate());
  }

  private static X509v3CertificateBuilder builder(
      X500Principal issuer, X500Principal subject, KeyPair pair, Instant now, Duration life) {
    return new JcaX509v3CertificateBuilder(
        issuer,
        new BigInteger(SERIAL_BITS, RANDOM).setBit(0),
        Date.from(now.minus(BACKDATED)),
        Date.from(now.plus(life)),
        subject,
        pair.getPublic());
  }

  private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey signer)
      throws GeneralSecurityException, OperatorCreationException {
    return new JcaX509CertificateConverter()
        .getCertificate(builder.build(new JcaContentSignerBuilder(SIGNATURE).build(signer)));
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
    return generator.generateKeyPair();
  }

  private static Pem toPem(X509Certificate certificate, PrivateKey key)
      throws IOException, GeneralSecurityException {
    return new Pem(
        encode("CERTIFICATE", certificate.getEncoded()), encode("PRIVATE KEY", key.getEncoded()));
  }

  private static String encode(String type, byte[] content) throws IOException {
    StringWriter text = new StringWriter();
    try (PemWriter writer = new PemWriter(text)) {
      writer.writeObject(new PemObject(type, content));
    }
    return text.toString();
  }

  private static X509Certificate readCertificate(String pem)
      throws IOException, GeneralSecurityException {
    return new JcaX509CertificateConverter()
        .getCertificate(read(pem, X509CertificateHolder.class, "certificate"));
  }

  private static <T> T read(String pem, Class<T> type, String description) throws IOException {
    try (PEMParser parser = new PEMParser(new StringReader(pem.replace("\uFEFF", "")))) {
      Object found = parser.readObject();
      if (!type.isInstance(found)) {
        throw new IOException("the PEM text holds no " + description);
      }
      return type.cast(found);
    }
  }

  private static <T> T attempt(Operation<T> operation) {
    try {
      return operation.run();
    } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "certificate authority", e);
    }
  }
}
