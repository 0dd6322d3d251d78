package io.engramdb.node.orchestration.hosts;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.orchestration.Poll;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Waits until the next host may be installed: each member serves, or has an empty disk and waits
 * for other hosts.
 */
final class Readiness {
  private static final int TIMEOUT_MS = 2000;
  private static final int MAX_BODY_BYTES = 4096;

  private Readiness() {}

  /** Returns the state of each member, by name. */
  static Map<String, String> await(
      List<Configuration> members, BooleanSupplier running, Duration limit) {
    Map<String, String> states =
        Poll.value(
            limit, () -> probeAll(members), each -> areSettled(each) || !running.getAsBoolean());
    if (!areSettled(states)) {
      String problem = running.getAsBoolean() ? "is not ready yet: " + states : "has stopped";
      throw new AdminException(
          Reason.UNAVAILABLE,
          "the service is installed but " + problem + "; see journalctl -u engram");
    }
    return states;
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
        return ok && Set.of("leading", "following").contains(state)
            ? "ready"
            : state.lines().findFirst().orElse("");
      }
    } catch (IOException e) {
      return "no answer at " + address;
    }
  }
}
