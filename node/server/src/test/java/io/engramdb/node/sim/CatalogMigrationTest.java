package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.catalog.StoredCatalog;
import io.engramdb.node.config.ClusterParameters;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.shard.CommandSet;
import io.engramdb.txlog.sim.SimOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The move of the catalog's rows from deleted users to their table. */
@NullMarked
class CatalogMigrationTest {
  private static final String BEFORE = "2: maxmemory-samples=7 timeout=10";
  private static final String AFTER = "3: maxmemory-samples=7 timeout=20";

  private final SimWorld world =
      new SimWorld(7, SimWorld.Shape.plain(), SimOptions.defaults(), (_, log) -> log);
  private final SimNode first = world.node("n1");
  private final SimNode second = world.node("n2");
  private final Map<SimNode, StoredCatalog> catalogs = new HashMap<>();

  @BeforeEach
  void writeLegacyRows() {
    world.keepSnapshots();
    world.joinCluster(
        node -> {
          catalogs.put(node, new StoredCatalog(node.shard()));
          return CommandSet.of(world.table());
        });
    world.startAll();
    world.promote(first);
    commit(first, catalog -> catalog.setParameter("timeout", "10"));
    commit(first, catalog -> catalog.setParameter("maxmemory-samples", "7"));
    commit(first, StoredCatalog::migrate);
    assertEverywhere(BEFORE, false);
  }

  @AfterEach
  void membersAgree() {
    try {
      world.judgeEnd();
      assertEquals(List.of(), world.violations());
    } finally {
      world.snapshots().delete();
    }
  }

  @Test
  void snapshotsFromBeforeAndAfterTheMigrationLeadToTheSameCatalog() {
    snapshot(second);
    upgrade();
    commit(first, StoredCatalog::migrate);
    assertEverywhere(BEFORE, true);
    commit(first, catalog -> catalog.setParameter("timeout", "20"));
    snapshot(first);

    world.nodes().forEach(SimNode::crash);
    world.startAll();
    world.promote(second);
    world.runFor(500);
    assertEverywhere(AFTER, true);
    world.nodes().forEach(node -> assertEquals(20, timeout(node)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theNextPrimaryFinishesAnInterruptedMigration(boolean replicated) {
    upgrade();
    if (replicated) {
      world.log().cut("n2", "n1");
      world.log().cut("n3", "n1");
    } else {
      world.log().isolate("n1");
    }
    commit(first, StoredCatalog::migrate);
    assertFalse(catalog(first).canWrite());
    assertFalse(catalog(first).acceptsFeatureEntries());

    world.promote(second);
    assertEquals(BEFORE, catalog(second).describe());
    assertEquals(replicated, catalog(second).acceptsFeatureEntries());
    commit(second, StoredCatalog::migrate);
    commit(second, catalog -> catalog.setParameter("timeout", "20"));
    world.log().heal();
    world.runFor(2_000);
    assertEverywhere(AFTER, true);
  }

  @Test
  void theMigrationKeepsAValueThatANodeHasSetMeanwhile() throws ConfigException {
    ClusterParameters.apply(catalog(second).configuration(), "timeout", "15");
    upgrade();
    commit(first, StoredCatalog::migrate);
    assertEverywhere(BEFORE, true);
    assertEquals(15, timeout(second));
  }

  private void upgrade() {
    Consumer<Keyspaces> raise = keyspaces -> keyspaces.features().set(FeatureVersion.EXTENSIONS);
    world.prepareKeyspaces(raise);
    world.nodes().forEach(node -> raise.accept(node.shard().keyspaces()));
  }

  private void assertEverywhere(String expected, boolean inTable) {
    for (SimNode node : world.nodes()) {
      Keyspaces keyspaces = node.shard().keyspaces();
      assertEquals(expected, catalog(node).describe(), node.name());
      assertEquals(inTable ? 3 : 0, keyspaces.catalog().saveRows().size(), node.name());
      assertEquals(inTable ? 0 : 3, keyspaces.users().names().size(), node.name());
      assertEquals(inTable, catalog(node).acceptsFeatureEntries(), node.name());
    }
  }

  private void commit(SimNode node, Consumer<StoredCatalog> write) {
    node.scheduler().execute(() -> write.accept(catalog(node)));
    world.runFor(200);
  }

  private void snapshot(SimNode node) {
    assertNull(node.durable().startSnapshot());
    assertTrue(world.runUntil(() -> node.durable().snapshotStatus().savedIndex() > 0, 5_000));
  }

  private long timeout(SimNode node) {
    return catalog(node).configuration().number("timeout");
  }

  private StoredCatalog catalog(SimNode node) {
    return Objects.requireNonNull(catalogs.get(node));
  }
}
