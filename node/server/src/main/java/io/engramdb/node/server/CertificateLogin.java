package io.engramdb.node.server;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.txlog.wire.PeerCertificate;
import io.netty.channel.Channel;
import java.util.List;
import java.util.function.BiPredicate;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.NullMarked;

/** Implements {@code tls-auth-clients-user}. Tests whether a client's certificate has logged in. */
@NullMarked
record CertificateLogin(Configuration configuration, UserRegistry users)
    implements BiPredicate<ClientState, Channel> {

  @Override
  public boolean test(ClientState client, Channel channel) {
    String field = configuration.text("tls-auth-clients-user");
    if (field.equals("off")) {
      return false;
    }
    try {
      PeerCertificate certificate = PeerCertificate.of(channel);
      return certificate != null
          && users.logInAsOneOf(
              field.equals("CN") ? List.of(certificate.commonName()) : certificate.uris(), client);
    } catch (SSLException withoutCertificate) {
      return false;
    }
  }
}
