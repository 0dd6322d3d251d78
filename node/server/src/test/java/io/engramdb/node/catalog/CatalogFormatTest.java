package io.engramdb.node.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.catalog.CatalogMessage.Update;
import io.engramdb.node.engine.UserRules;
import io.engramdb.txlog.api.MemberMessages;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The stored rows and the messages of the catalog. */
@NullMarked
class CatalogFormatTest {
  /** Rows of feature version 1. Every later release must read them. */
  private static final String HEAD_ROW =
      "\0catalog-head:AAAAAAAAAAcAAAAEaG9tZQAAAAAAAAABAAAAAAAAAAUAAAAAAAAAAgAAAAIAAAAAAAAACAAAAAAAAAAJ";

  private static final String ENTRY_ROW =
      "\0catalog-entry:AAAABFVTRVIAAAADYXBwAAAAAm9uAAAAAAAAAAUAAAAAAAAAAwAAAAFiAAAAAAAAAAQBAAAAAQAAAAFw";

  private static final CatalogHead HEAD = new CatalogHead(7, "home", 1, 5, 2, List.of(8L, 9L));
  private static final CatalogEntry ENTRY =
      new CatalogEntry(CatalogKey.user("app"), "on", 5, 3, "b", 4, true, List.of("p"));
  private static final Update UPDATE = new Update(4, HEAD, List.of(ENTRY));

  private static final class Lane implements MemberMessages {
    final List<byte[]> sent = new ArrayList<>();

    @Override
    public void receive(Receiver receiver) {}

    @Override
    public void send(String member, byte[] message) {
      sent.add(message);
    }

    @Override
    public long droppedCount() {
      return 0;
    }
  }

  private final Lane lane = new Lane();

  @Test
  void storedRowsKeepTheirEncoding() {
    LegacyRows rows = new LegacyRows(new UserRules());
    rows.add(HEAD_ROW);
    assertEquals(HEAD, rows.head());
    assertEquals(ENTRY, rows.add(ENTRY_ROW));
    assertEquals(HEAD_ROW, LegacyRows.encode(HEAD));
    assertEquals(ENTRY_ROW, LegacyRows.encode(ENTRY));
  }

  @Test
  void replayAfterALaterSnapshotKeepsTheNewestRow() {
    LegacyRows rows = new LegacyRows(new UserRules());
    rows.add(ENTRY_ROW);
    String older = LegacyRows.encode(CatalogWrite.of(ENTRY.key(), "off").toEntry(null, 3, 4));
    assertNull(rows.add(older));
    rows.remove(older);
    assertEquals(ENTRY, rows.find(ENTRY.key()));
  }

  @Test
  void anUntrustedLaneNeedsTheSecret() {
    CatalogTransport withoutSecret = transport("", false);
    withoutSecret.sendToCluster(List.of("peer"), UPDATE);
    assertTrue(lane.sent.isEmpty());
    byte[] plain = frameOf(transport("", true));
    assertNull(withoutSecret.readFromCluster(plain));

    CatalogTransport withSecret = transport("right", false);
    assertNull(withSecret.readFromCluster(plain));
    assertNull(withSecret.readFromCluster(frameOf(transport("wrong", false))));
    assertEquals(UPDATE, withSecret.readFromCluster(frameOf(transport("right", false))));
  }

  @Test
  void truncatedMessagesAreIgnored() {
    for (CatalogTransport transport : List.of(transport("", true), transport("secret", true))) {
      byte[] frame = frameOf(transport);
      assertEquals(UPDATE, transport.readFromCluster(frame));
      for (int length = 1; length < frame.length; length++) {
        assertNull(transport.readFromCluster(Arrays.copyOf(frame, length)));
      }
    }
  }

  private CatalogTransport transport(String secret, boolean trusted) {
    return new CatalogTransport(lane, lane, secret, trusted, () -> FeatureVersion.CATALOG);
  }

  private byte[] frameOf(CatalogTransport transport) {
    transport.sendToCluster(List.of("peer"), UPDATE);
    return lane.sent.getLast();
  }
}
