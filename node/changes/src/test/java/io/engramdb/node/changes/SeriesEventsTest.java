package io.engramdb.node.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.command.Args;
import io.engramdb.node.feature.Features;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Readers get only what their own Redis can execute. */
@NullMarked
class SeriesEventsTest {

  @Test
  void theStartOfAHistoryIsNoEvent() {
    EventCommands commands = new EventCommands(Features.installed().valueTypes());
    assertEquals(List.of(), commands.translate(Args.of("ts._load", "k", "HISTORY")));
  }
}
