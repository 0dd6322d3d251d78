package io.engramdb.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.peer.v1.EndpointDeclaration;
import io.engramdb.node.peer.v1.EndpointDeclaration.Address;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class EndpointExchangeTest {
  private final TestLane a =
      new TestLane("a", 0, new LaneFormat.Members(() -> FeatureVersion.EXTENSIONS));
  private final TestLane b =
      new TestLane("b", 0, new LaneFormat.Members(() -> FeatureVersion.CATALOG));
  private final EndpointExchange ofA =
      new EndpointExchange(a.router, "a", () -> List.of("b"), () -> 0);
  private final EndpointExchange ofB =
      new EndpointExchange(b.router, "b", () -> List.of("a"), () -> 0);

  private static NodeEndpoints endpoints(String host) {
    return new NodeEndpoints(
        new Endpoint(host, 1),
        new Endpoint(host + "2", 2),
        new Endpoint(host + "3", 3),
        host + "4",
        4,
        65_535);
  }

  @Test
  void aNodeThatLacksEndpointsGetsThemAtOnceInEitherForm() {
    ofA.declare(endpoints("a"));
    ofB.declare(endpoints("b"));
    ofA.sendIfDue();
    a.deliverTo(b);
    b.deliverTo(a);
    Map<String, NodeEndpoints> both = Map.of("a", endpoints("a"), "b", endpoints("b"));
    assertEquals(both, ofA.known());
    assertEquals(both, ofB.known());
  }

  @Test
  void incompleteOrImpossibleAddressesAreIgnored() {
    Address tooHigh = Address.newBuilder().setHost("a").setPort(65_536).build();
    a.router.send("b", ShardMessages.ENDPOINTS, EndpointDeclaration.getDefaultInstance());
    a.router.send(
        "b",
        ShardMessages.ENDPOINTS,
        EndpointDeclaration.newBuilder()
            .setInternal(tooHigh)
            .setAnnounced(tooHigh)
            .setAsReplica(tooHigh)
            .build());
    a.deliverTo(b);
    assertEquals(Map.of(), ofB.known());
  }
}
