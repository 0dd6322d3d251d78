package io.engramdb.control.platform.kubernetes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.api.EngramCluster;
import io.engramdb.operator.api.Names;
import io.engramdb.operator.inventory.Defaults;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.snapshot.time.RunningClock;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** One {@code EngramCluster}, and the objects that outlive it. */
record ClusterResource(KubernetesApi api, Names names) {
  private static final Duration STOP_LIMIT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  Optional<EngramCluster> find() {
    return api.find(EngramCluster.class, names.cluster());
  }

  EngramCluster get() {
    return find()
        .orElseThrow(() -> new AdminException(Reason.NOT_FOUND, "there is no " + description()));
  }

  String description() {
    return "EngramCluster " + names.cluster() + " in namespace " + api.namespace();
  }

  /** Returns the spec that the operator accepted last, also after the resource was deleted. */
  Optional<ClusterSpec> acceptedSpec() {
    return inventory().map(Inventory::spec);
  }

  /** Replaces the minimum of a spec with autoscaling by the operator's number of shards. */
  ClusterSpec inForce(ClusterSpec spec) {
    return spec.autoscaling() == null
        ? spec
        : spec.withFixedShards(acceptedSpec().orElse(spec).shards());
  }

  /** Returns what the operator has chosen where the spec is silent. */
  Defaults defaults() {
    return inventory().map(found -> found.desired().defaults()).orElse(Defaults.ORIGINAL);
  }

  private Optional<Inventory> inventory() {
    return api.find(ConfigMap.class, names.inventory()).map(map -> Inventory.decode(map.getData()));
  }

  void create(ClusterSpec spec) {
    EngramCluster resource = new EngramCluster();
    resource.setMetadata(new ObjectMetaBuilder().withName(names.cluster()).build());
    resource.setSpec(spec);
    api.create(resource);
  }

  /** Changes only these fields of the spec. Null removes a field. */
  void merge(ObjectNode fields) {
    String patch = fields.objectNode().set("spec", fields).toString();
    api.call(
        client ->
            client
                .resources(EngramCluster.class)
                .withName(names.cluster())
                .patch(PatchContext.of(PatchType.JSON_MERGE), patch));
  }

  /** Deletes the resource and waits for the end of its members. Volumes and backups stay. */
  void delete() {
    if (find().isPresent()) {
      merge(ClusterSpecs.noFields().putNull("deletion"));
      api.delete(EngramCluster.class, names.cluster());
    }
    long startNanos = RunningClock.nanoTime();
    while (find().isPresent() || hasPods()) {
      if (RunningClock.since(startNanos).compareTo(STOP_LIMIT) > 0) {
        throw new AdminException(
            Reason.DEADLINE_EXCEEDED, description() + " or its pods are still terminating");
      }
      Poll.pause(POLL_INTERVAL);
    }
  }

  private boolean hasPods() {
    return !api.call(
            client -> client.pods().withLabels(names.labels()).withLabel(Names.SHARD_LABEL).list())
        .getItems()
        .isEmpty();
  }

  /** The inventory goes last, because it tells whose volumes these are. */
  void deleteData() {
    api.call(
        client ->
            client
                .persistentVolumeClaims()
                .withLabel(Names.CLUSTER_LABEL, names.cluster())
                .withLabel(Names.SHARD_LABEL)
                .delete());
    for (String name : List.of(names.adminSecret(), names.authoritySecret(), names.tlsSecret())) {
      if (api.find(Secret.class, name)
          .map(secret -> secret.getMetadata().getLabels().get(Names.CLUSTER_LABEL))
          .equals(Optional.of(names.cluster()))) {
        api.delete(Secret.class, name);
      }
    }
    api.delete(ConfigMap.class, names.inventory());
  }
}
