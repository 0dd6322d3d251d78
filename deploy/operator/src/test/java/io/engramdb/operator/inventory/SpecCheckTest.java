package io.engramdb.operator.inventory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.operator.SampleClusters;
import io.engramdb.operator.api.ClusterSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpecCheckTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          size: {memory: 512m}                               | size.memory must be a size
          size: {memory: 1Gi, heap: 1Gi}                     | at least 1280Mi
          size: {storage: 99999999999999999999Ti}            | size.storage
          size: {cpu: many}                                  | size.cpu
          dataTiering: {size: 1Mi}                           | dataTiering.size
          zones: ['a role=log-voter']                        | zones
          parameters: {LOG-CREATE: 'yes'}                    | manages log-create
          parameters: {log-bootstrap: 'yes'}                 | manages log-bootstrap
          parameters: {managed-by-operator: x}               | manages managed-by-operator
          parameters: {primaryauth: x}                       | manages masterauth
          parameters: {include: /x}                          | no directive
          parameters: {syslog-ident: "a\\nport 1"}           | control character
          parameters: {election-timeout-min-ms: 5000}        | must be less
          users: [{name: engram_admin, secret: s}]           | reserved
          users: [{name: app, secret: s, rules: 'on NOPASS'}] | passwords
          encryption: {}                                     | encryption.keySecret
          tls: {clusterCaSecret: members}                    | needs tls.secret
          pod: {userIds: '1000'}                             | Fixed or Platform
          network: {externalTrafficPolicy: Local}            | NodePort or LoadBalancer
          network: {loadBalancerSourceRanges: [10.0.0.0/8]}  | endpointServiceType LoadBalancer
          backup: {store: 'file:/tmp/x'}                     | volumeClaim
          backup: {store: 's3://bucket', window: daily}      | backup.window
          restore: {from: ['s3://bucket'], time: yesterday}  | restore.time
          """)
  void namesTheMistake(String fields, String message) {
    ClusterSpec spec = SampleClusters.desired(fields).spec();
    AdminException refusal = assertThrows(AdminException.class, () -> SpecCheck.values(spec));
    assertEquals(Reason.INVALID_ARGUMENT, refusal.reason());
    assertTrue(refusal.getMessage().contains(message), refusal.getMessage());
  }

  @Test
  void restoreNeverAppliesToExistingData() {
    ClusterSpec plain = SampleClusters.desired("").spec();
    ClusterSpec restored = SampleClusters.desired("restore: {from: ['s3://bucket']}").spec();
    SpecCheck.change(restored, plain);
    assertThrows(AdminException.class, () -> SpecCheck.change(plain, restored));
  }
}
