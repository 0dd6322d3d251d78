package io.engramdb.operator.manifest;

import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.inventory.Desired;
import io.fabric8.kubernetes.api.model.networking.v1.IPBlock;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How the endpoint's Service treats clients outside Kubernetes. By default a node replaces a
 * client's address with its own, so that the NetworkPolicy's address ranges could not match.
 */
@NullMarked
record ExternalTraffic(Desired desired) {
  private static final String RANGES_ANNOTATION =
      "service.beta.kubernetes.io/load-balancer-source-ranges";

  /** Returns the Service's {@code externalTrafficPolicy}, or null for Kubernetes' default. */
  @Nullable String policy() {
    if (!network().externalTrafficPolicy().isEmpty()) {
      return network().externalTrafficPolicy();
    }
    boolean filtersAddresses =
        !restrictedRanges().isEmpty()
            || (network().policy() && !network().loadBalancerSourceRanges().isEmpty());
    return filtersAddresses && !network().endpointServiceType().equals("ClusterIP")
        ? "Local"
        : null;
  }

  /** With the policy Cluster, {@code allowFrom} names the nodes and not the clients. */
  List<String> sourceRanges() {
    boolean derived =
        network().loadBalancerSourceRanges().isEmpty()
            && network().endpointServiceType().equals("LoadBalancer")
            && "Local".equals(policy())
            && !network().endpointAnnotations().containsKey(RANGES_ANNOTATION);
    return derived ? restrictedRanges() : network().loadBalancerSourceRanges();
  }

  /** Returns the ranges of {@code allowFrom}, or none if they admit every address. */
  private List<String> restrictedRanges() {
    List<IPBlock> blocks =
        network().allowFrom().stream()
            .map(NetworkPolicyPeer::getIpBlock)
            .filter(block -> block != null && block.getCidr() != null)
            .toList();
    boolean restricts =
        blocks.stream()
            .anyMatch(block -> !block.getCidr().endsWith("/0") || !block.getExcept().isEmpty());
    return restricts && network().policy() && desired.defaults().keepsClientAddresses()
        ? blocks.stream().map(IPBlock::getCidr).distinct().toList()
        : List.of();
  }

  private ClusterSpec.Network network() {
    return desired.spec().network();
  }
}
