package io.engramdb.operator.manifest;

import io.engramdb.node.config.MemberSetting;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.api.Names;
import io.engramdb.operator.api.Ports;
import io.engramdb.operator.api.Regions;
import io.engramdb.operator.inventory.Inventory;
import io.engramdb.operator.inventory.Site;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeerBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPortBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The Services, the connection parameters and the NetworkPolicy of a cluster. */
public record NetworkObjects(Inventory inventory, String operatorNamespace) {
  public List<HasMetadata> all() {
    Names names = inventory.names();
    ClusterSpec.Network network = inventory.spec().network();
    ExternalTraffic external = new ExternalTraffic(inventory.desired());
    List<HasMetadata> objects = new ArrayList<>();
    if (network.policy()) {
      objects.add(policy());
    }
    // Members must find each other to become ready.
    objects.add(
        service(names.members(), "metrics", Ports.METRICS)
            .editSpec()
            .withSelector(members())
            .withClusterIP("None")
            .withPublishNotReadyAddresses(true)
            .endSpec()
            .build());
    objects.add(service(names.clusterService(), "client", Ports.CLIENT).build());
    objects.add(service(names.sentinelService(), "sentinel", Ports.SENTINEL).build());
    objects.add(
        service(names.endpointService(), "endpoint", Ports.ENDPOINT)
            .editMetadata()
            .withAnnotations(network.endpointAnnotations())
            .endMetadata()
            .editSpec()
            .withType(network.endpointServiceType())
            .withExternalTrafficPolicy(external.policy())
            .withLoadBalancerSourceRanges(external.sourceRanges())
            .editFirstPort()
            .withPort(Ports.CLIENT)
            .endPort()
            .endSpec()
            .build());
    objects.add(connection());
    return objects;
  }

  private Map<String, String> members() {
    return membersOf(inventory.site().name());
  }

  private static Map<String, String> membersOf(String cluster) {
    return Map.of(Names.CLUSTER_LABEL, cluster, Names.COMPONENT_LABEL, "member");
  }

  /** The regions in this namespace. Others are clients, which {@code allowFrom} admits. */
  private List<NetworkPolicyPeer> regions() {
    return Stream.ofNullable(inventory.spec().regions())
        .flatMap(regions -> regions.members().stream())
        .filter(each -> each.state() != Regions.State.DEAD)
        .map(Regions.Member::cluster)
        .filter(cluster -> !cluster.isEmpty() && !cluster.equals(inventory.site().name()))
        .map(cluster -> pods(membersOf(cluster)).build())
        .toList();
  }

  private ServiceBuilder service(String name, String portName, int port) {
    return new ServiceBuilder()
        .withNewMetadata()
        .withName(name)
        .endMetadata()
        .withNewSpec()
        .addToSelector(members())
        .addToSelector(Names.ROLE_LABEL, MemberSetting.Role.DATA.word())
        .addNewPort()
        .withName(portName)
        .withProtocol("TCP")
        .withPort(port)
        .withTargetPort(new IntOrString(port))
        .endPort()
        .endSpec();
  }

  private ConfigMap connection() {
    Site site = inventory.site();
    Names names = site.names();
    boolean tls = inventory.spec().tls().enabled();
    String endpoint = site.host(names.endpointService());
    return new ConfigMapBuilder()
        .withNewMetadata()
        .withName(names.connection())
        .endMetadata()
        .addToData("REDIS_URL", (tls ? "rediss://" : "redis://") + endpoint + ":" + Ports.CLIENT)
        .addToData("REDIS_TLS", Boolean.toString(tls))
        .addToData("REDIS_ENDPOINT_HOST", endpoint)
        .addToData("REDIS_ENDPOINT_PORT", Integer.toString(Ports.CLIENT))
        .addToData("REDIS_CLUSTER_HOST", site.host(names.clusterService()))
        .addToData("REDIS_CLUSTER_PORT", Integer.toString(Ports.CLIENT))
        .addToData("REDIS_SENTINEL_HOST", site.host(names.sentinelService()))
        .addToData("REDIS_SENTINEL_PORT", Integer.toString(Ports.SENTINEL))
        .addToData(
            "REDIS_SENTINEL_MASTER", inventory.desired().parameters().value("sentinel-master-name"))
        .build();
  }

  private NetworkPolicy policy() {
    List<NetworkPolicyPeer> clients = new ArrayList<>(inventory.spec().network().allowFrom());
    clients.addFirst(pods(Map.of(inventory.names().accessLabel(), "allow")).build());
    clients.addAll(regions());
    for (String range : inventory.spec().network().loadBalancerSourceRanges()) {
      clients.add(
          new NetworkPolicyPeerBuilder().withNewIpBlock().withCidr(range).endIpBlock().build());
    }
    NetworkPolicyPeer managers =
        pods(Map.of(Names.MANAGER_LABEL, "true"))
            .withNamespaceSelector(
                MemberObjects.selector(Map.of("kubernetes.io/metadata.name", operatorNamespace)))
            .build();
    return new NetworkPolicyBuilder()
        .withNewMetadata()
        .withName(inventory.names().members())
        .endMetadata()
        .withNewSpec()
        .withPodSelector(MemberObjects.selector(members()))
        .withPolicyTypes("Ingress")
        .withIngress(
            admit(List.of(pods(members()).build())),
            admit(clients, Ports.CLIENT, Ports.ENDPOINT, Ports.SENTINEL),
            admit(List.of(managers), Ports.CLIENT, Ports.ENDPOINT, Ports.ADMIN),
            admit(List.of(), Ports.METRICS))
        .endSpec()
        .build();
  }

  private static NetworkPolicyPeerBuilder pods(Map<String, String> labels) {
    return new NetworkPolicyPeerBuilder().withPodSelector(MemberObjects.selector(labels));
  }

  /** No peers means all peers, and no ports means all ports. */
  private static NetworkPolicyIngressRule admit(List<NetworkPolicyPeer> peers, int... ports) {
    return new NetworkPolicyIngressRule(
        peers,
        IntStream.of(ports)
            .mapToObj(
                port ->
                    new NetworkPolicyPortBuilder()
                        .withProtocol("TCP")
                        .withPort(new IntOrString(port))
                        .build())
            .toList());
  }
}
