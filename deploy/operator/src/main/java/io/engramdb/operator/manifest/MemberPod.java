package io.engramdb.operator.manifest;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.FlashSizing;
import io.engramdb.node.orchestration.Phase;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.api.Names;
import io.engramdb.operator.api.Ports;
import io.engramdb.operator.inventory.Desired;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.inventory.MemberEntry;
import io.engramdb.operator.inventory.ShardEntry;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ContainerPortBuilder;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The pod of a member. Its first pod only creates the log, and no later pod can create one. */
public record MemberPod(Inventory inventory, MemberEntry member) {
  public static final String CONFIG_ANNOTATION = "engramdb.io/config";
  public static final String IMAGE_ANNOTATION = "engramdb.io/image";
  public static final String ZONE_LABEL = "topology.kubernetes.io/zone";
  public static final String ARCHITECTURE_LABEL = "kubernetes.io/arch";
  public static final int NO_LOG_EXIT_CODE = 66;

  /** When a restore into several shards was accepted. Older images would refuse a flag for it. */
  public static final String SHARED_SINCE_VARIABLE = "RESTORE_SHARED_SINCE";

  // Volume names.
  public static final String DATA_KEY_VOLUME = "data-key";
  public static final String FLASH_VOLUME = "flash";

  // Container names.
  public static final String SERVER = "engram";
  public static final String PREPARE = "prepare";

  /** Services and load balancers send new connections to a terminating pod for some seconds. */
  private static final List<String> PRE_STOP = List.of("sleep", "5");

  private static final String GUARD =
      String.format(
          Locale.ROOT,
          "test -e %s/log/identity || { echo 'The volume has no log.'; exit %d; }; exec \"$@\"",
          MemberConfiguration.DIRECTORY,
          NO_LOG_EXIT_CODE);

  public PodTemplateSpec template() {
    PodDraft draft =
        new PodDraft(
            inventory,
            inventory.size(member).memoryBytes(),
            member.holdsData() ? String.valueOf(inventory.spec().size().cpu().getValue()) : "100m");
    draft
        .metadata
        .addToLabels(labels())
        .addToAnnotations(IMAGE_ANNOTATION, inventory.desired().image());
    draft.pod.withAffinity(affinity());
    mountVolumes(draft);
    if (member.prepared()) {
      serve(draft);
    } else {
      prepare(draft);
    }
    // A preparing pod fails this probe, which keeps it out of Services and disruption budgets.
    draft.container.withReadinessProbe(readinessProbe());
    MemberConfiguration configuration = new MemberConfiguration(inventory, member);
    String settings = configuration.settings();
    return draft
        .build(settings)
        .edit()
        .editMetadata()
        .addToAnnotations(CONFIG_ANNOTATION, configuration.topology() + settings)
        .endMetadata()
        .build();
  }

  Map<String, String> labels() {
    return Map.of(
        Names.CLUSTER_LABEL,
        inventory.site().name(),
        Names.COMPONENT_LABEL,
        "member",
        Names.SHARD_LABEL,
        ShardEntry.name(member.shard()),
        Names.MEMBER_LABEL,
        member.name(),
        Names.ROLE_LABEL,
        member.role().word());
  }

  private void mountVolumes(PodDraft draft) {
    draft.mountClaim("data", MemberConfiguration.VOLUME, inventory.site().workload(member));
    draft.mount(
        "config",
        requireNonNull(MemberConfiguration.FILE.getParent()),
        new VolumeBuilder()
            .withNewDownwardAPI()
            .addNewItem()
            .withPath(MemberConfiguration.FILE.getFileName().toString())
            .withNewFieldRef("v1", "metadata.annotations['" + CONFIG_ANNOTATION + "']")
            .endItem()
            .endDownwardAPI());
    draft.mountSecret("admin", MemberConfiguration.ADMIN, inventory.names().adminSecret());
    if (inventory.spec().tls().enabled()) {
      draft.mountSecret("tls", MemberConfiguration.TLS, inventory.tlsSecret());
    }
    String memberAuthority = inventory.spec().tls().clusterCaSecret();
    if (!memberAuthority.isEmpty()) {
      draft.mountSecretEntry("cluster-ca", MemberConfiguration.CLUSTER_CA, memberAuthority);
    }
    ClusterSpec.Encryption encryption = inventory.spec().encryption();
    if (encryption != null && member.holdsData()) {
      draft.mountSecretEntry(DATA_KEY_VOLUME, MemberConfiguration.DATA_KEY, encryption.keySecret());
    }
    if (member.holdsData() && ApiServerKeys.areUsed(inventory)) {
      ApiServerKeys.mount(draft);
    }
    long flashBytes = inventory.size(member).flashBytes();
    if (flashBytes > 0) {
      mountFlash(draft, PodDraft.quantity(FlashSizing.diskBytes(flashBytes)));
    }
  }

  private void mountFlash(PodDraft draft, Quantity size) {
    ClusterSpec.DataTiering tiering = inventory.spec().dataTiering();
    VolumeBuilder volume = new VolumeBuilder();
    if (tiering == null || tiering.storageClass().isEmpty()) {
      volume.withNewEmptyDir().endEmptyDir();
      draft.container.editResources().addToRequests("ephemeral-storage", size).endResources();
    } else {
      volume
          .withNewEphemeral()
          .withNewVolumeClaimTemplate()
          .withSpec(MemberObjects.claimSpec(size, tiering.storageClass()))
          .endVolumeClaimTemplate()
          .endEphemeral();
    }
    draft.mount(FLASH_VOLUME, MemberConfiguration.FLASH, volume);
  }

