package io.engramdb.distribution.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.distribution.kubernetes.harness.Kubernetes;
import io.engramdb.it.harness.Command;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code helm template} makes of the chart's values. */
@Tag("long")
@Tag("kubernetes")
@NullMarked
class ChartIT {
  private static final String OPENSHIFT = "--api-versions=security.openshift.io/v1";

  @ParameterizedTest
  @CsvSource({
    "--set=pod.userIds=null, Fixed,",
    "--set=pod.userIds=Platform, Platform,",
    "--set=pod.userIds=null, Platform, " + OPENSHIFT,
    "--set=pod.userIds=Fixed, Fixed, " + OPENSHIFT
  })
  void userIdsFollowThePlatform(String value, String expected, String platform) {
    List<PodSpec> pods = pods(platform == null ? render(value) : render(value, platform));
    assertEquals(expected, variable(pods, "ENGRAM_POD_USER_IDS"));
    Long id = expected.equals("Fixed") ? Long.valueOf(10_001) : null;
    for (PodSpec pod : pods) {
      assertEquals(id, pod.getSecurityContext().getRunAsUser());
      assertEquals(id, pod.getSecurityContext().getRunAsGroup());
      assertEquals(id, pod.getSecurityContext().getFsGroup());
    }
  }

  @Test
  void podsSelectTheImagesArchitecture() {
    List<PodSpec> pods = pods(render("--set=image.architecture=arm64,pod.nodeSelector.pool=db"));
    assertEquals("arm64", variable(pods, "ENGRAM_IMAGE_ARCHITECTURE"));
    for (PodSpec pod : pods) {
      assertEquals(Map.of("kubernetes.io/arch", "arm64", "pool", "db"), pod.getNodeSelector());
    }
    for (String value : List.of("any", "null")) {
      pods(render("--set=image.architecture=" + value))
          .forEach(pod -> assertEquals(Map.of(), pod.getNodeSelector()));
    }
  }

  @Test
  void releaseHasItsOwnLeaseUnlessTheUserGrantsTheRoles() {
    String manifests = render();
    assertEquals("blue-operator", variable(pods(manifests), "ENGRAM_OPERATOR_LEASE"));
    assertTrue(manifests.contains("[\"blue-operator\",\"engram-operator\"]"), manifests);
    assertEquals(
        "engram-operator",
        variable(pods(render("--set=rbac.create=false")), "ENGRAM_OPERATOR_LEASE"));
  }

  @Test
  void singleSignOnBecomesFlagsAndVolumes() {
    assertFalse(render().contains("oidc"));
    assertFalse(render("--set=controlPlane.oidc=null").contains("oidc"));
    String values =
        """
        --set-json=controlPlane.oidc={"issuer": "https://id.example.com", "clientId": "engram",\
         "publicUrl": "https://engram.example.com", "adminGroups": ["cn=a, dc=b", "$(HOME)"],\
         "clientSecretName": "client", "caConfigMap": "authority"}\
        """;
    PodSpec pod = pods(render(values)).getFirst();
    assertEquals(
        List.of(
            "--oidc-client-id=engram",
            "--oidc-groups-claim=groups",
            "--oidc-issuer=https://id.example.com",
            "--oidc-name-claim=email",
            "--public-url=https://engram.example.com",
            "--oidc-admin-group=cn=a, dc=b",
            "--oidc-admin-group=$$(HOME)",
            "--oidc-client-secret-file=/etc/engram/oidc-secret/client-secret",
            "--oidc-ca=/etc/engram/oidc-ca/ca.crt"),
        pod.getContainers().getFirst().getArgs().stream()
            .filter(argument -> argument.matches("--(oidc|public).*"))
            .toList());
    assertEquals(
        pod.getVolumes().stream().map(Volume::getName).sorted().toList(),
        pod.getContainers().getFirst().getVolumeMounts().stream()
            .map(VolumeMount::getName)
            .sorted()
            .toList());
  }

  private static String render(String... arguments) {
    Stream<String> command =
        Stream.of(
            "helm",
            "template",
            "blue",
            Kubernetes.CHART.toString(),
            "--set=controlPlane.enabled=true,controlPlane.backupStore=s3://backups",
            "--set=controlPlane.tlsSecret=tls");
    return Command.run(
            Duration.ofMinutes(1),
            Stream.concat(command, Stream.of(arguments)).toArray(String[]::new))
        .orFail()
        .out();
  }

  private static List<PodSpec> pods(String manifests) {
    List<PodSpec> pods =
        Stream.of(manifests.split("\n---\n"))
            .filter(document -> document.contains("\nkind: Deployment\n"))
            .map(document -> new KubernetesSerialization().unmarshal(document, Deployment.class))
            .map(deployment -> deployment.getSpec().getTemplate().getSpec())
            .toList();
    assertEquals(2, pods.size(), "the operator and the control plane");
    return pods;
  }

  private static String variable(List<PodSpec> pods, String name) {
    return pods.stream()
        .flatMap(pod -> pod.getContainers().getFirst().getEnv().stream())
        .filter(variable -> variable.getName().equals(name))
        .map(EnvVar::getValue)
        .findFirst()
        .orElseThrow();
  }
}
