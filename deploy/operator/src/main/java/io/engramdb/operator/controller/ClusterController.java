package io.engramdb.operator.controller;

import io.engramdb.operator.api.EngramCluster;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Schedules the passes. The SDK runs clusters in parallel, and one pass per cluster at a time. */
@ControllerConfiguration(name = "engramcluster", triggerReconcilerOnAllEvents = true)
public final class ClusterController implements Reconciler<EngramCluster> {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterController.class);

  private final OperatorSettings settings;
  private final SharedLease sharedLease;
  private final Map<ResourceID, ClusterSession> sessions = new ConcurrentHashMap<>();

  public ClusterController(OperatorSettings settings) {
    this.settings = settings;
    sharedLease = new SharedLease(settings, System.getenv().getOrDefault("HOSTNAME", ""));
  }

  @Override
  public UpdateControl<EngramCluster> reconcile(
      EngramCluster cached, Context<EngramCluster> context) {
    ResourceID id = ResourceID.fromResource(cached);
    UpdateControl<EngramCluster> control = UpdateControl.noUpdate();
    try {
      if (sharedLease.isHeldBySibling(context.getClient())) {
        LOG.info("An earlier operator of this release still manages {}", id);
        return control.rescheduleAfter(ClusterSession.IDLE);
      }
      EngramCluster resource = context.getClient().resource(cached).get();
      ClusterSession session = sessions.get(id);
      if (session != null && (resource == null || !session.manages(resource))) {
        sessions.remove(id);
        session.close();
      }
      return resource == null
          ? control
          : control.rescheduleAfter(
              sessions
                  .computeIfAbsent(
                      id,
                      _ ->
                          new ClusterSession(
                              new ClusterObjects(context.getClient(), resource), settings))
                  .pass(resource));
    } catch (RuntimeException e) {
      // The SDK would stop retrying after a few failures.
      LOG.warn("Cannot reconcile {}", id, e);
      return control.rescheduleAfter(ClusterSession.IDLE);
    }
  }
}
