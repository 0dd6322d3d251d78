package io.engramdb.control.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryFileTest {
  private static final long START = 1_800_000_000;
  private static final long HOUR = 3600;
  private static final long WEEK = 168 * HOUR;

  private Path path;
  private HistoryFile file;

  @BeforeEach
  void open(@TempDir Path directory) {
    path = directory.resolve("history.db");
    file = new HistoryFile(path);
  }

  @AfterEach
  void close() {
    file.close();
  }

  @Test
  void oneSampleOfAnOutageAndOfABurstLastsAWeek() throws IOException {
    for (int i = 0; i < 120; i++) {
      add("shop", START + 5L * i, i == 7 ? 1 : 0, i == 50 ? 1210 : 10);
    }
    file.trim(Set.of("shop"), START + WEEK);
    Timeline week = Timeline.read(file, "shop", "", START, START + WEEK, START + WEEK);
    assertEquals(1800, week.stepSeconds());
    assertEquals(List.of(600L, 0L), week.sampledSeconds().subList(0, 2));
    assertEquals(1f, week.metrics().get("nodes-down").peak().getFirst());
    assertEquals(1210f, week.metrics().get("commands").peak().getFirst());
    assertEquals(20, week.metrics().get("commands").mean().getFirst(), 0.001);
    assertNull(week.metrics().get("commands").mean().get(1));
  }

  @Test
  void aGapIsNeitherZeroNorBridged() throws IOException {
    add("shop", START, 0, 3);
    add("shop", START + 10, 0, 0);
    assertEquals(Arrays.asList(3f, null, 0f), commands("shop"));
  }

  @Test
  void tiersExpireInTurnAndDeletedClustersAtOnce() throws IOException {
    add("deleted", START, 0, 1);
    add("shop", START, 0, 1);
    file.trim(Set.of("shop"), START);
    assertEquals(List.of(), tiers("deleted"));
    assertEquals(List.of(Tier.values()), tiers("shop"));
    file.trim(Set.of("shop"), START + 3 * HOUR);
    assertEquals(List.of(Tier.MEDIUM, Tier.COARSE), tiers("shop"));
    file.trim(Set.of("shop"), START + 26 * HOUR);
    assertEquals(List.of(Tier.COARSE), tiers("shop"));
    file.trim(Set.of("shop"), START + WEEK + 2 * HOUR);
    assertEquals(List.of(), tiers("shop"));
  }

  @Test
  void aDamagedFileIsSetAsideAndAMissingOneIsCreated() throws IOException {
    String garbage = "not a database ".repeat(1000);
    Files.writeString(path, garbage);
    add("shop", START, 0, 1);
    assertEquals(garbage, Files.readString(path.resolveSibling("history.db.damaged")));
    assertEquals(Arrays.asList(1f, null, null), commands("shop"));
    Files.delete(path);
    add("shop", START + 5, 0, 2);
    file.close();
    file = new HistoryFile(path);
    assertEquals(Arrays.asList(null, 2f, null), commands("shop"));
  }

  @Test
  void formatVersion1OpensAndANewerOneIsKept() throws IOException, SQLException {
    try (InputStream fixture = getClass().getResourceAsStream("/history-v1.sql")) {
      execute(new String(fixture.readAllBytes(), UTF_8) + "PRAGMA user_version = 2");
    }
    IOException refusal = assertThrows(IOException.class, () -> add("shop-id", START, 0, 1));
    assertTrue(refusal.getMessage().contains("format version 2"), refusal::getMessage);
    execute("PRAGMA user_version = 1");
    Point point =
        new Point(
            Map.of(
                Metric.NODES_DOWN, new Point.Summary(120, 0.25f, 1),
                Metric.COMMANDS, new Point.Summary(120, 100, 2000)));
    assertEquals(
        Map.of(START, point), file.read("shop-id", "node/shop-0001-001", Tier.COARSE, 0, START));
  }

  private void execute(String script) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + path);
        Statement sql = connection.createStatement()) {
      sql.executeUpdate(script);
    }
  }

  private void add(String cluster, long time, double down, double commands) throws IOException {
    file.add(cluster, time, Map.of("", Map.of(Metric.NODES_DOWN, down, Metric.COMMANDS, commands)));
  }

  private List<Float> commands(String cluster) throws IOException {
    return Timeline.read(file, cluster, "", START, START + 10, START + 10)
        .metrics()
        .get("commands")
        .mean();
  }

  private List<Tier> tiers(String cluster) throws IOException {
    List<Tier> found = new ArrayList<>();
    for (Tier tier : Tier.values()) {
      if (!file.read(cluster, "", tier, 0, Long.MAX_VALUE).isEmpty()) {
        found.add(tier);
      }
    }
    return found;
  }
}
