package io.engramdb.node.monitoring;

import io.engramdb.txlog.ratis.RatisTxLog;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The gauges for certificate expiry and log recovery, which need no access to the shard thread. */
@NullMarked
public record MemberGauges(RatisTxLog log, Supplier<@Nullable Instant> clientCertificateExpiry) {
  void addTo(MetricsText text) {
    text.gauge(
        "engram_log_recovering",
        "Whether the member abstains from voting because its log was damaged",
        log.isRecovering() ? 1 : 0);
    addExpiry(text, "client", clientCertificateExpiry.get());
    addExpiry(text, "log", log.certificateExpiry());
  }

  private static void addExpiry(MetricsText text, String port, @Nullable Instant expiry) {
    if (expiry != null) {
      text.gauge(
          "engram_tls_certificate_expiry_timestamp_seconds",
          "When the certificate in use expires",
          (double) expiry.getEpochSecond(),
          "port",
          port);
    }
  }
}
