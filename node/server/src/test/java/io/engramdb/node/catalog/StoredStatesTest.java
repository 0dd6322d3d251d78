package io.engramdb.node.catalog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.checkpoint.ShardSeed;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.CatalogRow;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.ReplicatedState;
import io.engramdb.node.engine.UnknownStateException;
import io.engramdb.node.rdb.SavedStates;
import io.engramdb.node.shard.ReplayExecutor;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stored forms of replicated states, which every later release must read. */
@NullMarked
class StoredStatesTest {
  /** Saved by the release 1885a2cd, with a user, a deleted user, a parameter and a script. */
  private static final String VERSION_1 = "catalog-1885a2cd.rdb";

  /** Saved by the same node after it had risen to feature version 2. */
  private static final String VERSION_2 = "catalog-version-2.rdb";

  /** A DATA record whose effect sets the entry {@code i} of the kind {@code index} to {@code a}. */
  private static final String RECORD =
      "0203000000010000018bcfe5680013c3dd20"
          + "00030c454e4752414d2e535441544507636174616c6f671b"
          + "00000005696e646578000000016900000001610000000000000000";

  private static final CatalogKind KEPT = new CatalogKind("index", true);
  private static final CatalogKind DROPPED = new CatalogKind("offset", false);

  /** Collects the rows of a file, also as text. */
  private static final class Rows extends KeyVisitor {
    final SavedStates saved = new SavedStates();
    final List<String> fields = new ArrayList<>();

    @Override
    public void aux(byte[] name, byte[] value) {
      if (saved.add(name, value)) {
        fields.add(new String(name, ISO_8859_1) + "=" + new String(value, ISO_8859_1));
      }
    }

    @Override
    protected void begin(RdbKey key, Kind kind, long count) {}
  }

  @ParameterizedTest
  @ValueSource(strings = {VERSION_1, VERSION_2})
  void savingAgainGivesTheSameFields(String fixture) throws IOException {
    Keyspaces keyspaces = load(fixture);
    Rows again = new Rows();
    SavedStates.of(keyspaces.states(), state -> !state.changesAtCommit()).writeTo(again);
    SavedStates.of(keyspaces.states(), ReplicatedState::changesAtCommit).writeTo(again);

    assertEquals(read(fixture).fields, again.fields);
    assertEquals(SlotSet.ALL, keyspaces.slots().owned());
    assertEquals(List.of(Bytes.utf8("return 1")), List.copyOf(keyspaces.scripts().all().values()));
  }

  @Test
  void bothFormsHoldTheSameCatalog() throws IOException {
    Keyspaces before = load(VERSION_1);
    LegacyRows legacy = new LegacyRows(before.users());
    before.users().names().forEach(legacy::add);
    Keyspaces after = load(VERSION_2);
    TableRows table = new TableRows(after.catalog());
    after.catalog().listenToRows(table::changed);

    assertEquals(4, table.head().version());
    assertEquals(legacy.head(), table.head());
    assertEquals(Set.copyOf(legacy.entries()), Set.copyOf(table.entries()));
    assertNotNull(table.find(CatalogKey.parameter("maxmemory-policy")));
    assertEquals(List.of("app"), after.users().names());
  }

  @Test
  void aRecordIsReplayedWithoutCommandsAlsoIfItsKindIsUnknown() {
    Keyspaces keyspaces = new Keyspaces(1, null);
    new ReplayExecutor(new CommandTable.Builder().build(), keyspaces)
        .apply(1, HexFormat.of().parseHex(RECORD));
    assertEquals("a", keyspaces.catalog().get(KEPT, "i"));

    String message =
        assertThrows(
                IllegalStateException.class, () -> keyspaces.states().replay("later", new byte[0]))
            .toString();
    assertTrue(message.contains("the state 'later', which this build does not know"), message);
  }

  @Test
  void aRestoreKeepsTheNewestEntriesOfTheKindsThatAskForIt() throws IOException {
    Keyspaces restored = new Keyspaces(1, null);
    restored.catalog().register(KEPT);
    restored.catalog().register(DROPPED);
    Rows rows = read(VERSION_2);
    List<List<byte[]>> shards =
        List.of(
            List.of(row(KEPT, "changed", "new", 9), row(KEPT, "deleted", "", 8)),
            List.of(row(KEPT, "changed", "old", 5), row(KEPT, "deleted", "old", 6)),
            List.of(row(DROPPED, "region", "17", 7)));
    for (List<byte[]> shard : shards) {
      SavedStates.write("catalog", shard, rows);
      rows.saved.retainRestorable(restored.states());
    }
    rows.saved.moveInto(restored.states());

    assertEquals(
        List.of(new CatalogRow("index", "changed", "new", 9, Bytes.EMPTY)),
        restored.catalog().saveRows().stream().map(CatalogRow::decode).toList());
    assertEquals(List.of(), restored.users().names());
  }

  @ParameterizedTest
  @ValueSource(strings = {"later", "catalog"})
  void aRestoreRefusesAnUnknownStateOrKind(String state, @TempDir Path root) throws IOException {
    Path file = root.resolve("later.rdb");
    try (OutputStream out = Files.newOutputStream(file)) {
      RdbWriter writer = new RdbWriter(out, RdbVersion.REDIS_7_2, true);
      writer.header(writer.version());
      SavedStates.write(state, List.of(row(new CatalogKind("later", true), "a", "b", 1)), writer);
      writer.end();
    }
    ShardSeed.Target target =
        new ShardSeed.Target(new UUID(1, 1), new UUID(1, 2), SlotSet.ALL, List.of(root));

    String message =
        assertThrows(
                UnknownStateException.class,
                () -> ShardSeed.plant(List.of(file), 1, List.of(target), 0, ShardSeed.Terms.NONE))
            .toString();
    assertTrue(message.contains("'later', which this build does not know"), message);
  }

  private static byte[] row(CatalogKind kind, String name, String value, long version) {
    return new CatalogRow(kind.name(), name, value, version, Bytes.utf8("details")).encode();
  }

  private static Keyspaces load(String fixture) throws IOException {
    Keyspaces keyspaces = new Keyspaces(1, null);
    read(fixture).saved.moveInto(keyspaces.states());
    return keyspaces;
  }

  private static Rows read(String fixture) throws IOException {
    Rows rows = new Rows();
    try (InputStream in =
        Objects.requireNonNull(StoredStatesTest.class.getResourceAsStream("/states/" + fixture))) {
      RdbReader.of(in, RdbLimits.DEFAULT, ModulePolicy.FAIL).read(rows);
    }
    return rows;
  }
}
