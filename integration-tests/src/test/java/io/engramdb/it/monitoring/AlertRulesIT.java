package io.engramdb.it.monitoring;

import static io.engramdb.it.monitoring.MonitoringFiles.matches;
import static io.engramdb.it.monitoring.MonitoringFiles.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.it.harness.Command;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The alert rules against synthetic series. */
@NullMarked
class AlertRulesIT {
  @Test
  void everyAlertHasATestThatFiresItAndARunbookEntry() throws IOException {
    Set<String> alerts = matches("(?<=- alert: )\\w+", read("alerts.yml"));
    assertFalse(alerts.isEmpty());
    assertEquals(alerts, matches("(?<=labels: '\\{alertname=\")\\w+", read("alerts.test.yml")));
    assertEquals(alerts, matches("(?<=### )Engram\\w+", read("../../docs/monitoring.md")));
    assertEquals(
        alerts.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toSet()),
        matches("(?<=runbook: docs/monitoring.md#)\\w+", read("alerts.yml")));
  }

  @Test
  @Tag("long")
  @Tag("install")
  void promtoolAcceptsTheConfigurationAndFiresTheAlerts() {
    promtool("check", "config", "prometheus.yml");
    promtool("test", "rules", "alerts.test.yml");
  }

  private static void promtool(String verb, String kind, String file) {
    Command.run(
            Duration.ofMinutes(2),
            "promtool",
            verb,
            kind,
            MonitoringFiles.DIRECTORY.resolve(file).toString())
        .orFail();
  }
}
