package io.engramdb.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.api.Caller;
import io.engramdb.control.api.Role;
import io.engramdb.control.audit.AuditLog;
import io.engramdb.control.store.Store;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code engram audit verify} on stores that were edited with SQL. */
@Tag("cluster")
class AuditChainTest {
  private static final Caller CALLER = new Caller("KEY", Role.ADMINISTRATOR, "127.0.0.1", "api");

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          UPDATE audit SET json = replace(json, 'KEY', 'EVE') WHERE sequence = 3 | changed 3
          UPDATE audit SET json = 'garbage' WHERE sequence = 6 | changed 6
          UPDATE audit SET hash = 'x' WHERE sequence = 1 | changed 1
          DELETE FROM audit WHERE sequence = 3 | removed 3
          DELETE FROM audit WHERE sequence <= 2 | removed 1
          DELETE FROM audit WHERE sequence >= 5 | removed 5
          DELETE FROM audit | removed 1
          INSERT INTO audit SELECT 0, json, previous, hash FROM audit LIMIT 1 | inserted 0
          INSERT INTO audit VALUES (7, '{}', '', '') | inserted 7
          UPDATE audit SET sequence = -sequence WHERE sequence IN (2, 4); \
            UPDATE audit SET sequence = 6 + sequence WHERE sequence < 0 | moved 2, moved 4
          UPDATE audit SET sequence = -sequence WHERE sequence > 2; \
            UPDATE audit SET sequence = 1 - sequence WHERE sequence < 0; \
            INSERT INTO audit VALUES (3, '{}', '', '') | changed 3, moved 4
          """)
  void damageIsNamedAlsoAfterFurtherEntries(String sql, String expected) throws Exception {
    append(0, 6);
    assertEquals("", problems());
    execute(sql);
    assertEquals(expected, problems());
    append(0, 1);
    assertEquals(1, verify().exitCode());
  }

  @Test
  void anExpectedHeadRevealsARewrittenTail() throws Exception {
    append(0, 3);
    String earlier = head();
    append(0, 2);
    String newest = head();
    execute(
        "DELETE FROM audit WHERE sequence > 3; UPDATE audit_head SET sequence = 3,"
            + " hash = (SELECT hash FROM audit WHERE sequence = 3)");
    assertEquals("", problems("--head", earlier));
    assertEquals("unexpected-head 5", problems("--head", newest));
    append(1, 4);
    assertEquals("unexpected-head 5", problems("--head", newest));
    assertEquals(64, verify("--head", "5").exitCode());
  }

  @Test
  void pruningKeepsTheChainAndHidesNothing() throws Exception {
    append(0, 450);
    String pruned = head();
    append(300, 3);
    trim(401);
    trim(403);
    assertTrue(verify().out().contains("intact. Entries: 4, after 450 pruned."), verify().out());
    assertEquals("", problems("--head", pruned));

    execute("DELETE FROM audit WHERE sequence = 451");
    assertEquals("removed 451", problems());
    trim(900);
    assertEquals("pruned-while-damaged 455", problems());
    trim(1400);
    assertEquals("", problems());
    assertEquals("unexpected-head 450", problems("--head", pruned));
  }

  @Test
  void anEmptiedStoreIsReportedAsALostLog() throws IOException {
    Files.writeString(directory.resolve("control.db"), "");
    Cli result = verify();
    assertEquals(1, result.exitCode());
    assertTrue(result.err().contains("the audit log is gone"), result::toString);
  }

  @Test
  void entriesOfFormatVersion1AreChainedAndARunningPlaneIsAsked() throws Exception {
    load("/store-v1.sql");
    assertTrue(verify().err().contains("start engram serve once"));
    String head;
    try (TestPlane plane = TestPlane.idle(directory)) {
      plane.call("CreateACL", "{ACLName:'new'}");
      JsonNode entries = plane.call("DescribeAuditLog", "{}");
      assertEquals(List.of("CreateACL", "CreateUser"), entries.findValuesAsText("Action"));
      head = "2:" + entries.at("/Entries/0/Hash").asText();
      assertEquals(
          "The audit log is intact. Entries: 2.\nHead: " + head + "\n",
          verify("--endpoint-url", plane.url(), "--head", head).out());
    }
    assertEquals(head, head());
  }

  @Test
  void formatVersion2Opens() throws Exception {
    load("/store-v2.sql");
    assertEquals("", problems());
    assertEquals(1, PlaneClient.json(verify("--json").out()).get("PrunedThrough").asInt());
    try (TestPlane plane = TestPlane.idle(directory)) {
      JsonNode keys = plane.call("DescribeAccessKeys", "{}");
      assertEquals("[\"robot\"]", keys.findValue("UserNames").toString());
    }
  }

  @Test
  void aDirectoryWithoutAStoreIsNotIntact() {
    assertEquals(1, verify().exitCode());
    assertTrue(verify().err().contains("there is no"));
  }

  private void append(int day, int count) throws IOException {
    onDay(
        day,
        log -> {
          for (int i = 0; i < count; i++) {
            log.add(CALLER, "SignIn", "", "ok");
          }
        });
  }

  private void trim(int day) throws IOException {
    onDay(day, log -> log.trim(Instant.now().plus(Duration.ofDays(day))));
  }

  private void onDay(int day, Consumer<AuditLog> work) throws IOException {
    try (Store store = Store.open(directory.resolve("control.db"))) {
      Clock clock = Clock.offset(Clock.systemUTC(), Duration.ofDays(day));
      store.atomically(() -> work.accept(new AuditLog(store, clock)));
    }
  }

  private Cli verify(String... flags) {
    return Cli.run(
        Stream.concat(Stream.of("audit", "verify", "--dir=" + directory), Stream.of(flags))
            .toArray(String[]::new));
  }

  private String head() {
    return PlaneClient.json(verify("--json").out()).get("Head").asText();
  }

  private String problems(String... flags) {
    Cli result =
        verify(Stream.concat(Stream.of("-ojson"), Stream.of(flags)).toArray(String[]::new));
    List<String> problems =
        PlaneClient.json(result.out()).findParents("Kind").stream()
            .map(problem -> problem.get("Kind").asText() + " " + problem.get("Sequence"))
            .toList();
    assertEquals(problems.isEmpty() ? 0 : 1, result.exitCode(), result::toString);
    return String.join(", ", problems);
  }

  private void load(String fixture) throws IOException, SQLException {
    try (InputStream sql = getClass().getResourceAsStream(fixture)) {
      execute(new String(sql.readAllBytes(), UTF_8));
    }
  }

  private void execute(String sql) throws SQLException {
    try (Connection database =
            DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("control.db"));
        Statement statement = database.createStatement()) {
      statement.executeUpdate(sql);
    }
  }
}
