package io.engramdb.node.commands;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** No feature module may omit the memory samples of its commands. */
class FeatureSamplesTest {
  @AutoClose private final CommandMemoryCheck check = new CommandMemoryCheck();

  @Test
  void everyCommandHasASample() {
    check.everyCommandHasASample();
  }
}
