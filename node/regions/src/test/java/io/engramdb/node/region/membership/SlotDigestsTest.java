package io.engramdb.node.region.membership;

import static io.engramdb.node.replication.SourceLink.ascii;
import static io.engramdb.snapshot.rdb.RdbKey.NO_EXPIRY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.engramdb.node.base.SlotSet;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlotDigestsTest {
  private static final long HORIZON_MS = 1000;

  /** The slots of the keys b and a. */
  private static final SlotSet SLOTS = SlotSet.parse("3300 15495");

  private static List<Long> digests(DumpPayload.Value... keys) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(file, RdbVersion.REDIS_7_4, false);
    writer.header(writer.version());
    for (DumpPayload.Value key : keys) {
      key.visit(writer);
    }
    writer.end();
    return SlotDigests.of(new ByteArrayInputStream(file.toByteArray()), SLOTS, HORIZON_MS);
  }

  private static DumpPayload.Value string(String key, String value, long expireAtMs) {
    return to -> to.string(new RdbKey(0, ascii(key), expireAtMs), ascii(value));
  }

  /** A hash whose fields are named after their deadlines. */
  private static DumpPayload.Value hash(long... deadlines) {
    return to -> {
      to.beginHash(new RdbKey(0, ascii("a"), NO_EXPIRY), deadlines.length, true);
      for (long expireAtMs : deadlines) {
        to.field(ascii("f" + expireAtMs), ascii("v"), expireAtMs);
      }
      to.endKey();
    };
  }

  @Test
  void aValueOrDeadlineChangesOnlyItsSlot() throws IOException {
    List<Long> before = digests(string("a", "1", 2000), string("b", "1", NO_EXPIRY));
    for (DumpPayload.Value other : List.of(string("a", "2", 2000), string("a", "1", 2001))) {
      List<Long> after = digests(string("b", "1", NO_EXPIRY), other);
      assertEquals(before.getFirst(), after.getFirst());
      assertNotEquals(before.getLast(), after.getLast());
    }
  }

  @Test
  void whatExpiresByTheHorizonIsAbsent() throws IOException {
    assertEquals(digests(), digests(string("b", "1", HORIZON_MS), hash(999, HORIZON_MS)));
    assertEquals(digests(hash(NO_EXPIRY, 1001)), digests(hash(999, 1001, NO_EXPIRY)));
    assertNotEquals(digests(), digests(hash(1001)));
  }
}
