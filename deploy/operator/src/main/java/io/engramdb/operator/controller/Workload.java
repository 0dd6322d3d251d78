package io.engramdb.operator.controller;

import io.engramdb.node.orchestration.Phase;
import io.engramdb.node.orchestration.Provisioner.Condition;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.inventory.MemberEntry;
import io.engramdb.operator.manifest.MemberObjects;
import io.engramdb.operator.manifest.MemberPod;
import io.engramdb.operator.manifest.Revision;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A member's objects, compared with the inventory. */
record Workload(
    Inventory inventory,
    MemberEntry member,
    @Nullable StatefulSet set,
    PodState pod,
    @Nullable PersistentVolumeClaim claim) {
  /**
   * Translates the state for the planner, which starts STOPPED members at once, with the desired
   * template. Kubernetes restarts crashed pods, so a member is STOPPED only if it needs the
   * operator.
   *
   * @param trialPending whether another member has the desired settings and has not come up yet
   */
  Set<Condition> conditions(boolean trialPending) {
    Set<Condition> conditions = EnumSet.noneOf(Condition.class);
    boolean outdated = isOutdated();
    if (!member.prepared() || isLost()) {
      conditions.add(Condition.NO_LOG);
    }
    boolean fails = pod.failure().isPresent();
    if (!hasStatefulSet()
        || (!hasVolume() && !pod.isServerRunning())
        || (outdated && (isOnTrial() || (fails && !trialPending)))
        // The planner would otherwise retry its admission ahead of other shards' repairs.
        || (fails && member.prepared() && member.phase() == Phase.NEW)) {
      conditions.add(Condition.STOPPED);
    } else if (outdated) {
      conditions.add(
          pod.image().equals(inventory.desired().image())
              ? Condition.OLD_SETTINGS
              : Condition.OLD_BUILD);
    }
    return conditions;
  }

  private boolean hasStatefulSet() {
    return set != null && !set.isMarkedForDeletion() && set.getSpec().getReplicas() == 1;
  }

  boolean hasVolume() {
    return claim != null
        && !claim.isMarkedForDeletion()
        && !"Lost".equals(claim.getStatus().getPhase())
        && !pod.exitedWith(MemberPod.SERVER, MemberPod.NO_LOG_EXIT_CODE);
  }

  /** A joining member that still runs may be admitted at any moment, so it joins first. */
  boolean isLost() {
    return member.prepared()
        && !hasVolume()
        && !(member.phase() == Phase.NEW && pod.isServerRunning());
  }

  boolean hasFinishedPreparing() {
    return hasVolume() && pod.exitedWith(MemberPod.PREPARE, 0);
  }

  StatefulSet desired() {
    return new MemberObjects(inventory).statefulSet(member);
  }

  static ObjectMeta template(@Nullable StatefulSet set) {
    return set == null ? new ObjectMeta() : set.getSpec().getTemplate().getMetadata();
  }

  String revision() {
    return pod.revision().orElse(Revision.of(template(set)));
  }

  boolean isOutdated() {
    String desired = Revision.of(template(desired()));
    return !desired.equals(revision()) || !desired.equals(Revision.of(template(set)));
  }

  /** Returns whether the member has never been up with its present template. */
  boolean isOnTrial() {
    return member.provenRevision().isEmpty()
        || (set != null && !revision().equals(member.provenRevision()));
  }

  /** False only if the member was last up, or still is, with a template that has no data key. */
  boolean mayHaveEncryptedData() {
    if (set == null) {
      return member.prepared();
    }
    boolean hasKey =
        set.getSpec().getTemplate().getSpec().getVolumes().stream()
            .anyMatch(volume -> volume.getName().equals(MemberPod.DATA_KEY_VOLUME));
    return hasKey && (!isOnTrial() || member.provenRevision().isEmpty() || pod.isServerRunning());
  }

  Optional<String> failure() {
    return isLost() ? Optional.of("its volume is lost") : pod.failure();
  }
}
