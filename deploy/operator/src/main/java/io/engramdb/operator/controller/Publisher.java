package io.engramdb.operator.controller;

import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.Step;
import io.engramdb.node.orchestration.autoscale.ScalingEvent;
import io.engramdb.operator.api.ClusterState;
import io.engramdb.operator.api.EngramCluster;
import io.engramdb.operator.api.RegionStatus;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes a cluster's status, events and log lines. */
record Publisher(ClusterObjects objects) implements Progress {
  private static final Logger LOG = LoggerFactory.getLogger(Publisher.class);

  @Override
  public void message(String line) {
    LOG.info("{}/{}: {}", objects.namespace(), objects.names().cluster(), line);
  }

  @Override
  public void step(Step step, int done, int total) {
    event("Normal", new Finding(step.getClass().getSimpleName(), step.description()));
  }

  /** Without the permission for this, Kubernetes does the same later. */
  void unreachable(Pod pod) {
    String name = pod.getMetadata().getName();
    try {
      objects.markUnready(pod);
      event("Warning", new Finding("Unreachable", name + " is silent and leaves the Services"));
    } catch (KubernetesClientException e) {
      message("cannot take " + name + " out of the Services: " + Problems.describe(e));
    }
  }

  void decision(ScalingEvent decision) {
    event(
        decision.kind() == ScalingEvent.Kind.HOLD ? "Warning" : "Normal",
        new Finding(
            switch (decision.kind()) {
              case SCALE_OUT -> "AutoscalingOut";
              case SCALE_IN -> "AutoscalingIn";
              case HOLD -> "AutoscalingHeld";
            },
            decision.message()));
  }

  void driftRepaired(String setting) {
    event(
        "Warning",
        new Finding("DriftRepaired", setting + " differed from the spec and was restored"));
  }

  void status(EngramCluster resource, ClusterState state) {
    if (state.equals(resource.getStatus())) {
      return;
    }
    KubernetesClient client = objects.client();
    client
        .resource(resource)
        .subresource("status")
        .patch(
            PatchContext.of(PatchType.JSON),
            client
                .getKubernetesSerialization()
                .asJson(
                    List.of(
                        Map.of("op", "test", "path", "/metadata/uid", "value", objects.uid()),
                        Map.of("op", "add", "path", "/status", "value", state))));
    List<String> known =
        Stream.ofNullable(resource.getStatus())
            .flatMap(Publisher::warnings)
            .map(Condition::getReason)
            .toList();
    warnings(state)
        .filter(each -> !known.contains(each.getReason()))
        .forEach(each -> event("Warning", new Finding(each.getReason(), each.getMessage())));
  }

  private static Stream<Condition> warnings(ClusterState state) {
    Stream<Condition> ofCluster =
        Stream.of(ClusterState.ACCEPTED, ClusterState.DEGRADED)
            .flatMap(type -> state.condition(type).stream())
            .filter(condition -> !condition.getMessage().isEmpty());
    Stream<Condition> ofLinks =
        state.condition(ClusterState.LINKED).stream()
            .filter(
                each ->
                    List.of(RegionStatus.FAILED, RegionStatus.LINK_DOWN)
                        .contains(each.getReason()));
    return Stream.concat(ofCluster, ofLinks);
  }

  private void event(String type, Finding finding) {
    message(finding.message());
    String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    try {
      objects.save(
          new EventBuilder()
              .withNewMetadata()
              .withGenerateName(objects.names().cluster() + "-")
              .endMetadata()
              .withNewInvolvedObject()
              .withApiVersion(objects.owner().getApiVersion())
              .withKind(objects.owner().getKind())
              .withNamespace(objects.namespace())
              .withName(objects.names().cluster())
              .withUid(objects.uid())
              .endInvolvedObject()
              .withNewSource()
              .withComponent(ClusterObjects.MANAGER)
              .endSource()
              .withType(type)
              .withReason(finding.reason())
              .withMessage(finding.message())
              .withFirstTimestamp(now)
              .withLastTimestamp(now)
              .build());
    } catch (KubernetesClientException e) {
      message("cannot record the event: " + Problems.describe(e));
    }
  }
}
