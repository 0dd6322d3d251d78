package io.engramdb.distribution.kubernetes.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.distribution.Artifacts;
import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import io.engramdb.it.harness.Worker;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A Kubernetes cluster for tests: the real control plane, and pods that run the real image under
 * runc. Needs root. Logs remain in {@code target/kubernetes/NAME/logs}.
 */
@NullMarked
public final class Kubernetes implements AutoCloseable {
  /** The default namespace of all methods. It enforces the restricted Pod Security Standard. */
  public static final String NAMESPACE = "engram";

  public static final Path CHART = Settings.root().resolve("deploy/helm/engram");

  /** Lets many JVMs start on few CPUs. */
  public static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1";

  private static final Duration LIMIT =
      Duration.ofSeconds(Settings.size("kubernetesWaitSeconds", 240));
  private static final long POLL_NANOS = Duration.ofMillis(200).toNanos();

  private final Set<Integer> toleratedExits = new HashSet<>();
  private final Teardown teardown;
  private final Workspace workspace;
  private final PodNetwork network;
  private final KubeControlPlane controlPlane;
  private final Path kubeconfig;
  private final KubernetesClient client;
  private final ContainerRuntime runtime;
  private final ServiceProxy services;
  private final ClusterDns dns;
  private final Kubelet kubelet;
  private final Worker nodes;

  public static Kubernetes start(String name) throws IOException {
    Teardown teardown = new Teardown();
    try {
      Kubernetes kubernetes = new Kubernetes(name, teardown);
      kubernetes.createNamespace(NAMESPACE);
      return kubernetes;
    } catch (IOException | RuntimeException | AssertionError e) {
      try (teardown) {
        throw e;
      }
    }
  }

  private Kubernetes(String name, Teardown teardown) throws IOException {
    this.teardown = teardown;
    workspace = teardown.add(Workspace.create(name));
    network = teardown.add(new PodNetwork(workspace));
    controlPlane = new KubeControlPlane(workspace, network);
    TcpProxy api =
        teardown.add(
            TcpProxy.onLoopback(() -> network.connect(PodNetwork.GATEWAY, KubeControlPlane.PORT)));
    kubeconfig = controlPlane.startApiServer(api.port());
    runtime = teardown.add(new ContainerRuntime(workspace));
    pushImage(Artifacts.imageName());
    Await.until(
        "the API server",
        LIMIT,
        () -> {
          network.checkDaemons();
          Await.pause(POLL_NANOS);
          return attempt("kubectl", "get", "--raw=/readyz").exitCode() == 0;
        });
    controlPlane.startControllers();
    client =
        teardown.add(
            new KubernetesClientBuilder()
                .withConfig(Config.fromKubeconfig(kubeconfig.toFile()))
                .build());

    ObjectCache cache = new ObjectCache(client);
    services = teardown.add(new ServiceProxy(network, cache));
    dns = new ClusterDns(workspace, network, cache);
    kubelet = new Kubelet(workspace, cache, network, runtime);
    kubelet.registerNodes();
    VolumeProvisioner volumes = new VolumeProvisioner(workspace, cache);
    volumes.register();
    nodes =
        Worker.start(
            "nodes",
            1,
            _ -> {
              volumes.sync();
              kubelet.sync();
              services.sync();
              dns.sync();
              Await.pause(POLL_NANOS);
            });
    teardown.<AutoCloseable>add(nodes::stop);
  }

  public KubernetesClient client() {
    return client;
  }

  public void createNamespace(String name) {
    client
        .resource(
            new NamespaceBuilder()
                .withNewMetadata()
                .withName(name)
                .addToLabels("pod-security.kubernetes.io/enforce", "restricted")
                .endMetadata()
                .build())
        .create();
  }

  public String kubectl(String... arguments) {
    return attempt("kubectl", arguments).orFail().out().strip();
  }

  public String helm(String... arguments) {
    return attempt("helm", arguments).orFail().out().strip();
  }

