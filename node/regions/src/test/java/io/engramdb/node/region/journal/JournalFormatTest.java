package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.feature.Features;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.shard.ReplayExecutor;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Journals as the first release with regions stored them. The files hold, in hex, the log of one
 * history with every effect, and the rows of a snapshot at its end. Never regenerate them.
 */
class JournalFormatTest {
  private static final long START_MS = 1_700_000_000_000L;

  private static List<byte[]> stored(String name) throws IOException {
    try (InputStream in = JournalFormatTest.class.getResourceAsStream("/region/" + name)) {
      return new String(in.readAllBytes(), US_ASCII).lines().map(HexFormat.of()::parseHex).toList();
    }
  }

  @Test
  void theStoredLogAndTheStoredRowsGiveTheSameJournals() throws IOException {
    Keyspaces replayed = Features.installed().attach(new Keyspaces(1, null));
    ReplayExecutor replay = new ReplayExecutor(RegionShard.TABLE, replayed);
    stored("journal-log.hex").forEach(record -> replay.apply(1, record));
    JournalState loaded = RegionShard.stateOf(Features.installed().attach(new Keyspaces(1, null)));
    loaded.loadRows(new ArrayList<>(stored("journal-rows.hex")));

    for (JournalState state : List.of(RegionShard.stateOf(replayed), loaded)) {
      assertEquals(new Stamp(START_MS + 50, 0, 2), state.marks.at(2, 0));
      assertEquals(4, state.journals.size());
      assertEquals(new Stamp(START_MS + 100, 0, 1), journal(state, "deleted").floor);
      assertEquals(
          "incr counter", journal(state, "counter").operations().getFirst().command().toString());
      assertEquals(Set.of(Bytes.utf8("f")), journal(state, "hash").base.named().keySet());
      assertEquals(START_MS + 70, journal(state, "expired").base.expireAtMs());
    }
    assertEquals(RegionShard.stateOf(replayed).digest(), loaded.digest());
  }

  /** The file has the same journals, each stored as a large one is. */
  @Test
  void theStoredPartsGiveTheSameJournals() throws IOException {
    List<List<String>> saved = new ArrayList<>();
    for (String name : List.of("journal-rows.hex", "journal-parts.hex")) {
      JournalState state = RegionShard.stateOf(Features.installed().attach(new Keyspaces(1, null)));
      state.loadRows(new ArrayList<>(stored(name)));
      saved.add(state.saveRows().stream().map(HexFormat.of()::formatHex).sorted().toList());
    }
    assertEquals(saved.getFirst(), saved.getLast());
  }

  /** The log of feature version 3 adds a held PUT, an expiry, an access hint and versions. */
  @Test
  void theAdditionsOfVersion3Replay() throws IOException {
    Keyspaces replayed = Features.installed().attach(new Keyspaces(1, null));
    ReplayExecutor replay = new ReplayExecutor(RegionShard.TABLE, replayed);
    stored("journal-log-3.hex").forEach(record -> replay.apply(1, record));
    JournalState state = RegionShard.stateOf(replayed);

    assertEquals(Map.of(2, 3), state.peerVersions);
    assertEquals("set held v", journal(state, "held").operations().getFirst().command().toString());
    assertEquals(START_MS + 20, journal(state, "expired").operations().getLast().timeMs());
    assertEquals(2, state.journals.size());
    assertEquals(0, replayed.keyCount());
  }

  /** The log has {@code XADD s UNREAD 1-1 f late}, after a group was created at 5-1. */
  @Test
  void anUnreadEntryReplaysAsUndelivered() throws IOException {
    Keyspaces replayed = Features.installed().attach(new Keyspaces(1, null));
    ReplayExecutor replay = new ReplayExecutor(RegionShard.TABLE, replayed);
    stored("unread-log-3.hex").forEach(record -> replay.apply(1, record));

    StreamValue stream = (StreamValue) replayed.database(0).inspect(new byte[] {'s'}).peekValue();
    assertEquals(2, stream.length());
    StreamGroup group = stream.group(Bytes.utf8("g"));
    assertEquals(1, group.pendingCount());
    assertTrue(group.pending(new StreamId(1, 1)).isUndelivered());
  }

  /** The rows have the base of an expired array as the commands of its divider. */
  @Test
  void theStoredCommandsBuildTheirBase() throws IOException {
    JournalState state = RegionShard.stateOf(Features.installed().attach(new Keyspaces(1, null)));
    state.loadRows(new ArrayList<>(stored("journal-commands-3.hex")));

    assertEquals(
        "{\"next\":\"1\",\"elements\":[[\"0\",\"YQ==\"]]}",
        new String(((ModuleValue) journal(state, "k").base.value()).describe(), US_ASCII));
  }

  private static Journal journal(JournalState state, String key) {
    return state.journals.find(0, key.getBytes(US_ASCII));
  }
}
