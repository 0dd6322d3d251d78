package io.engramdb.operator.controller;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.inventory.MemberEntry;
import io.engramdb.operator.manifest.MemberObjects;
import io.engramdb.operator.manifest.MemberPod;
import io.engramdb.operator.manifest.Revision;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The members' objects as of the start of a pass, and the changes to them. */
final class Workloads {
  private final ClusterObjects objects;
  private Map<String, StatefulSet> sets = Map.of();
  private Map<String, Pod> pods = Map.of();
  private Map<String, PersistentVolumeClaim> claims = Map.of();

  Workloads(ClusterObjects objects) {
    this.objects = objects;
  }

  void load() {
    sets = objects.ofShards(StatefulSet.class);
    pods = objects.ofShards(Pod.class);
    claims = objects.ofShards(PersistentVolumeClaim.class);
  }

  boolean hasVolumes() {
    return !claims.values().stream().allMatch(HasMetadata::isMarkedForDeletion);
  }

  /** Returns the names of the nodes that have members' pods. */
  Set<String> machines() {
    return pods.values().stream()
        .map(pod -> pod.getSpec().getNodeName())
        .filter(Objects::nonNull)
        .collect(Collectors.toSet());
  }

  Workload of(Inventory inventory, MemberEntry member) {
    String name = inventory.site().workload(member);
    return new Workload(
        inventory,
        member,
        sets.get(name),
        new PodState(pods.get(inventory.site().pod(member))),
        claims.get(name));
  }

  List<Workload> all(Inventory inventory) {
    return inventory.roster().members().stream().map(member -> of(inventory, member)).toList();
  }

  /** Applies the desired template, and replaces a pod that has another one. */
  void start(Workload workload) {
    Inventory inventory = workload.inventory();
    MemberEntry member = workload.member();
    if (!member.prepared() && !workload.hasVolume()) {
      if (workload.claim() != null) {
        delete(inventory, member);
        return;
      }
      objects.save(new MemberObjects(inventory).claim(member));
    }
    StatefulSet desired = workload.desired();
    objects.apply(desired);
    if (workload
        .pod()
        .revision()
        .filter(revision -> !revision.equals(Revision.of(Workload.template(desired))))
        .isPresent()) {
      objects.delete(Pod.class, inventory.site().pod(member));
    }
  }

  /**
   * Evicts first: after a refused eviction, an untried template would otherwise stay on a member
   * that the shard depends on. If the pod returns before the template changes, it restarts twice.
   */
  void restart(Workload workload) {
    objects.check(workload.desired());
    if (!objects.evict(workload.inventory().site().pod(workload.member()))) {
      throw new AdminException(Reason.BUSY, "the shard's disruption budget does not allow it yet");
    }
    objects.apply(workload.desired());
  }

  /**
   * Updates what needs no restart: the member list for the next start, the owner and the volume's
   * size.
   */
  void refresh(Workload workload) {
    StatefulSet set = workload.set();
    if (set != null
        && !workload.isOnTrial()
        && !workload.isOutdated()
        && (!set.hasOwnerReferenceFor(objects.uid())
            || !Objects.equals(configuration(set), configuration(workload.desired())))) {
      objects.apply(workload.desired());
    }
    PersistentVolumeClaim claim = workload.claim();
    Quantity size = new Quantity(workload.inventory().spec().size().storage());
    if (claim != null
        && "Bound".equals(claim.getStatus().getPhase())
        && size.compareTo(claim.getSpec().getResources().getRequests().get("storage")) > 0) {
      objects.merge(
          claim, Map.of("spec", Map.of("resources", Map.of("requests", Map.of("storage", size)))));
    }
  }

  private static @Nullable String configuration(StatefulSet set) {
    return Workload.template(set).getAnnotations().get(MemberPod.CONFIG_ANNOTATION);
  }

  void stop(Inventory inventory, MemberEntry member) {
    objects.delete(StatefulSet.class, inventory.site().workload(member));
  }

  void delete(Inventory inventory, MemberEntry member) {
    stop(inventory, member);
    objects.delete(PersistentVolumeClaim.class, inventory.site().workload(member));
  }
}