  /** Runs kubectl or helm, without the user's own settings and caches. */
  public Command.Result attempt(String program, String... arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "-i",
                "PATH=" + System.getenv("PATH"),
                "HOME=" + workspace.file("home"),
                "KUBECONFIG=" + kubeconfig,
                program));
    command.addAll(List.of(arguments));
    return Command.run(LIMIT, null, Map.of(), command);
  }

  public void apply(String yaml) {
    kubectl("apply", "--filename=" + write("manifest.yaml", yaml));
  }

  /** Installs or upgrades the release {@code engram}. */
  public void installChart(String values, String... arguments) {
    Stream<String> install =
        Stream.of(
            "upgrade",
            "--install",
            "engram",
            CHART.toString(),
            "--values=" + write("values.yaml", values),
            "--set=pod.javaOptions=" + JAVA_OPTIONS);
    note(helm(Stream.concat(install, Stream.of(arguments)).toArray(String[]::new)));
  }

  /** Makes the image available under another name. */
  public void pushImage(String name) {
    runtime.addImage(name, Artifacts.imageBundle());
  }

  /** Returns a loopback port that leads to the ready pods of a Service in any namespace. */
  public int forward(String service, int port) throws IOException {
    return teardown
        .add(
            TcpProxy.onLoopback(
                () -> services.connect(each -> each.getMetadata().getName().equals(service), port)))
        .port();
  }

  /** Returns the host and port at which pods reach a server of the test. */
  public String expose(int loopbackPort) throws IOException {
    TcpProxy proxy =
        TcpProxy.start(
            network.listen(PodNetwork.GATEWAY, 0),
            () -> new Socket(InetAddress.getLoopbackAddress(), loopbackPort));
    return PodNetwork.GATEWAY + ":" + teardown.add(proxy).port();
  }

  /** Runs a program of this machine in the pods' network, with the cluster's DNS. */
  public Command.Result run(String... command) {
    return network.run(command);
  }

  public String exec(String pod, String... command) {
    return runtime.exec(pod, command);
  }

  public Path volume(String claim) {
    return VolumeProvisioner.directory(
        workspace, client.persistentVolumeClaims().withName(claim).require());
  }

  /** Kills all containers. They restart at new addresses, which DNS reports only after a while. */
  public void rebootNodes(Duration staleDns) {
    dns.keepStale(staleDns);
    kubelet.reboot();
  }

  /** Cuts a pod and its kubelet off, as a dead machine is, or connects them again. */
  public void setPlugged(String pod, boolean plugged) {
    note(pod + (plugged ? " is connected again" : " is cut off"));
    kubelet.setPlugged(pod, plugged);
  }

  /** Returns the audit events of service accounts' requests that were refused. */
  public List<String> forbiddenRequests() throws IOException {
    return controlPlane.forbiddenRequests();
  }

  public void tolerateExit(int code) {
    toleratedExits.add(code);
  }

  /** Waits for a condition, but fails as soon as a daemon or a container has crashed. */
  public void await(String what, Callable<Boolean> condition) {
    Await.value(
        () -> what + "\n" + workspace.tail("timeline"),
        LIMIT,
        () -> {
          Await.pause(POLL_NANOS);
          network.checkDaemons();
          nodes.checkHealthy();
          assertEquals(
              List.of(),
              runtime.crashes().stream()
                  .filter(crash -> !toleratedExits.contains(crash.exitCode()))
                  .toList());
          return condition.call() ? Optional.of(true) : Optional.empty();
        });
  }

  /** Writes a file that is deleted with the cluster. */
  public Path write(String name, String text) {
    return workspace.write(name, text);
  }

  /** Adds a line to {@code timeline.log}. */
  public void note(String event) {
    workspace.note(event);
  }

  @Override
  public void close() throws IOException {
    try (teardown) {
      Files.writeString(
          workspace.log("events"), attempt("kubectl", "events", "--all-namespaces").out());
      Files.writeString(
          workspace.log("objects"),
          attempt(
                  "kubectl",
                  "get",
                  "engram,all,pvc,pdb,configmaps",
                  "--all-namespaces",
                  "--output=yaml")
              .out());
    }
  }
}
