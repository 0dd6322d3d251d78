package io.engramdb.node.cli;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.server.LogFormat;
import io.engramdb.node.server.SidecarRuntime;
import io.engramdb.node.server.SidecarSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code engram endpoint}: the endpoint as a process beside an application. */
@Command(
    name = EndpointCommand.NAME,
    description = {
      "Run an endpoint beside an application, in the foreground.",
      "Its clients see one standalone server. While it lives, a failover only delays their"
          + " requests. They log in with their own users, so it needs no password.",
      "Its heap is 64 MB, or ENGRAM_HEAP."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
@NullMarked
final class EndpointCommand implements Callable<Integer> {
  static final String NAME = "endpoint";

  private static final int MAX_PORT = 65_535;

  @Spec @Nullable CommandSpec spec;

  @Option(
      names = "--cluster",
      required = true,
      paramLabel = "HOST:PORT",
      description = "client port of a node; separate several by commas")
  String cluster = "";

  @Option(names = "--port", paramLabel = "PORT", description = "port for clients (default: 6379)")
  int port = 6379;

  @Option(
      names = "--bind",
      paramLabel = "ADDRESS",
      description = "where to listen; separate several by commas (default: loopback)")
  String bind = "127.0.0.1,-::1";

  @Option(
      names = "--maxclients",
      paramLabel = "N",
      description = "most clients (default: as many as the heap holds)")
  @Nullable Integer maxClients;

  @Option(
      names = "--metrics-port",
      paramLabel = "PORT",
      description = "HTTP port for /metrics, /health/live and /health/ready (default: none)")
  int metricsPort;

  @Option(
      names = "--metrics-bind",
      paramLabel = "ADDRESS",
      description = "where that port listens (default: 127.0.0.1)")
  String metricsBind = "127.0.0.1";

  @Option(
      names = "--log-format",
      paramLabel = "FORMAT",
      description = "legacy for text, or json (default: legacy)")
  String logFormat = "legacy";

  @Option(names = "--tls", description = "connect to the nodes with TLS")
  boolean tls;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "authority of the nodes' certificates")
  @Nullable Path authority;

  @Option(names = "--cert", paramLabel = "FILE", description = "certificate to show to the nodes")
  @Nullable Path certificate;

  @Option(names = "--key", paramLabel = "FILE", description = "key of that certificate")
  @Nullable Path key;

  @Option(
      names = "--tls-cert-file",
      paramLabel = "FILE",
      description = "serve clients with TLS and this certificate")
  @Nullable Path serverCertificate;

  @Option(names = "--tls-key-file", paramLabel = "FILE", description = "key of that certificate")
  @Nullable Path serverKey;

  @Option(
      names = "--tls-ca-cert-file",
      paramLabel = "FILE",
      description = "require client certificates from this authority")
  @Nullable Path clientAuthority;

  @Override
  public Integer call() {
    require(List.of("legacy", "json").contains(logFormat), "--log-format must be legacy or json");
    LogFormat.use(logFormat);
    return SidecarRuntime.run(settings());
  }

  private SidecarSettings settings() {
    require(port >= 1 && port <= MAX_PORT, "--port must be from 1 to " + MAX_PORT);
    require(
        metricsPort >= 0 && metricsPort <= MAX_PORT,
        "--metrics-port must be from 0 to " + MAX_PORT);
    require(metricsPort != port, "--metrics-port must differ from --port");
    require(maxClients == null || maxClients >= 1, "--maxclients must be at least 1");
    List<String> addresses = Stream.of(bind.split(",", -1)).map(String::strip).toList();
    require(!addresses.contains("") && !addresses.contains("-"), "--bind has an empty address");
    require(!metricsBind.isBlank(), "--metrics-bind has an empty address");
    require(key == null || certificate != null, "--key needs --cert");
    require(serverKey == null || serverCertificate != null, "--tls-key-file needs --tls-cert-file");
    require(
        clientAuthority == null || serverCertificate != null,
        "--tls-ca-cert-file needs --tls-cert-file");
    for (Path file :
        Arrays.asList(authority, certificate, key, serverCertificate, serverKey, clientAuthority)) {
      require(file == null || Files.isReadable(file), "cannot read " + file);
    }
    boolean secure = tls || authority != null || certificate != null;
    return new SidecarSettings(
        ClusterOption.parse(requireNonNull(spec), "--cluster", cluster).stream()
            .map(seed -> new Endpoint(seed.host(), seed.port()))
            .toList(),
        addresses,
        port,
        maxClients == null ? 0 : maxClients,
        metricsBind,
        metricsPort,
        serverCertificate == null
            ? null
            : new SidecarSettings.Tls(serverCertificate, serverKey, clientAuthority),
        secure ? new SidecarSettings.Tls(certificate, key, authority) : null);
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(requireNonNull(spec).commandLine(), message);
    }
  }
}
