package io.engramdb.node.orchestration.hosts;

import static io.engramdb.node.orchestration.setup.SettingRules.require;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.TextLines;
import io.engramdb.node.config.BundleFiles;
import io.engramdb.node.orchestration.local.CertificateMaker;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.DirectoryLock;
import io.engramdb.node.orchestration.setup.CertificateAuthority;
import io.engramdb.node.orchestration.setup.RandomIds;
import io.engramdb.node.orchestration.setup.SettingRules;
import io.engramdb.snapshot.objects.DurableDirectories;
import io.engramdb.snapshot.objects.Volumes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The output of {@code engram bundle}: the plan, the authority, the password and the bundles. */
public record BundleDirectory(Path root) {

  /**
   * A new cluster, or a change of the stored one.
   *
   * @param hosts each {@code HOST=ZONE}
   * @param settings derives the settings from the stored or default ones
   */
  public record Request(
      List<String> hosts,
      Map<String, String> replacements,
      UnaryOperator<BundleSettings> settings,
      @Nullable String password,
      @Nullable String clusterId,
      @Nullable Path dataKeyFile) {}

  public Path authority() {
    return CertificateMaker.authorityFile(root);
  }

  public Path passwordFile() {
    return root.resolve("password");
  }

  public Path bundle(Host host) {
    return root.resolve(host.address());
  }

  private Path planFile() {
    return root.resolve("hosts.json");
  }

  /** Writes all bundles with new certificates. Repeating it completes an interrupted run. */
  public HostCluster write(Request request, Instant now) {
    // A refused request must not leave a directory behind.
    plan(request, stored());
    try {
      requireUsable();
      DurableDirectories.create(root);
      try (DirectoryLock _ = DirectoryLock.forCommand(root)) {
        Optional<HostCluster> before = stored();
        HostCluster cluster = plan(request, before);
        List<Host> previous = before.map(HostCluster::hosts).orElse(List.of());
        if (previous.stream().anyMatch(host -> Files.exists(bundle(host)))) {
          requireSecrets(request);
        }
        previous.stream()
            .filter(host -> cluster.find(host.address()).isEmpty())
            .forEach(host -> ClusterDirectory.delete(bundle(host)));
        ClusterDirectory.writePrivate(
            planFile(),
            new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(cluster) + "\n");
        BundleKey key = new BundleKey(root, request.dataKeyFile());
        key.keep();
        writeBundles(cluster, password(request), key, now);
        return cluster;
      }
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "cannot write the bundles: " + e);
    }
  }

  /** Returns the plan, if the directory holds bundles. */
  public Optional<HostCluster> stored() {
    return Files.exists(planFile())
        ? Optional.of(ClusterDirectory.parse(planFile(), HostCluster.class))
        : Optional.empty();
  }

  private HostCluster plan(Request request, Optional<HostCluster> stored) {
    require(
        stored.isPresent() || !request.hosts().isEmpty(),
        root + " holds no bundles; list the hosts, for example: db1=a db2=b db3=c");
    BundleSettings settings =
        request.settings().apply(stored.map(HostCluster::settings).orElse(BundleSettings.DEFAULT));
    SettingRules.login(
        settings.user(), Objects.requireNonNullElseGet(request.password(), RandomIds::secret));
    new BundleKey(root, request.dataKeyFile())
        .check(
            settings,
            stored.map(HostCluster::hosts).orElse(List.of()).stream()
                .map(host -> new BundleFiles(bundle(host)))
                .toList());
    String id = request.clusterId();
    HostCluster cluster =
        stored.orElseGet(() -> HostCluster.create(id == null ? RandomIds.id() : id, settings));
    require(id == null || id.equals(cluster.id()), root + " belongs to cluster " + cluster.id());
    for (Map.Entry<String, String> each : request.replacements().entrySet()) {
      cluster = cluster.replace(each.getKey(), each.getValue());
    }
    return cluster.update(settings, request.hosts().stream().map(Host::parse).toList());
  }

  private void requireUsable() throws IOException {
    if (Files.exists(root) && Files.notExists(planFile())) {
      try (Stream<Path> entries = Files.list(root)) {
        require(
            entries.allMatch(
                entry ->
                    Volumes.isSystemEntry(entry)
                        || entry
                            .getFileName()
                            .toString()
                            .matches("\\..*|hosts\\.json\\.(new|.+\\.tmp)")),
            root + " is not empty and holds no bundles; use another --dir");
      }
    }
  }

  /** New secrets would cut the next installed host off from its peers or clients. */
  private void requireSecrets(Request request) {
    require(Files.exists(authority()), authority() + " is missing; every bundle has a copy");
    require(
        request.password() != null || Files.exists(passwordFile()),
        passwordFile() + " is missing; give --password");
  }

  private String password(Request request) throws IOException {
    if (request.password() == null && Files.exists(passwordFile())) {
      String stored =
          TextLines.read(passwordFile()).stream().findFirst().map(TextLines::decode).orElse("");
      require(!stored.isEmpty(), passwordFile() + " has no password in its first line");
      return stored;
    }
    String password = Objects.requireNonNullElseGet(request.password(), RandomIds::secret);
    ClusterDirectory.writePrivate(passwordFile(), password + "\n");
    return password;
  }

  private void writeBundles(HostCluster cluster, String password, BundleKey key, Instant now)
      throws IOException {
    CertificateMaker certificates = new CertificateMaker(root, now);
    CertificateAuthority authority = certificates.authority();
    BundleConfig config = new BundleConfig(cluster, password, key.exists());
    for (Host host : cluster.hosts()) {
      CertificateAuthority.Pem pem = authority.issue("Engram host", List.of(host.address()), now);
      if (CertificateAuthority.expiry(pem.certificate())
          .isAfter(CertificateAuthority.expiry(authority.pem().certificate()))) {
        authority = authority.renewed(now);
        certificates.write("ca", authority.pem());
      }
      BundleFiles bundle = new BundleFiles(bundle(host));
      ClusterDirectory.writePrivate(bundle.authority(), authority.pem().certificate());
      ClusterDirectory.writePrivate(bundle.key(), pem.key());
      ClusterDirectory.writePrivate(bundle.certificate(), pem.certificate());
      key.addTo(bundle);
      for (Map.Entry<Path, String> file : config.files(host, bundle).entrySet()) {
        ClusterDirectory.writePrivate(file.getKey(), file.getValue());
      }
    }
  }
}
