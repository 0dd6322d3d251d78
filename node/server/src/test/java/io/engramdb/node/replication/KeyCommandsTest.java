package io.engramdb.node.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.StreamId;
import io.engramdb.snapshot.rdb.StreamState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyCommandsTest {

  /** Servers since Redis 8 let no group have read more than was added. */
  @Test
  void groupsOfAnEmptyStreamKeepWhatTheyHaveRead() throws IOException {
    List<String> said = new ArrayList<>();
    KeyCommands commands =
        new KeyCommands(
            (mayLeaveOut, words) -> {
              List<String> texts = new ArrayList<>();
              for (byte[] word : words) {
                texts.add(new String(word));
              }
              said.add(String.join(" ", texts));
            });
    StreamId last = new StreamId(5, 0);
    commands.beginStream(new RdbKey(0, SourceLink.ascii("s"), RdbKey.NO_EXPIRY), 0);
    commands.streamState(new StreamState(0, last, StreamId.ZERO, last, 3));
    commands.group(SourceLink.ascii("g"), last, 3);
    assertEquals(
        List.of(
            "DEL s",
            "XGROUP CREATE s g 5-0 MKSTREAM ENTRIESREAD 3",
            "XSETID s 5-0 ENTRIESADDED 3 MAXDELETEDID 5-0",
            "XGROUP SETID s g 5-0 ENTRIESREAD 3"),
        said);
  }
}
