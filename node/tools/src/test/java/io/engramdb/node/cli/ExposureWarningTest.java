package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Only a cluster that is both reachable and open gets the warning. */
@NullMarked
class ExposureWarningTest {
  @Test
  void warnsOffLoopbackWithoutAPassword() {
    for (String host : List.of("0.0.0.0", "::", "192.0.2.1")) {
      assertTrue(
          ExposureWarning.of(host, null).orElseThrow().contains(host + " WITHOUT A PASSWORD"));
      assertEquals(Optional.empty(), ExposureWarning.of(host, "sesame"));
    }
    for (String host : List.of("127.0.0.1", "127.0.0.12", "::1", "localhost")) {
      assertEquals(Optional.empty(), ExposureWarning.of(host, null));
    }
  }
}
