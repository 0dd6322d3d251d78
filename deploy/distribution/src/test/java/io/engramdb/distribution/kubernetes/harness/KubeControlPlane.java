package io.engramdb.distribution.kubernetes.harness;

import io.engramdb.node.orchestration.setup.CertificateAuthority;
import io.engramdb.node.orchestration.setup.RandomIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Runs the real etcd, API server, controller manager and scheduler. */
@NullMarked
record KubeControlPlane(Workspace workspace, PodNetwork network) {
  static final int PORT = 6443;
  private static final String AUDIT_POLICY =
      """
      apiVersion: audit.k8s.io/v1
      kind: Policy
      omitStages: [RequestReceived]
      rules: [{level: Metadata, userGroups: ["system:serviceaccounts"]}]
      """;
  private static final String KUBECONFIG =
      """
      apiVersion: v1
      kind: Config
      current-context: test
      contexts: [{name: test, context: {cluster: test, user: admin, namespace: %s}}]
      clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: "%s"}}]
      users: [{name: admin, user: {token: "%s"}}]
      """;

  /** Returns the administrator's kubeconfig for a loopback port that is forwarded to the server. */
  Path startApiServer(int forwardedPort) throws IOException {
    CertificateAuthority authority = CertificateAuthority.create(Instant.now());
    CertificateAuthority.Pem server =
        authority.issue(
            "kubernetes",
            List.of("127.0.0.1", PodNetwork.GATEWAY, "kubernetes.default.svc"),
            Instant.now());
    Path trusted = workspace.write("ca.crt", authority.pem().certificate());
    Path certificate = workspace.write("tls.crt", server.certificate());
    Path key = workspace.write("tls.key", server.key());
    String token = RandomIds.secret();
    network.startDaemon("etcd", "--data-dir=" + workspace.file("etcd"), "--unsafe-no-fsync");
    network.startDaemon(
        "kube-apiserver",
        "--etcd-servers=http://127.0.0.1:2379",
        "--advertise-address=" + PodNetwork.GATEWAY,
        "--secure-port=" + PORT,
        "--tls-cert-file=" + certificate,
        "--tls-private-key-file=" + key,
        "--token-auth-file=" + workspace.write("tokens.csv", token + ",admin,1,system:masters\n"),
        "--authorization-mode=RBAC",
        "--service-cluster-ip-range=" + PodNetwork.SERVICE_RANGE,
        "--service-account-key-file=" + certificate,
        "--service-account-signing-key-file=" + key,
        "--service-account-issuer=https://kubernetes.default.svc",
        "--enable-admission-plugins=OwnerReferencesPermissionEnforcement",
        "--disable-admission-plugins=TaintNodesByCondition",
        "--audit-policy-file=" + workspace.write("audit.yaml", AUDIT_POLICY),
        "--audit-log-path=" + workspace.log("audit"));
    workspace.write(
        "gateway.kubeconfig",
        String.format(Locale.ROOT, KUBECONFIG, Kubernetes.NAMESPACE, PORT, trusted, token));
    return workspace.write(
        "kubeconfig",
        String.format(
            Locale.ROOT, KUBECONFIG, Kubernetes.NAMESPACE, forwardedPort, trusted, token));
  }

  void startControllers() throws IOException {
    String kubeconfig = "--kubeconfig=" + workspace.file("gateway.kubeconfig");
    network.startDaemon("kube-scheduler", kubeconfig, "--secure-port=0", "--leader-elect=false");
    network.startDaemon(
        "kube-controller-manager",
        kubeconfig,
        "--secure-port=0",
        "--leader-elect=false",
        // The test kubelet sends no heartbeats.
        "--controllers=*,-node-lifecycle-controller",
        "--root-ca-file=" + workspace.file("ca.crt"),
        "--flex-volume-plugin-dir=" + workspace.file("flex"));
  }

  List<String> forbiddenRequests() throws IOException {
    try (Stream<String> events = Files.lines(workspace.log("audit"))) {
      return events.filter(event -> event.contains("\"code\":403")).toList();
    }
  }
}
