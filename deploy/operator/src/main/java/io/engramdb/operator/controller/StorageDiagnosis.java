package io.engramdb.operator.controller;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.manifest.MemberPod;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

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

  /** The most certain first. A message takes the class and the field that names it. */
  private enum Cause {
    NO_DEFAULT("there is no default storage class: set %2$s, or make a class the default"),
    NOT_DELIVERED_AT_ONCE(
        "the provisioner of storage class %s has not created a volume yet: see the claim's events."
            + " The class has Immediate binding; with zonal volumes, set %s to a class with"
            + " volumeBindingMode WaitForFirstConsumer"),
    NOT_DELIVERED(
        "the provisioner of storage class %s has not created a volume yet: see the claim's events,"
            + " or change %s"),
    MISPLACED(
        "storage class %s placed a volume outside its member's zone or nodes (Immediate binding):"
            + " set %s to a class with volumeBindingMode WaitForFirstConsumer"),
    EXHAUSTED("storage class %s has no free volume for a member's zone: add one, or change %s"),
    MISSING(
        "storage class %s does not exist, or has no provisioner and no free volume: create it,"
            + " or change %s");

    final String message;

    Cause(String message) {
      this.message = message;
    }
  }

  private record Suspect(Cause cause, String storageClass, String field) {}

  Optional<Finding> of(List<Workload> workloads) {
    return Finding.of(
        REASON, workloads.stream().flatMap(each -> explain(each).stream()).distinct().toList());
  }

  /** The scheduler does not say which claim it means, so equal suspects are named together. */
  private Optional<String> explain(Workload workload) {
    List<Suspect> suspects = suspects(workload);
    return suspects.stream()
        .map(Suspect::cause)
        .min(Comparator.naturalOrder())
        .map(
            cause ->
                cause.message.formatted(
                    either(suspects, cause, Suspect::storageClass),
                    either(suspects, cause, Suspect::field)));
  }

  private static String either(List<Suspect> all, Cause cause, Function<Suspect, String> part) {
    return all.stream()
        .filter(each -> each.cause() == cause)
        .map(part)
        .distinct()
        .collect(Collectors.joining(" or "));
  }

  private List<Suspect> suspects(Workload workload) {
    Pod pod = workload.pod().pod();
    if (pod == null || pod.isMarkedForDeletion() || pod.getSpec().getNodeName() != null) {
      return List.of();
    }
    String verdict = workload.pod().unschedulable().orElse("");
    // A volume that has served before is not at fault if its machine is gone.
    Optional<PersistentVolumeClaim> data =
        Optional.ofNullable(workload.claim()).filter(_ -> !workload.member().prepared());
    ClusterSpec.DataTiering tiering = workload.inventory().spec().dataTiering();
    Optional<PersistentVolumeClaim> flash =
        tiering == null || tiering.storageClass().isEmpty()
            ? Optional.empty()
            : claims.apply(pod.getMetadata().getName() + "-" + MemberPod.FLASH_VOLUME);
    // The verdict may be about the younger claim, so the older one must not be blamed alone.
    if (verdict.contains(UNBOUND) && flash.filter(this::isStillBinding).isPresent()) {
      return List.of();
    }
    return Stream.concat(
            data.flatMap(claim -> suspect("size.storageClass", claim, verdict)).stream(),
            flash.flatMap(claim -> suspect("dataTiering.storageClass", claim, verdict)).stream())
        .toList();
  }

  private boolean isStillBinding(PersistentVolumeClaim claim) {
    return !"Bound".equals(claim.getStatus().getPhase()) && age(claim).compareTo(BINDING_TIME) < 0;
  }

  private Duration age(PersistentVolumeClaim claim) {
    return Duration.between(Instant.parse(claim.getMetadata().getCreationTimestamp()), now);
  }

  private Optional<Suspect> suspect(String field, PersistentVolumeClaim claim, String verdict) {
    String name = requireNonNullElse(claim.getSpec().getStorageClassName(), "");
    return Optional.ofNullable(cause(claim, name, verdict))
        .map(cause -> new Suspect(cause, "'" + name + "'", field));
  }

  private @Nullable Cause cause(PersistentVolumeClaim claim, String className, String verdict) {
    Map<String, String> annotations = claim.getMetadata().getAnnotations();
    boolean followsPod = annotations.containsKey(SELECTED_NODE);
    if ("Bound".equals(claim.getStatus().getPhase())) {
      return !followsPod && ELSEWHERE.matcher(verdict).find() ? Cause.MISPLACED : null;
    }
    if (age(claim).compareTo(followsPod ? PROVISIONING_TIME : BINDING_TIME) < 0) {
      return null;
    }
    if (className.isEmpty()) {
      return Cause.NO_DEFAULT;
    }
    if (followsPod) {
      return Cause.NOT_DELIVERED;
    }
    if (verdict.contains(UNBOUND)) {
      return annotations.containsKey(PROVISIONER) ? Cause.NOT_DELIVERED_AT_ONCE : Cause.MISSING;
    }
    return NO_VOLUME.matcher(verdict).find() ? Cause.EXHAUSTED : null;
  }
}
