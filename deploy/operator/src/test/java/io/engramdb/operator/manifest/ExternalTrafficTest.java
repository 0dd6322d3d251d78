package io.engramdb.operator.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.operator.SampleClusters;
import io.engramdb.operator.inventory.Defaults;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class ExternalTrafficTest {
  private static final Defaults CURRENT =
      new Defaults("", false, true, false, false, false, false, 0, false);
  private static final String OFFICE = "allowFrom: [{ipBlock: {cidr: 192.0.2.0/24}}]";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          LoadBalancer | OFFICE                                         | Local [192.0.2.0/24]
          NodePort     | OFFICE                                         | Local []
          ClusterIP    | OFFICE                                         | null []
          LoadBalancer | OFFICE, externalTrafficPolicy: Cluster         | Cluster []
          LoadBalancer | OFFICE, policy: false                          | null []
          LoadBalancer | OFFICE, loadBalancerSourceRanges: [10.0.0.0/8] | Local [10.0.0.0/8]
          LoadBalancer | loadBalancerSourceRanges: [10.0.0.0/8]         | Local [10.0.0.0/8]
          LoadBalancer | allowFrom: [{ipBlock: {cidr: 0.0.0.0/0}}]      | null []
          LoadBalancer | allowFrom: [{podSelector: {}}]                 | null []
          """)
  void addressRangesSeeTheClientsAddress(String type, String fields, String expected) {
    assertEquals(expected, endpoint(objects(type, fields.replace("OFFICE", OFFICE), CURRENT)));
  }

  @Test
  void upgradeOfTheOperatorLeavesAServiceAsItIs() {
    assertEquals("null []", endpoint(objects("LoadBalancer", OFFICE, Defaults.ORIGINAL)));
  }

  @Test
  void policyAdmitsTheLoadBalancersRanges() {
    HasMetadata policy =
        objects("LoadBalancer", "loadBalancerSourceRanges: [10.0.0.0/8]", CURRENT).getFirst();
    assertTrue(policy.toString().contains("cidr=10.0.0.0/8"), policy::toString);
  }

  private static List<HasMetadata> objects(String type, String fields, Defaults defaults) {
    String spec = "network: {endpointServiceType: " + type + ", " + fields + "}";
    return new NetworkObjects(SampleClusters.planned(spec, defaults), "engram").all();
  }

  private static String endpoint(List<HasMetadata> objects) {
    return objects.stream()
        .filter(each -> each.getMetadata().getName().equals("shop-endpoint"))
        .map(each -> ((Service) each).getSpec())
        .map(spec -> spec.getExternalTrafficPolicy() + " " + spec.getLoadBalancerSourceRanges())
        .findFirst()
        .orElseThrow();
  }
}
