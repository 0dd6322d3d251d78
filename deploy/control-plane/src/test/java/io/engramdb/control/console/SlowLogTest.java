package io.engramdb.control.console;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class SlowLogTest {
  @Test
  void monitoringCommandsAreToldFromThoseOfApplications() {
    for (String line :
        List.of(
            "INFO", "FT.INFO a\nb", "command info", "ENGRAM STATUS", "CONFIG GET", "FT._LIST")) {
      assertTrue(SlowLog.isMonitoring(List.of(line.split(" ", -1))), line);
    }
    for (String line :
        List.of("GET info", "FT.SEARCH a", "CONFIG SET", "COMMANDLOG GET", "SCAN 0")) {
      assertFalse(SlowLog.isMonitoring(List.of(line.split(" ", -1))), line);
    }
  }
}
