package io.engramdb.it.scenario;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.SampleService;
import io.engramdb.it.harness.SharedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The short form of {@link NoLossScenario}: the sample service, over TLS, through one failover. */
@SharedCluster.Wants(SharedCluster.Kind.SECURED)
@Tag("cluster")
@Tag("smoke")
class SampleServiceScenario {
  @Test
  void acknowledgedCustomersSurviveAKillOfThePrimary(Cluster cluster) {
    try (SampleService service = SampleService.start(cluster);
        CustomerLoad load = CustomerLoad.start(service)) {
      load.awaitMore(30);
      cluster.killPrimary();
      load.awaitMore(10);
      load.stop();
      load.verifyAllAreThere();
    }
  }
}
