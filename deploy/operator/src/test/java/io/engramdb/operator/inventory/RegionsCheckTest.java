package io.engramdb.operator.inventory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.operator.SampleClusters;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.api.Regions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegionsCheckTest {
  private static final String LOCAL = "{name: eu, cluster: shop}";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ap | {name: us, cluster: other}                | regions.local must be the name
          us | {name: us, cluster: other}                | whose cluster is shop
          eu | {name: us, cluster: shop}                 | whose cluster is shop
          eu | {name: eu, host: h}                       | listed twice
          eu | {name: '../us', host: h}                  | a region's name
          eu | {name: us}                                | needs cluster or host
          eu | {name: us, host: 'h:6379'}                | regions.members.host
          eu | {name: us, cluster: other, port: 7000}    | a port but no host
          eu | {name: us, cluster: other, secret: s}     | both cluster and secret
          eu | {name: us, host: h, secret: 'other/s'}    | regions.members.secret
          eu | {name: b}, {name: c}, {name: d}, {name: e}, {name: f} | 5 active regions
          """)
  void namesTheMistake(String local, String others, String message) {
    assertRefused(
        "regions: {local: %s, members: [%s, %s]}".formatted(local, LOCAL, others), message);
  }

  @Test
  void noPasswordLeavesTheNamespaceWithoutTls() {
    assertRefused(
        "tls: {enabled: false}, regions: {local: eu, members: [%s, {name: us, host: h}]}"
            .formatted(LOCAL),
        "needs tls.enabled");
  }

  @Test
  void theStoredFormIsReadable() {
    String stored =
        """
        regions: {local: eu, members: [{name: old, state: Dead},
          {name: ap, cluster: other, port: 6379, state: Removed},
          {name: us, host: '2001:db8::1', port: 7000, secret: login, state: Active},
          {name: eu, cluster: shop}]}
        """;
    Inventory inventory = SampleClusters.planned(stored);
    RegionsCheck.values(inventory.spec(), "shop");
    assertEquals(inventory, Inventory.decode(inventory.encode()));
    Regions regions = inventory.spec().regions();
    assertEquals(List.of("us", "eu"), regions.group());
    assertEquals("us", regions.coordinator());
  }

  private static void assertRefused(String fields, String message) {
    ClusterSpec spec = SampleClusters.desired(fields).spec();
    AdminException refusal =
        assertThrows(AdminException.class, () -> RegionsCheck.values(spec, "shop"));
    assertEquals(Reason.INVALID_ARGUMENT, refusal.reason());
    assertTrue(refusal.getMessage().contains(message), refusal.getMessage());
  }
}
