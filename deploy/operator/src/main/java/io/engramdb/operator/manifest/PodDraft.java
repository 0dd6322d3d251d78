package io.engramdb.operator.manifest;

import static java.util.Objects.requireNonNull;

import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.snapshot.objects.StoreUrl;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import java.nio.file.Path;
import java.util.List;

/** Builds a pod with one container that satisfies the restricted Pod Security Standard. */
final class PodDraft {
  private static final long USER = 10_001;
  private static final int OWNER_AND_GROUP_READ = 0440;
  private static final int ALL_READ = 0444;
  private static final Path KEY_DIRECTORY = Path.of("/etc/engram/store");

  final PodSpecBuilder pod;
  final ContainerBuilder container;
  final ObjectMetaBuilder metadata;

  private final int secretMode;

  PodDraft(Inventory inventory, long memoryBytes, String cpu) {
    ClusterSpec.PodOptions options = inventory.spec().pod();
    Long user = inventory.desired().hasPlatformUserIds() ? null : USER;
    // Secrets belong to root, and the platform may assign no group that could read them.
    secretMode = user == null ? ALL_READ : OWNER_AND_GROUP_READ;
    metadata =
        new ObjectMetaBuilder()
            .addToLabels(options.labels())
            .addToLabels(inventory.names().labels())
            .addToAnnotations(options.annotations());
    pod =
        new PodSpecBuilder()
            .withAutomountServiceAccountToken(false)
            .withEnableServiceLinks(false)
            .withNodeSelector(options.nodeSelector())
            .withTolerations(options.tolerations())
            // An empty name would let the API server restore the old one from a deprecated alias.
            .withServiceAccountName(
                options.serviceAccountName().isEmpty() ? "default" : options.serviceAccountName())
            .withPriorityClassName(options.priorityClassName())
            .withImagePullSecrets(
                options.imagePullSecrets().stream().map(LocalObjectReference::new).toList())
            .withNewSecurityContext()
            .withRunAsNonRoot(true)
            .withRunAsUser(user)
            .withRunAsGroup(user)
            .withFsGroup(user)
            .withFsGroupChangePolicy("OnRootMismatch")
            .withNewSeccompProfile()
            .withType("RuntimeDefault")
            .endSeccompProfile()
            .endSecurityContext();
    String architecture = inventory.desired().defaults().architecture();
    if (!architecture.isEmpty()) {
      pod.addToNodeSelector(MemberPod.ARCHITECTURE_LABEL, architecture);
    }
    container =
        new ContainerBuilder()
            .withName(MemberPod.SERVER)
            .withImage(inventory.desired().image())
            .withTerminationMessagePolicy("FallbackToLogsOnError")
            .withNewResources()
            .addToRequests("cpu", new Quantity(cpu))
            .addToRequests("memory", quantity(memoryBytes))
            .addToLimits("memory", quantity(memoryBytes))
            .endResources()
            .withNewSecurityContext()
            .withAllowPrivilegeEscalation(false)
            .withReadOnlyRootFilesystem(true)
            .withNewCapabilities()
            .withDrop("ALL")
            .endCapabilities()
            .endSecurityContext();
    environment("ENGRAM_JAVA_OPTS", options.javaOptions());
    mount("tmp", Path.of("/tmp"), new VolumeBuilder().withNewEmptyDir().endEmptyDir());
  }

  static Quantity quantity(long bytes) {
    return new Quantity(Math.ceilDiv(bytes, 1 << 20) + "Mi");
  }

  void command(List<String> arguments) {
    container.withCommand(arguments.stream().map(PodDraft::literal).toList());
  }

  void environment(String name, String value) {
    container.addNewEnv().withName(name).withValue(literal(value)).endEnv();
  }

  /** Keeps the kubelet from expanding {@code $(VARIABLE)}. */
  private static String literal(String text) {
    return text.replace("$", "$$");
  }

  void mount(String name, Path path, VolumeBuilder volume) {
    pod.addToVolumes(volume.withName(name).build());
    container.addNewVolumeMount().withName(name).withMountPath(path.toString()).endVolumeMount();
  }

  void mountSecret(String name, Path path, String secret) {
    mount(
        name,
        path,
        new VolumeBuilder()
            .withNewSecret()
            .withSecretName(secret)
            .withDefaultMode(secretMode)
            .endSecret());
  }

  /** Mounts only the entry with the file's name. The Secret may also hold an authority's key. */
  void mountSecretEntry(String name, Path file, String secret) {
    String entry = file.getFileName().toString();
    mount(
        name,
        requireNonNull(file.getParent()),
        new VolumeBuilder()
            .withNewSecret()
            .withSecretName(secret)
            .withDefaultMode(secretMode)
            .addNewItem()
            .withKey(entry)
            .withPath(entry)
            .endItem()
            .endSecret());
  }

  void mountClaim(String name, Path path, String claim) {
    mount(
        name,
        path,
        new VolumeBuilder()
            .withNewPersistentVolumeClaim()
            .withClaimName(claim)
            .endPersistentVolumeClaim());
  }

  void useStore(ClusterSpec.StoreAccess access) {
    if (!access.credentialsSecret().isEmpty()) {
      container
          .addNewEnvFrom()
          .withNewSecretRef()
          .withName(access.credentialsSecret())
          .endSecretRef()
          .endEnvFrom();
    }
    if (!access.keySecret().isEmpty()) {
      mountSecret("store-key", KEY_DIRECTORY, access.keySecret());
    }
    if (!access.volumeClaim().isEmpty()) {
      mountClaim("store", Path.of(access.mountPath()), access.volumeClaim());
    }
  }

  /** Returns the URL for a pod that {@linkplain #useStore uses the store}. */
  static String storeUrl(String url, ClusterSpec.StoreAccess access) {
    return access.keySecret().isEmpty()
        ? url
        : url
            + (url.contains("?") ? "&" : "?")
            + StoreUrl.KEY_FILE
            + "="
            + KEY_DIRECTORY.resolve("key");
  }

  /** Completes the pod. Its revision also covers the given settings. */
  PodTemplateSpec build(String settings) {
    PodSpec spec = pod.withContainers(container.build()).build();
    String revision = Revision.digest(metadata.build(), spec, settings);
    return new PodTemplateSpec(
        metadata.addToAnnotations(Revision.ANNOTATION, revision).build(), spec);
  }
}
