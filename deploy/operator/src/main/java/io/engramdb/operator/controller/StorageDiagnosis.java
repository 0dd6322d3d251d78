package io.engramdb.operator.controller;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.manifest.MemberPod;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Explains why a storage class keeps pods from starting.
 *
 * <p>It reads only the claims and the scheduler's verdicts. A StorageClass does not reveal whether
 * its volumes are zonal or whether static volumes exist, and the operator may have no right to read
 * it. A class that works is therefore never reported.
 *
 * @param claims finds a claim of the cluster's namespace by name
 */
@NullMarked
record StorageDiagnosis(Function<String, Optional<PersistentVolumeClaim>> claims, Instant now) {
  static final String REASON = "StorageUnusable";

  private static final String PROVISIONER = "volume.kubernetes.io/storage-provisioner";
  private static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";

  /** Kubernetes binds a static volume, or hands the claim to a provisioner, within this time. */
  private static final Duration BINDING_TIME = Duration.ofSeconds(10);

  private static final Duration PROVISIONING_TIME = Duration.ofMinutes(2);

  // The scheduler's messages. The second was reworded in Kubernetes 1.33.
  private static final String UNBOUND = "unbound immediate PersistentVolumeClaims";
  private static final Pattern ELSEWHERE =
      Pattern.compile(
          "volume node affinity conflict|PersistentVolume's node affinity|no available volume"
              + " zone");
  private static final Pattern NO_VOLUME =
      Pattern.compile("find available persistent volumes to bind|not have enough free storage");

  Optional<Finding> of(List<Workload> workloads) {
    return Finding.of(REASON, workloads.stream().flatMap(this::explain).distinct().toList());
  }

  private Stream<String> explain(Workload workload) {
    Pod pod = workload.pod().pod();
    if (pod == null || pod.isMarkedForDeletion() || pod.getSpec().getNodeName() != null) {
      return Stream.empty();
    }
    String verdict = workload.pod().unschedulable().orElse("");
    // A volume that has served before is not at fault if its machine is gone.
    Optional<String> data =
        Optional.ofNullable(workload.claim())
            .filter(_ -> !workload.member().prepared())
            .flatMap(claim -> explain("size.storageClass", claim, verdict));
    ClusterSpec.DataTiering tiering = workload.inventory().spec().dataTiering();
    Optional<String> flash =
        tiering == null || tiering.storageClass().isEmpty()
            ? Optional.empty()
            : claims
                .apply(pod.getMetadata().getName() + "-" + MemberPod.FLASH_VOLUME)
                .flatMap(claim -> explain("dataTiering.storageClass", claim, verdict));
    return Stream.concat(data.stream(), flash.stream());
  }

  private Optional<String> explain(String field, PersistentVolumeClaim claim, String verdict) {
    String name = requireNonNullElse(claim.getSpec().getStorageClassName(), "");
    Map<String, String> annotations = claim.getMetadata().getAnnotations();
    String provisioner = annotations.get(PROVISIONER);
    boolean followsPod = annotations.containsKey(SELECTED_NODE);
    String subject = "storage class '" + name + "'";
    String remedy = field + " to a class with volumeBindingMode WaitForFirstConsumer";
    if ("Bound".equals(claim.getStatus().getPhase())) {
      return Optional.of(
              "%s placed a volume outside its member's zone or nodes (Immediate binding): set %s"
                  .formatted(subject, remedy))
          .filter(_ -> !followsPod && ELSEWHERE.matcher(verdict).find());
    }
    Duration age = Duration.between(Instant.parse(claim.getMetadata().getCreationTimestamp()), now);
    if (age.compareTo(followsPod ? PROVISIONING_TIME : BINDING_TIME) < 0) {
      return Optional.empty();
    }
    if (name.isEmpty()) {
      return Optional.of(
          "there is no default storage class: set %s, or make a class the default"
              .formatted(field));
    }
    if (provisioner != null && (followsPod || verdict.contains(UNBOUND))) {
      return Optional.of(
          "provisioner %s of %s has not created a volume yet: check it and the claim's events%s"
              .formatted(
                  provisioner,
                  subject,
                  followsPod
                      ? ""
                      : ". The class has Immediate binding; with zonal volumes, set " + remedy));
    }
    if (NO_VOLUME.matcher(verdict).find()) {
      return Optional.of(
          "%s has no free volume of this size for a member's zone: add one, or change %s"
              .formatted(subject, field));
    }
    return Optional.of(
            "%s does not exist, or has no provisioner and no free volume: create it, or change %s"
                .formatted(subject, field))
        .filter(_ -> verdict.contains(UNBOUND));
  }
}
