package io.engramdb.node.commands;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The memory requests of the commands that define indexes. */
class SearchCommandMemoryTest {
  @AutoClose private final CommandMemoryCheck check = new CommandMemoryCheck();

  @Test
  void everyCommandHasASample() {
    check.everyCommandHasASample();
  }

  @Test
  void commandsRequestWhatTheyAllocate() {
    check.commandsRequestWhatTheyAllocate();
  }
}
