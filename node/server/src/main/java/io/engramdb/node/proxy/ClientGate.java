package io.engramdb.node.proxy;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.proxy.MemoryQueues.Verdict;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Holds a client of {@code engram endpoint} until the cluster is known, and then applies the rules
 * that a node applies to a new connection. If no node reports without a login, this client's is
 * used.
 */
@NullMarked
final class ClientGate {
  /** A node that refuses this endpoint may be starting. Its reason is not withheld for longer. */
  private static final long REFUSAL_WAIT_MS = 2000;

  private static final byte[] OK = Words.of("+OK\r\n");
  private static final byte[] OUT_OF_MEMORY =
      Words.of("-OOM the request does not fit into engram endpoint; raise its ENGRAM_HEAP\r\n");
  private static final byte[] WRONG_PASSWORD =
      Words.of("-WRONGPASS invalid username-password pair or user is disabled.\r\n");
  private static final byte[] CERTIFICATE_LOGIN =
      Words.of(
          "-NOAUTH engram endpoint cannot pass on a login by client certificate"
              + " (tls-auth-clients-user); use AUTH\r\n");

  boolean hasCertificate;

  private final EndpointService endpoint;
  private final ClientLogin login;
  private final ClientState client;
  private final ClusterWatcher watcher;
  private boolean passed;

  /** 0 unless a request waits. */
  private long waitingSinceMs;

  private ClusterWatcher.@Nullable Offer offer;
  private byte[] reply = OK;
  private boolean endsConnection;

  ClientGate(EndpointService endpoint, ClientLogin login, ClientState client) {
    this.endpoint = endpoint;
    this.login = login;
    this.client = client;
    watcher = login.host.watcher;
  }

  /** Encodes an error of the process itself, whose memory is not the cluster's. */
  static byte[] explain(CommandError error) {
    return error.code().equals(CommandError.OOM.code()) ? OUT_OF_MEMORY : EncodedReply.error(error);
  }

  /** Whether no further request needs to ask. */
  boolean isPassed() {
    return passed;
  }

  Verdict ask(Args request) {
    String command = request.briefToZero(0).toLowerCase(Locale.ROOT);
    Verdict verdict = isClusterKnown() ? admit(command, request) : awaitCluster(command, request);
    if (verdict != Verdict.WAIT) {
      waitingSinceMs = 0;
      offer = null;
    } else if (waitingSinceMs == 0) {
      waitingSinceMs = endpoint.nowMs();
    }
    return verdict;
  }

  /** Routes may be outdated while no node reports, and a new login may end that. */
  private boolean isClusterKnown() {
    return !endpoint.routes().all.isEmpty() && (client.authenticated || !watcher.needsLogin());
  }

  private Verdict admit(String command, Args request) {
    CommandError denial = login.host.denial(client.address);
    if (denial != null) {
      return refuse(EncodedReply.error(denial), true);
    }
    if (hasCertificate && !login.isExplicit && login.host.hasCertificateLogins()) {
      // The client would silently act as the default user.
      return login.credentials.after(command, request) != null
          ? Verdict.PROCEED
          : refuse(CERTIFICATE_LOGIN, false);
    }
    passed = client.authenticated;
    return Verdict.PROCEED;
  }

  private Verdict awaitCluster(String command, Args request) {
    if (command.equals("quit")) {
      return refuse(OK, true);
    }
    if (offer != null && offer.refused) {
      return refuse(WRONG_PASSWORD, false);
    }
    if (offer == null && watcher.needsLogin()) {
      Credentials credentials = login.credentials.after(command, request);
      if (credentials == null) {
        return refuse(
            hasCertificate ? CERTIFICATE_LOGIN : EncodedReply.error(CommandError.NO_AUTH), false);
      }
      offer = watcher.takesOffers() ? watcher.offer(credentials) : null;
    }
    if (waitingSinceMs == 0 || !isOverdue()) {
      return Verdict.WAIT;
    }
    endpoint.timedOutRequests++;
    // Later requests must not run without this one, which may be AUTH or SELECT.
    return refuse(EncodedReply.error(new CommandError("CLUSTERDOWN", watcher.problem())), true);
  }

  private boolean isOverdue() {
    long limitMs = watcher.isRefused() ? REFUSAL_WAIT_MS : endpoint.timeoutMs();
    return endpoint.nowMs() - waitingSinceMs >= limitMs;
  }

  /** Whether asking again would change nothing. */
  boolean isWaiting() {
    return waitingSinceMs != 0
        && !isClusterKnown()
        && !isOverdue()
        && (offer == null ? !(watcher.needsLogin() && watcher.takesOffers()) : !offer.refused);
  }

  private Verdict refuse(byte[] answer, boolean ends) {
    reply = answer;
    endsConnection = ends;
    return Verdict.REFUSE;
  }

  /** The answer to a refused request. */
  byte[] reply() {
    return reply;
  }

  boolean endsConnection() {
    return endsConnection;
  }
}
