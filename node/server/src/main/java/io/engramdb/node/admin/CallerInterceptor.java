package io.engramdb.node.admin;

import static io.engramdb.node.admin.AdminProtocol.AUTHORIZATION;
import static io.engramdb.node.admin.AdminProtocol.SCHEME;

import io.engramdb.node.admin.v1.Caller;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.security.PasswordHash;
import io.engramdb.node.security.User;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Extracts the credentials of a call: HTTP Basic authorization and the client certificate. */
final class CallerInterceptor implements ServerInterceptor {

  static final Context.Key<AuditedCall> CALL = Context.key("call");

  private final boolean trustsNetwork;

  CallerInterceptor(boolean trustsNetwork) {
    this.trustsNetwork = trustsNetwork;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    SSLSession tls = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    Caller.Builder caller =
        Caller.newBuilder()
            .setTls(tls != null)
            .setVerifiedCertificate(tls != null && hasCertificate(tls));
    if (call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
        instanceof InetSocketAddress peer) {
      // A scope means nothing on the node to which a voter forwards the call.
      caller.setAddress(peer.getAddress().getHostAddress().replaceFirst("%.*", ""));
      caller.setTrustedNetwork(trustsNetwork || peer.getAddress().isLoopbackAddress());
    }
    String authorization = headers.get(AUTHORIZATION);
    if (authorization != null && !parse(authorization, caller)) {
      StatusRuntimeException refusal =
          GrpcErrors.encode(
              new AdminException(
                  Reason.UNAUTHENTICATED, "authorization must be 'Basic base64(USER:PASSWORD)'"));
      call.close(refusal.getStatus(), refusal.getTrailers());
      return new ServerCall.Listener<>() {};
    }
    String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
    return Contexts.interceptCall(
        Context.current().withValue(CALL, new AuditedCall(caller.build(), method)),
        call,
        headers,
        next);
  }

  private static boolean parse(String authorization, Caller.Builder caller) {
    if (!authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      return false;
    }
    byte[] login;
    try {
      login = Base64.getDecoder().decode(authorization.substring(SCHEME.length()));
    } catch (IllegalArgumentException malformed) {
      return false;
    }
    String text = new String(login, StandardCharsets.ISO_8859_1);
    int colon = text.indexOf(':');
    if (colon < 0) {
      return false;
    }
    // ACL user names may contain colons but no spaces, so a space stands for a colon.
    caller
        .setUser(colon == 0 ? User.DEFAULT_NAME : text.substring(0, colon).replace(' ', ':'))
        .setPasswordSha256(PasswordHash.of(login, colon + 1, login.length - colon - 1).hex());
    return true;
  }

  private static boolean hasCertificate(SSLSession session) {
    try {
      return session.getPeerCertificates().length > 0;
    } catch (SSLPeerUnverifiedException absent) {
      return false;
    }
  }
}
