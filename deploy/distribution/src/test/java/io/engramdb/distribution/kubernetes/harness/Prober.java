package io.engramdb.distribution.kubernetes.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Probe;
import java.io.IOException;
import java.net.Socket;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs one HTTP, TCP or exec probe of a started container. An absent probe always passes. */
@NullMarked
final class Prober {
  private final @Nullable Probe probe;
  private final RuntimeSpec target;
  private final PodNetwork network;
  private final ContainerRuntime.Instance instance;
  private Instant due = Instant.now();
  private int failures;
  private boolean passing;

  Prober(
      @Nullable Probe probe,
      RuntimeSpec target,
      PodNetwork network,
      ContainerRuntime.Instance instance) {
    this.probe = probe;
    this.target = target;
    this.network = network;
    this.instance = instance;
    if (probe != null && probe.getInitialDelaySeconds() != null) {
      due = due.plusSeconds(probe.getInitialDelaySeconds());
    }
  }

  boolean passes() {
    return probe == null || passing;
  }

  boolean hasFailed() {
    return probe != null && failures >= probe.getFailureThreshold();
  }

  void runIfDue() {
    if (probe != null && Instant.now().isAfter(due)) {
      due = Instant.now().plusSeconds(probe.getPeriodSeconds());
      failures = succeeds(probe) ? 0 : failures + 1;
      passing = failures == 0 || (passing && !hasFailed());
    }
  }

  private boolean succeeds(Probe action) {
    if (action.getExec() != null) {
      return instance.exec(action.getExec().getCommand()).exitCode() == 0;
    }
    HTTPGetAction http = action.getHttpGet();
    String address = target.sandbox().address();
    int port = number(http == null ? action.getTcpSocket().getPort() : http.getPort());
    try (Socket socket = network.connect(address, port)) {
      if (http == null) {
        return true;
      }
      socket.setSoTimeout(action.getTimeoutSeconds() * 1000);
      String request =
          String.format(
              Locale.ROOT,
              "GET %s HTTP/1.1\r\nHost: %s:%d\r\nConnection: close\r\n\r\n",
              http.getPath(),
              address,
              port);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8)
          .matches("(?s)HTTP/1\\.. [23].*");
    } catch (IOException _) {
      return false;
    }
  }

  private int number(IntOrString port) {
    return port.getIntVal() != null
        ? port.getIntVal()
        : target.container().getPorts().stream()
            .filter(each -> port.getStrVal().equals(each.getName()))
            .findFirst()
            .orElseThrow()
            .getContainerPort();
  }
}
