package io.engramdb.control.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.engramdb.control.ControlPlane;
import io.engramdb.control.PlaneSettings;
import io.engramdb.control.http.HttpServer;
import io.engramdb.control.http.ServerCertificate;
import io.engramdb.control.platform.kubernetes.KubernetesSettings;
import io.engramdb.control.sso.SsoSettings;
import io.engramdb.snapshot.objects.DurableFiles;
import io.engramdb.snapshot.objects.StoreUrl;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** {@code engram serve}. */
@CommandLine.Command(
    name = "serve",
    description = "Runs the MemoryDB API and the web console. Clusters keep running when it stops.",
    showDefaultValues = true,
    sortOptions = false)
final class ServeCommand implements Callable<Integer> {
  private static final int MAX_CLUSTER_PORT = 55_000;

  @CommandLine.Spec CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

  @Option(names = "--dir", paramLabel = "DIR", description = "state, credentials and clusters")
  Path directory = Path.of(".engram-control");

  @Option(
      names = "--port",
      paramLabel = "P",
      defaultValue = ControlMain.DEFAULT_PORT,
      description = "port of the API and the console")
  int port;

  @Option(names = "--bind", paramLabel = "ADDRESS", description = "address of that port")
  String bind = "127.0.0.1";

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description = "PEM certificate chain for HTTPS")
  @Nullable Path certificate;

  @Option(names = "--tls-key", paramLabel = "FILE", description = "its PEM private key")
  @Nullable Path key;

  @Option(
      names = "--cluster-host",
      paramLabel = "ADDRESS",
      description = "address that new clusters listen on and announce")
  String clusterHost = "127.0.0.1";

  @Option(
      names = "--cluster-port",
      paramLabel = "P",
      description = "lowest port for clusters that are created without one")
  int clusterPort = 6379;

  @Option(
      names = "--backup-store",
      paramLabel = "URL",
      description = "s3://bucket/prefix or file:/path (default: DIR/backups)")
  @Nullable String backupStore;

  @Option(
      names = "--s3-endpoint",
      paramLabel = "URL",
      defaultValue = "${env:AWS_ENDPOINT_URL_S3}",
      description = "an S3 service other than Amazon's")
  @Nullable URI s3Endpoint;

  @Option(
      names = "--sns-endpoint",
      paramLabel = "URL",
      description = "an SNS service other than Amazon's")
  @Nullable URI snsEndpoint;

  @Option(names = "--region", paramLabel = "NAME", description = "region in ARNs and for S3")
  String region = ControlMain.DEFAULT_REGION;

  @Option(
      names = "--node-types",
      paramLabel = "FILE",
      description = "the table of node types (default: DIR/node-types.conf)")
  @Nullable Path nodeTypes;

  @CommandLine.Mixin ProvisionerOptions provisioner = new ProvisionerOptions();

  @CommandLine.Mixin SsoOptions singleSignOn = new SsoOptions();

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  @Override
  public Integer call() throws IOException, InterruptedException {
    PlaneSettings settings = settings();
    SsoSettings sso = singleSignOn.settings(System.getenv());
    ServerCertificate tls =
        certificate == null || key == null ? null : new ServerCertificate(certificate, key);
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logs) {
      logs.getLogger("org.eclipse.jetty").setLevel(Level.WARN);
      logs.getLogger("io.javalin").setLevel(Level.WARN);
    }
    for (Path file : Stream.of(certificate, key, nodeTypes).filter(Objects::nonNull).toList()) {
      DurableFiles.syncPath(file);
    }
    ControlPlane plane = ControlPlane.open(settings, Clock.systemUTC());
    HttpServer server = new HttpServer(plane, new HttpServer.Listener(bind, port, tls), sso);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  server.close();
                  plane.close();
                }));
    if (tls == null && !new InetSocketAddress(bind, port).getAddress().isLoopbackAddress()) {
      System.err.println(
          "engram: warning: without --tls-cert, passwords and keys cross the network unencrypted");
    }
    if (sso != null) {
      System.out.printf(
          "Single sign-on: register the redirect URI %s with %s%n%n",
          sso.redirectUri(), sso.issuer());
    }
    printUsage(server.url(), settings.credentialsFile());
    printConnecting(settings);
    plane.start();
    Thread.currentThread().join();
    return 0;
  }

  private PlaneSettings settings() {
    check(port >= 0 && port <= 0xffff, "--port is 0 to 65535");
    check(
        clusterPort > 0 && clusterPort <= MAX_CLUSTER_PORT,
        "--cluster-port is 1 to " + MAX_CLUSTER_PORT);
    check((certificate == null) == (key == null), "give both --tls-cert and --tls-key");
    check(region.matches("[a-z0-9-]{1,32}"), "--region is a name such as us-east-1");
    check(
        nodeTypes == null || Files.isReadable(nodeTypes), "--node-types: cannot read " + nodeTypes);
    InetSocketAddress host = new InetSocketAddress(clusterHost, 0);
    check(
        !host.isUnresolved() && !host.getAddress().isAnyLocalAddress(),
        "--cluster-host must be an address that clients can connect to");
    Path absolute = directory.toAbsolutePath().normalize();
    check(
        absolute.toString().matches("[^?&\\p{Cntrl}]*"),
        "--dir is part of store URLs and must not contain ?, & or control characters");
    try {
      String store =
          backupStore == null ? null : StoreUrl.absolute(backupStore, Path.of("").toAbsolutePath());
      if (store != null) {
        StoreUrl.parse(store).requireFitForBackups();
      }
      return new PlaneSettings(
          absolute,
          region,
          clusterHost,
          clusterPort,
          store,
          s3Endpoint,
          snsEndpoint,
          nodeTypes,
          provisioner.kubernetes(store));
    } catch (IllegalArgumentException e) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "--backup-store: " + e.getMessage(), e);
    }
  }

  private void check(boolean condition, String message) {
    if (!condition) {
      throw new CommandLine.ParameterException(spec.commandLine(), message);
    }
  }

  private void printUsage(String url, Path credentials) {
    System.out.print(
        """
        Engram control plane: %1$s

        Open that address and sign in with the access key in %2$s, or use the AWS CLI:

          export AWS_SHARED_CREDENTIALS_FILE='%3$s'
          export AWS_REGION=%4$s AWS_DEFAULT_REGION=%4$s
          export AWS_ENDPOINT_URL_MEMORYDB=%1$s
          aws memorydb create-cluster --cluster-name demo --node-type db.t4g.small \\
              --acl-name open-access

        """
            .formatted(url, credentials, credentials.toString().replace("'", "'\\''"), region));
  }

  private static void printConnecting(PlaneSettings settings) {
    KubernetesSettings kubernetes = settings.kubernetes();
    String authority = settings.directory().resolve("clusters/demo/tls/ca.crt").toString();
    System.out.println(
        "\nWhen describe-clusters shows it as available, connect. TLS is on by default:\n");
    if (kubernetes != null) {
      authority = "ca.crt";
      System.out.printf(
          "  kubectl -n %s get configmap demo-ca -o 'jsonpath={.data.ca\\.crt}' > ca.crt%n",
          kubernetes.namespace());
    }
    System.out.print(
        """
          redis-cli -c --tls --cacert '%s' \\
              -h %s -p "$(aws memorydb describe-clusters --cluster-name demo \\
              --query 'Clusters[0].ClusterEndpoint.Port' --output text)"
        """
            .formatted(
                authority.replace("'", "'\\''"),
                kubernetes == null
                    ? settings.clusterHost()
                    : "demo-cluster.%s.svc.%s"
                        .formatted(kubernetes.namespace(), kubernetes.domain())));
  }
}
