package io.engramdb.it.harness;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.testing.FreePorts;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FreePortsIT {
  @Test
  void rangesDoNotOverlapWhileNobodyListens() {
    Set<Integer> handedOut = new HashSet<>();
    for (int range = 0; range < 50; range++) {
      int first = FreePorts.consecutive(40);
      for (int port = first; port < first + 40; port++) {
        assertTrue(handedOut.add(port), "port " + port);
        assertTrue(handedOut.add(port + 10_000), "log port of " + port);
      }
    }
  }
}
