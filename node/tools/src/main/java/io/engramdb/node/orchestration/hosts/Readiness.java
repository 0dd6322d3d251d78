package io.engramdb.node.orchestration.hosts;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.WaitLimit;
import io.engramdb.snapshot.time.RunningClock;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Waits until the next host may be installed: each member serves, or has an empty disk and waits
 * for other hosts.
 */
final class Readiness {
  private static final int TIMEOUT_MS = 2000;
  private static final int MAX_BODY_BYTES = 4096;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

  private Readiness() {}

  /** Returns the state of each member, by name. */
  static Map<String, String> await(
      List<Configuration> members, BooleanSupplier running, WaitLimit limit, Progress progress) {
    return await(() -> probeAll(members), running, limit, progress, RunningClock::nanoTime);
  }

  static Map<String, String> await(
      Supplier<Map<String, String>> probe,
      BooleanSupplier running,
      WaitLimit limit,
      Progress progress,
      LongSupplier nanoTime) {
    Set<Map<String, String>> seen = new HashSet<>();
    long advancedNanos = nanoTime.getAsLong();
    long reportedNanos = advancedNanos;
    while (true) {
      Map<String, String> states = probe.get();
      if (areSettled(states)) {
        return states;
      }
      long nowNanos = nanoTime.getAsLong();
      if (limit.followsProgress() && seen.add(states)) {
        advancedNanos = nowNanos;
      }
      if (!running.getAsBoolean()) {
        throw failure("has stopped");
      }
      if (nowNanos - advancedNanos >= limit.duration().toNanos()) {
        throw failure("is not ready yet: " + states);
      }
      if (nowNanos - reportedNanos >= REPORT_INTERVAL.toNanos()) {
        reportedNanos = nowNanos;
        progress.message("waiting ... " + states);
      }
      Poll.pause(POLL_INTERVAL);
    }
  }

  private static AdminException failure(String problem) {
    return new AdminException(
        Reason.UNAVAILABLE,
        "the service is installed but " + problem + "; see journalctl -u engram");
  }

  private static boolean areSettled(Map<String, String> states) {
    return states.values().stream()
        .allMatch(state -> state.equals("ready") || state.startsWith("waiting for "));
  }

  private static Map<String, String> probeAll(List<Configuration> members) {
    Map<String, String> states = new LinkedHashMap<>();
    members.forEach(member -> states.put(member.text("node-name"), probe(member)));
    return states;
  }

  private static String probe(Configuration member) {
    String bind = member.text("metrics-bind");
    HostPort address =
        new HostPort(
            Set.of("0.0.0.0", "::").contains(bind) ? "127.0.0.1" : bind,
            (int) member.number("metrics-port"));
    try {
      HttpURLConnection http =
          (HttpURLConnection)
              URI.create("http://" + address + "/health/ready")
                  .toURL()
                  .openConnection(Proxy.NO_PROXY);
      http.setConnectTimeout(TIMEOUT_MS);
      http.setReadTimeout(TIMEOUT_MS);
      boolean ok = http.getResponseCode() == HttpURLConnection.HTTP_OK;
      try (InputStream body = ok ? http.getInputStream() : http.getErrorStream()) {
        String state =
            body == null
                ? ""
                : new String(body.readNBytes(MAX_BODY_BYTES), StandardCharsets.UTF_8).strip();
        // Another program on this port may answer 200 too.
        return ok && Set.of("leading", "following").contains(state) ? "ready" : summary(state);
      }
    } catch (IOException e) {
      return "no answer at " + address;
    }
  }

  /** Keeps the progress of a load, but not the time left, which changes even if it is stuck. */
  static String summary(String page) {
    return page.lines()
        .limit(2)
        .collect(Collectors.joining(" "))
        .replaceFirst(", \\d+ s left$", "");
  }
}
