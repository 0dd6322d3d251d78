package io.engramdb.operator.manifest;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigSources;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import io.engramdb.operator.SampleClusters;
import io.engramdb.operator.inventory.Defaults;
import io.engramdb.operator.inventory.Inventory;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberPodTest {
  @Test
  void usersTextStaysText(@TempDir Path root) throws IOException, ConfigException {
    String text = "# \"ü\" \\n $(HOME)";
    PodTemplateSpec pod =
        SampleClusters.pod(
            SampleClusters.running(
                "parameters: {syslog-ident: '" + text + "'}, pod: {javaOptions: '-Dx=$(HOME)'}"),
            0);
    Configuration configuration =
        ConfigSources.load(
            ConfigTable.standard(),
            SampleClusters.writeConfiguration(pod, root),
            Map.of(),
            List.of());
    assertEquals(text, configuration.text("syslog-ident"));
    assertFalse(configuration.flag("log-create") || configuration.flag("log-join"));
    assertEquals(
        "-Dx=$$(HOME)", pod.getSpec().getContainers().getFirst().getEnv().getFirst().getValue());
  }

  @Test
  void onlySettingsOfTheProcessCauseARestart() {
    for (String live :
        List.of(
            "shards: 3",
            "replicas: 4",
            "parameters: {timeout: 5}",
            "parameters: {oidc-issuer: 'https://login.example.com'}",
            "size: {storage: 1Ti}",
            "users: [{name: a, secret: a}]")) {
      assertEquals(revision(""), revision(live), live);
    }
    for (String rolling :
        List.of(
            "image: other",
            "size: {memory: 4Gi}",
            "parameters: {maxclients: 5}",
            "dataTiering: {size: 1Gi}",
            "encryption: {keySecret: keys}",
            "parameters: {oidc-issuer: 'https://kubernetes.default.svc.cluster.local'}",
            "pod: {userIds: Platform}",
            "pod: {annotations: {a: b}}")) {
      assertNotEquals(revision(""), revision(rolling), rolling);
    }
  }

  @Test
  void onlyDataNodesGetTheDataKey() {
    String fields = "replicas: 1, encryption: {keySecret: keys}";
    for (Inventory inventory :
        List.of(SampleClusters.planned(fields), SampleClusters.running(fields))) {
      assertEquals(List.of(true, true, false), mounts(inventory, "data-key-file", "keys"));
    }
  }

  @Test
  void allMembersGetTheClusterAuthority() {
    Inventory inventory =
        SampleClusters.running("replicas: 1, tls: {secret: own, clusterCaSecret: members}");
    assertEquals(
        List.of(true, true, true), mounts(inventory, "tls-cluster-ca-cert-file", "members"));
  }

  @Test
  void membersAndTasksFollowThePlatform() {
    Defaults openShift = new Defaults("arm64", true, true, false, false, false, false, 0, false);
    Inventory inventory = SampleClusters.planned("backup: {store: 's3://b'}", openShift);
    for (PodSpec pod :
        List.of(
            SampleClusters.pod(inventory, 0).getSpec(),
            new StorePod(inventory, requireNonNull(inventory.spec().backup()))
                .deleteBackups()
                .getSpec())) {
      assertEquals(Map.of("kubernetes.io/arch", "arm64"), pod.getNodeSelector());
      assertNull(pod.getSecurityContext().getRunAsUser());
      assertNull(pod.getSecurityContext().getRunAsGroup());
      assertNull(pod.getSecurityContext().getFsGroup());
      assertEquals(true, pod.getSecurityContext().getRunAsNonRoot());
    }
    Inventory fixed = SampleClusters.planned("pod: {userIds: Fixed}", openShift);
    assertEquals(10_001, SampleClusters.pod(fixed, 0).getSpec().getSecurityContext().getFsGroup());
  }

  /** Returns for each member whether a directive names a file that the Secret provides. */
  private static List<Boolean> mounts(Inventory inventory, String directive, String secret) {
    List<Boolean> result = new ArrayList<>();
    for (int member = 0; member < inventory.roster().members().size(); member++) {
      PodTemplateSpec pod = SampleClusters.pod(inventory, member);
      List<String> mounted = new ArrayList<>();
      for (Volume volume : pod.getSpec().getVolumes()) {
        if (volume.getSecret() != null && volume.getSecret().getSecretName().equals(secret)) {
          String entry = volume.getSecret().getItems().getFirst().getPath();
          pod.getSpec().getContainers().getFirst().getVolumeMounts().stream()
              .filter(mount -> mount.getName().equals(volume.getName()))
              .forEach(mount -> mounted.add(directive + " " + mount.getMountPath() + "/" + entry));
        }
      }
      String file =
          pod.getMetadata().getAnnotations().getOrDefault(MemberPod.CONFIG_ANNOTATION, "");
      assertEquals(mounted, file.lines().filter(line -> line.startsWith(directive)).toList());
      result.add(!mounted.isEmpty());
    }
    return result;
  }

  private static String revision(String fields) {
    return Revision.of(SampleClusters.pod(SampleClusters.running(fields), 0).getMetadata());
  }
}
