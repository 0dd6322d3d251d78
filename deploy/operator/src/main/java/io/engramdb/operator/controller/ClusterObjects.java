package io.engramdb.operator.controller;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.operator.api.EngramCluster;
import io.engramdb.operator.api.Names;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reads and writes the objects of one cluster. Every read goes to the API server, not to a cache.
 */
record ClusterObjects(KubernetesClient client, EngramCluster owner) {
  static final String MANAGER = "engram-operator";

  Names names() {
    return new Names(owner.getMetadata().getName());
  }

  String namespace() {
    return owner.getMetadata().getNamespace();
  }

  String uid() {
    return owner.getMetadata().getUid();
  }

  <T extends HasMetadata> Optional<T> find(Class<T> type, String name) {
    return Optional.ofNullable(
        client.resources(type).inNamespace(namespace()).withName(name).get());
  }

  /** Like {@link #find}, but fails if something else has created an object of that name. */
  <T extends HasMetadata> Optional<T> findOwn(Class<T> type, String name) {
    Optional<T> found = find(type, name);
    if (found.isPresent() && !isOwn(found.get())) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION,
          type.getSimpleName() + " " + name + " exists and does not belong to this cluster");
    }
    return found;
  }

  private boolean isOwn(HasMetadata object) {
    return names().cluster().equals(object.getMetadata().getLabels().get(Names.CLUSTER_LABEL));
  }

  /** Returns the objects of one type that belong to shards, by name. */
  <T extends HasMetadata> Map<String, T> ofShards(Class<T> type) {
    return client
        .resources(type)
        .inNamespace(namespace())
        .withLabel(Names.CLUSTER_LABEL, names().cluster())
        .withLabel(Names.SHARD_LABEL)
        .list()
        .getItems()
        .stream()
        .collect(Collectors.toMap(each -> each.getMetadata().getName(), each -> each));
  }

  /** Writes an object that Kubernetes deletes with the resource. */
  void apply(HasMetadata object) {
    serverSideApply(object, false);
  }

  /** Fails as {@link #apply} would, but changes nothing. */
  void check(HasMetadata object) {
    serverSideApply(object, true);
  }

  private void serverSideApply(HasMetadata object, boolean dryRun) {
    findOwn(object.getClass(), object.getMetadata().getName());
    client
        .resource(owned(labelled(object)))
        .dryRun(dryRun)
        .fieldManager(MANAGER)
        .forceConflicts()
        .serverSideApply();
  }

  /**
   * Creates an object, or replaces the version that it names. Fails if another write came first.
   */
  <T extends HasMetadata> T save(T object) {
    return object.getMetadata().getResourceVersion() == null
        ? client.resource(labelled(object)).create()
        : client.resource(labelled(object)).update();
  }

  <T extends HasMetadata> T owned(T object) {
    object
        .getMetadata()
        .setOwnerReferences(
            List.of(
                new OwnerReferenceBuilder()
                    .withApiVersion(owner.getApiVersion())
                    .withKind(owner.getKind())
                    .withName(names().cluster())
                    .withUid(uid())
                    .withController(true)
                    .build()));
    return object;
  }

  private <T extends HasMetadata> T labelled(T object) {
    object.setMetadata(
        object
            .getMetadata()
            .edit()
            .withNamespace(namespace())
            .addToLabels(names().labels())
            .build());
    return object;
  }

  void merge(HasMetadata object, Map<String, ?> patch) {
    client
        .resource(object)
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            client.getKubernetesSerialization().asJson(patch));
  }

  /** Takes a pod out of its Services, unless it has changed since it was read. */
  void markUnready(Pod pod) {
    PodCondition condition =
        new PodConditionBuilder()
            .withType("Ready")
            .withStatus("False")
            .withReason("Unreachable")
            .withMessage("The pod's address does not answer the Engram operator.")
            .withLastTransitionTime(Instant.now().truncatedTo(ChronoUnit.SECONDS).toString())
            .build();
    Map<String, ?> patch =
        Map.of(
            "metadata", Map.of("resourceVersion", pod.getMetadata().getResourceVersion()),
            "status", Map.of("conditions", List.of(condition)));
    client
        .resource(pod)
        .subresource("status")
        .patch(
            PatchContext.of(PatchType.STRATEGIC_MERGE),
            client.getKubernetesSerialization().asJson(patch));
  }

  /** Deletes the object if it exists and belongs to the cluster. */
  void delete(Class<? extends HasMetadata> type, String name) {
    find(type, name).filter(this::isOwn).ifPresent(object -> client.resource(object).delete());
  }

  /** Returns false if the shard's disruption budget forbids it. */
  boolean evict(String pod) {
    return client
        .pods()
        .inNamespace(namespace())
        .withName(pod)
        .evict(
            new EvictionBuilder()
                .withNewMetadata()
                .withName(pod)
                .withNamespace(namespace())
                .endMetadata()
                .build());
  }
}
