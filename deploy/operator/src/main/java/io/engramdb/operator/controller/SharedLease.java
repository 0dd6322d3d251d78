package io.engramdb.operator.controller;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The Lease that earlier operators take, whatever their release. During an upgrade or a rollback,
 * such an operator runs beside one with the release's own Lease, which must then stand by.
 *
 * @param pod the name of this operator's pod
 */
@NullMarked
record SharedLease(OperatorSettings settings, String pod) {
  static final String NAME = "engram-operator";

  /** Returns whether another pod of this operator's Deployment holds the Lease. */
  boolean isHeldBySibling(KubernetesClient client) {
    if (settings.lease().equals(NAME)) {
      return false;
    }
    try {
      return isHeldBySibling(
          client.leases().inNamespace(settings.namespace()).withName(NAME).get(), Instant.now());
    } catch (KubernetesClientException e) {
      // A sibling has the same service account, so it could not have taken the Lease either.
      if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
        return false;
      }
      throw e;
    }
  }

  boolean isHeldBySibling(@Nullable Lease lease, Instant now) {
    LeaseSpec spec = lease == null ? null : lease.getSpec();
    return spec != null
        && spec.getHolderIdentity() != null
        && spec.getRenewTime() != null
        && spec.getLeaseDurationSeconds() != null
        && deployment(spec.getHolderIdentity()).equals(deployment(pod))
        && spec.getRenewTime().toInstant().plusSeconds(spec.getLeaseDurationSeconds()).isAfter(now);
  }

  /** A Deployment appends the hash of the template and a random suffix to its name. */
  private static String deployment(String podName) {
    return podName.replaceFirst("(-[a-z0-9]+){2}$", "");
  }
}
