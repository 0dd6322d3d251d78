package io.engramdb.node.replication;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.StreamId;
import io.engramdb.snapshot.rdb.StreamState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyCommandsTest {

  /** A target that evicts the key must not end up with the value's end alone. */
  @Test
  void laterPiecesNeedTheKey() throws IOException {
    List<String> sent = new ArrayList<>();
    KeyCommands commands =
        new KeyCommands(
            new KeyCommands.Output() {
              @Override
              public void send(boolean mayLeaveOut, byte[]... words) {
                sent.add(new String(words[0], US_ASCII));
              }

              @Override
              public void sendPart(byte[]... words) {
                sent.add("part " + new String(words[0], US_ASCII));
              }
            });
    RdbKey key = new RdbKey(0, SourceLink.ascii("k"), RdbKey.NO_EXPIRY);
    byte[] piece = new byte[KeyCommands.PIECE_BYTES];
    commands.string(key, new byte[piece.length + 1]);
    commands.beginList(key, 2);
    commands.element(piece);
    commands.element(piece);
    commands.beginHash(key, 3, true);
    commands.field(SourceLink.ascii("expiring"), piece, 1);
    commands.field(SourceLink.ascii("lasting"), piece, RdbKey.NO_EXPIRY);
    commands.field(SourceLink.ascii("last"), piece, RdbKey.NO_EXPIRY);
    assertEquals(
        "DEL, APPEND, part APPEND, DEL, RPUSH, part RPUSH, DEL, HSET, HPEXPIREAT, HSET, part HSET",
        String.join(", ", sent));
  }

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
