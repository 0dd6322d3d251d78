package io.engramdb.node.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.node.admin.v1.Caller;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.security.AllowList;
import io.engramdb.node.security.UserRegistry;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class AccessPolicyTest {
  @ParameterizedTest
  @CsvSource({
    "192.0.2.1,192.0.2.1 is not in client-allow-list",
    "10.0.0.1,a password is required",
    "192.0.2.9,a password is required"
  })
  void allowListIsCheckedBeforeThePasswordAndAdmitsClusterNodes(String address, String refusal) {
    AllowList list = new AllowList(InetAddress.ofLiteral("192.0.2.9")::equals);
    list.configure(List.of("10.0.0.0/8"));
    AccessPolicy policy =
        new AccessPolicy(
            new Configuration(ConfigTable.standard()),
            UserRegistry.withDefaultPassword("pw"),
            list,
            Runnable::run);
    Caller caller = Caller.newBuilder().setAddress(address).build();
    for (Permission permission : Permission.values()) {
      assertEquals(
          refusal,
          assertThrows(AdminException.class, () -> policy.authorize(caller, permission))
              .getMessage());
    }
  }
}