  private void serve(PodDraft draft) {
    draft.command(
        List.of(
            "sh",
            "-c",
            GUARD,
            "sh",
            "engram",
            member.holdsData() ? "node" : "log-voter",
            MemberConfiguration.FILE.toString()));
    draft.environment("ENGRAM_HEAP", (inventory.size(member).heapBytes() >> 20) + "m");
    draft.pod.withTerminationGracePeriodSeconds(60L);
    // Neither probe depends on a quorum, and a node that loads a snapshot passes both.
    draft
        .container
        .withStartupProbe(probe("/health/live", 1, Duration.ofHours(6)))
        .withLivenessProbe(probe("/health/live", 10, Duration.ofMinutes(5)))
        .withPorts(port("log", Ports.LOG), port("admin", Ports.ADMIN));
    if (member.holdsData()) {
      draft.container.addToPorts(
          port("client", Ports.CLIENT),
          port("endpoint", Ports.ENDPOINT),
          port("sentinel", Ports.SENTINEL),
          port("metrics", Ports.METRICS));
      Optional.ofNullable(inventory.spec().backup())
          .ifPresent(backup -> draft.useStore(backup.access()));
      if (inventory.desired().defaults().delaysStop()) {
        draft
            .container
            .withNewLifecycle()
            .withNewPreStop()
            .withNewExec()
            .withCommand(PRE_STOP)
            .endExec()
            .endPreStop()
            .endLifecycle();
      }
    }
  }

  /** The pod stays after its work, so that the scheduler places the other members elsewhere. */
  private void prepare(PodDraft draft) {
    List<String> command =
        new ArrayList<>(
            List.of("engram", "operator", "prepare", MemberConfiguration.FILE.toString()));
    ClusterSpec.Restore restore = inventory.spec().restore();
    if (member.phase() == Phase.NEW) {
      command.add("--join");
    } else if (restore != null && !inventory.roster().hasStarted()) {
      draft.useStore(restore.access());
      restore
          .from()
          .forEach(url -> command.add("--restore=" + PodDraft.storeUrl(url, restore.access())));
      Collections.addAll(
          command,
          "--time=" + restore.time(),
          "--snapshot=" + restore.snapshot(),
          "--modules=" + (restore.skipModules() ? ModulePolicy.SKIP : ModulePolicy.FAIL));
      long sinceMs = inventory.desired().defaults().sharedRestoreMs();
      if (sinceMs != 0) {
        draft.environment(SHARED_SINCE_VARIABLE, Instant.ofEpochMilli(sinceMs).toString());
      }
    }
    draft.command(command);
    draft
        .pod
        .withInitContainers(draft.container.build().edit().withName(PREPARE).build())
        .withTerminationGracePeriodSeconds(1L);
    draft.command(List.of("sleep", "infinity"));
  }

  private static ContainerPort port(String name, int number) {
    return new ContainerPortBuilder()
        .withName(name)
        .withContainerPort(number)
        .withProtocol("TCP")
        .build();
  }

  private Probe readinessProbe() {
    Probe probe = probe("/health/ready", 2, Duration.ofSeconds(6));
    return member.holdsData()
        ? probe
        : probe
            .edit()
            .withTcpSocket(null)
            .withNewExec()
            .withCommand(VoterReadiness.command(MemberConfiguration.DIRECTORY))
            .endExec()
            .build();
  }

  private Probe probe(String path, int periodSeconds, Duration tolerance) {
    ProbeBuilder probe =
        new ProbeBuilder()
            .withPeriodSeconds(periodSeconds)
            .withTimeoutSeconds(3)
            .withFailureThreshold((int) tolerance.toSeconds() / periodSeconds);
    return member.holdsData()
        ? probe
            .withNewHttpGet()
            .withPath(path)
            .withPort(new IntOrString(Ports.METRICS))
            .endHttpGet()
            .build()
        : probe.withNewTcpSocket().withPort(new IntOrString(Ports.ADMIN)).endTcpSocket().build();
  }

  private Affinity affinity() {
    AffinityBuilder affinity = new AffinityBuilder();
    for (String topology : List.of(ZONE_LABEL, "kubernetes.io/hostname")) {
      affinity
          .editOrNewPodAntiAffinity()
          .addNewPreferredDuringSchedulingIgnoredDuringExecution()
          .withWeight(100)
          .withNewPodAffinityTerm()
          .withTopologyKey(topology)
          .withLabelSelector(MemberObjects.shardSelector(inventory, member.shard()))
          .endPodAffinityTerm()
          .endPreferredDuringSchedulingIgnoredDuringExecution()
          .endPodAntiAffinity();
    }
    String zone = member.position().zone();
    if (!zone.equals(Desired.ANY_ZONE)) {
      affinity
          .withNewNodeAffinity()
          .withNewRequiredDuringSchedulingIgnoredDuringExecution()
          .addNewNodeSelectorTerm()
          .addNewMatchExpression()
          .withKey(ZONE_LABEL)
          .withOperator("In")
          .withValues(zone)
          .endMatchExpression()
          .endNodeSelectorTerm()
          .endRequiredDuringSchedulingIgnoredDuringExecution()
          .endNodeAffinity();
    }
    return affinity.build();
  }
}
