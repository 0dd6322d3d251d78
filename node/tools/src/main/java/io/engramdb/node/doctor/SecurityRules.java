package io.engramdb.node.doctor;

import io.engramdb.node.admin.v1.Diagnostics;
import io.engramdb.node.admin.v1.MemberStatus;
import java.time.Duration;
import java.time.Instant;

/** Whether a member authenticates its clients and encrypts its connections. */
final class SecurityRules {
  private static final Duration RENEWAL_PERIOD = Duration.ofDays(14);

  private SecurityRules() {}

  static Finding authentication(MemberStatus member) {
    if (!member.getServing()) {
      return Finding.unknown("may not have loaded its users yet", "Wait until it serves.");
    }
    long open = member.getDiagnostics().getUsersWithoutPassword();
    return open == 0
        ? Finding.PASS
        : Finding.fail("users that need no password: " + open, Remedy.SET_PASSWORDS.text);
  }

  static Finding tls(MemberStatus member) {
    if (member.getDiagnostics().getPlaintextClientPort()) {
      return Finding.warn("accepts unencrypted clients", Remedy.USE_CLIENT_TLS.text);
    }
    return member.getDiagnostics().getLogTls()
        ? Finding.PASS
        : Finding.warn(
            "the log port is neither encrypted nor authenticated", Remedy.USE_CLUSTER_TLS.text);
  }

  static Finding certificates(MemberStatus member) {
    Diagnostics facts = member.getDiagnostics();
    long expiryMs = facts.getCertificateExpiryUnixMs();
    long remainingMs = expiryMs - facts.getClockUnixMs();
    if (expiryMs == 0 || remainingMs >= RENEWAL_PERIOD.toMillis()) {
      return Finding.PASS;
    }
    String remedy = "Replace the certificate files. The member reloads them within seconds.";
    return remainingMs > 0
        ? Finding.warn("a certificate expires at " + Instant.ofEpochMilli(expiryMs), remedy)
        : Finding.fail("a certificate expired at " + Instant.ofEpochMilli(expiryMs), remedy);
  }

  static Finding debug(MemberStatus member) {
    return member.getDiagnostics().getDebugEnabled()
        ? Finding.warn(
            "remote clients can run DEBUG or change protected directives",
            "Set enable-debug-command and enable-protected-configs to no, and restart.")
        : Finding.PASS;
  }
}
