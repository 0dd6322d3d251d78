package io.engramdb.node.commands;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The memory requests of the built-in commands. */
class CommandMemoryTest {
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
