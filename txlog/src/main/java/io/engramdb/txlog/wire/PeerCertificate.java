package io.engramdb.txlog.wire;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The names in a certificate whose chain a TLS handshake has verified. */
@NullMarked
public final class PeerCertificate {
  private static final int DNS_NAME = 2;
  private static final int URI = 6;
  private static final int IP_ADDRESS = 7;
  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";

  private final List<String> dnsNames = new ArrayList<>();
  private final List<String> uris = new ArrayList<>();
  private final List<InetAddress> addresses = new ArrayList<>();
  private final Map<String, String> subject = new HashMap<>();
  private final boolean allowsServerUse;

  PeerCertificate(X509Certificate certificate) throws SSLException {
    try {
      Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
      for (List<?> name : alternatives == null ? List.<List<?>>of() : alternatives) {
        if (name.get(0).equals(DNS_NAME)) {
          dnsNames.add(name.get(1).toString());
        } else if (name.get(0).equals(URI)) {
          uris.add(name.get(1).toString());
        } else if (name.get(0).equals(IP_ADDRESS)) {
          addresses.add(InetAddress.ofLiteral(name.get(1).toString()));
        }
      }
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        subject.put(part.getType(), part.getValue().toString());
      }
      List<String> usages = certificate.getExtendedKeyUsage();
      allowsServerUse = usages == null || usages.contains(SERVER_AUTH);
    } catch (CertificateParsingException | InvalidNameException | IllegalArgumentException e) {
      throw new SSLException("cannot read the names of a certificate: " + e.getMessage(), e);
    }
  }

  /** Returns the certificate of a channel's peer, or null without TLS. */
  public static @Nullable PeerCertificate of(Channel channel) throws SSLException {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    return tls == null
        ? null
        : new PeerCertificate((X509Certificate) tls.engine().getSession().getPeerCertificates()[0]);
  }

  /** Returns whether the certificate names a member or its host. */
  public boolean identifies(String member, String host) {
    return commonName().equals(member) || coversHost(host);
  }

  /** Matches a host as HTTPS clients do; nothing is resolved. */
  public boolean coversHost(String host) {
    if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
      return addresses.contains(NetUtil.createInetAddressFromIpAddressString(host));
    }
    String name =
        (host.endsWith(".") ? host.substring(0, host.length() - 1) : host).toLowerCase(Locale.ROOT);
    return (dnsNames.isEmpty() ? List.of(commonName()) : dnsNames)
        .stream().anyMatch(pattern -> matches(pattern.toLowerCase(Locale.ROOT), name));
  }

  /** Returns whether a server could use the certificate for some host. */
  public boolean isServerCertificate() {
    return allowsServerUse && !(dnsNames.isEmpty() && addresses.isEmpty());
  }

  public String commonName() {
    return subject.getOrDefault("CN", "");
  }

  /** Returns the URIs among the subject's alternative names. */
  public List<String> uris() {
    return List.copyOf(uris);
  }

  public String organization() {
    return subject.getOrDefault("O", "");
  }

  /** A wildcard stands for part or all of the first label. */
  private static boolean matches(String pattern, String host) {
    int star = pattern.indexOf('*');
    if (star < 0 || star > pattern.indexOf('.')) {
      return pattern.equals(host);
    }
    String suffix = pattern.substring(star + 1);
    int suffixStart = host.length() - suffix.length();
    return suffixStart >= star
        && host.startsWith(pattern.substring(0, star))
        && host.endsWith(suffix)
        && host.indexOf('.') >= suffixStart;
  }
}
