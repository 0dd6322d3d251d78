package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.shard.KeyChangeListener;
import io.engramdb.node.shard.ShardState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An index that subscribes to key changes shows every acknowledged write and no other. */
@NullMarked
class KeyChangesTest {
  private static final String ABORTS =
      "redis.call('set', 'half', 'v')"
          + " for i = 1, 20 do redis.pcall('set', 'big', string.rep('v', 100000)) end";

  private final SimWorld world = SimWorld.plain(7);
  private final SimNode primary = world.node("n1");
  private final Map<SimNode, Index> indexes = new HashMap<>();
  private final Index index = subscribe(primary);
  private final Index replicaIndex = subscribe(world.node("n2"));

  /** The names of the committed keys, as {@code database:key}, kept from events alone. */
  private static final class Index implements KeyChangeListener {
    private record Update(long number, Set<Integer> databases, Map<String, Boolean> keys) {}

    final Set<String> visible = new TreeSet<>();
    final Set<String> everVisible = new HashSet<>();
    private final Keyspaces keyspaces;
    private final Set<String> changedKeys = new HashSet<>();
    private final Set<Integer> changedDatabases = new HashSet<>();
    private final ArrayDeque<Update> uncommitted = new ArrayDeque<>();
    private long lastCommitted;

    Index(Keyspaces keyspaces) {
      this.keyspaces = keyspaces;
    }

    @Override
    public void changing(int database, Entry entry) {
      changedKeys.add(name(database, entry));
    }

    @Override
    public void changingAll(int database) {
      changedDatabases.add(database);
    }

    @Override
    public void recordEnded(long number) {
      Map<String, Boolean> keys = new HashMap<>();
      for (String name : changedKeys) {
        int colon = name.indexOf(':');
        byte[] key = name.substring(colon + 1).getBytes(StandardCharsets.UTF_8);
        int database = Integer.parseInt(name.substring(0, colon));
        keys.put(name, keyspaces.database(database).inspect(key) != null);
      }
      for (int database : changedDatabases) {
        keyspaces.database(database).inspectAll(entry -> keys.put(name(database, entry), true));
      }
      uncommitted.add(new Update(number, Set.copyOf(changedDatabases), keys));
      changedKeys.clear();
      changedDatabases.clear();
    }

    @Override
    public void committed(long number) {
      assertTrue(number > lastCommitted, "record " + number + " after " + lastCommitted);
      lastCommitted = number;
      if (!uncommitted.isEmpty() && uncommitted.element().number() == number) {
        Update update = uncommitted.remove();
        update.databases().forEach(db -> visible.removeIf(name -> name.startsWith(db + ":")));
        update.keys().forEach(this::show);
      }
    }

    private void show(String name, boolean present) {
      if (present) {
        visible.add(name);
        everVisible.add(name);
      } else {
        visible.remove(name);
      }
    }

    @Override
    public void discarded() {
      changedKeys.clear();
      changedDatabases.clear();
      uncommitted.clear();
      visible.clear();
    }

    @Override
    public void reloaded() {
      discarded();
      keysOf(keyspaces).forEach(name -> show(name, true));
    }
  }

  private static String name(int database, Entry entry) {
    return database + ":" + new String(entry.key(), StandardCharsets.UTF_8);
  }

  private static Set<String> keysOf(Keyspaces keyspaces) {
    Set<String> names = new TreeSet<>();
    for (int i = 0; i < keyspaces.count(); i++) {
      int database = i;
      keyspaces.database(i).inspectAll(entry -> names.add(name(database, entry)));
    }
    return names;
  }

  private Index subscribe(SimNode node) {
    Index added = new Index(node.shard().keyspaces());
    node.shard().changes().subscribe(added);
    indexes.put(node, added);
    return added;
  }

  @BeforeEach
  void start() {
    world.log().forceElection("n1");
    await(primary, ShardState.LEADING);
    call("SET", "first", "v");
  }

  @AfterEach
  void indexesMatchTheData() {
    world.judgeEnd();
    assertEquals(List.of(), world.violations());
    indexes.forEach(
        (node, each) -> assertEquals(keysOf(node.shard().keyspaces()), each.visible, node.name()));
  }

  @Test
  void aWriteAppearsWithItsCommitAndBeforeItsReply() {
    stallReplicas(true);
    TestClient writer = new TestClient(world, primary);
    writer.send("SET", "large", "v".repeat(600_000));
    world.runFor(50);
    assertEquals(Set.of("0:first", "0:large"), keysOf(primary.shard().keyspaces()));
    assertEquals(Set.of("0:first"), index.visible);

    stallReplicas(false);
    assertTrue(world.runUntil(() -> !writer.replies().isEmpty(), 1_000));
    assertEquals(Set.of("0:first", "0:large"), index.visible);
  }

  @Test
  void swapsFlushesAndExpiryAreReported() {
    call("SWAPDB", "0", "1");
    assertEquals(Set.of("1:first"), index.visible);
    call("SET", "flushed", "v");
    call("FLUSHDB");
    call("SET", "brief", "v", "PX", "300");
    assertEquals(Set.of("0:brief", "1:first"), index.visible);
    world.runFor(1_000);
    assertEquals(Set.of("1:first"), index.visible);
    assertTrue(replicaIndex.everVisible.contains("0:brief"));
  }

  @Test
  void evictionsAreReported() {
    primary.shard().keyspaces().access().policy = EvictionPolicy.ALLKEYS_RANDOM;
    primary.shard().limitMemory(primary.shard().keyspaces().usedBytes() + 200_000);
    for (int i = 0; i < 30; i++) {
      call("SET", "key" + i, "v".repeat(20_000));
    }
    assertTrue(primary.shard().keyspaces().stats().evictedKeys > 0);
  }

  @Test
  void anAbortedBatchNeverAppears() {
    stallReplicas(true);
    new TestClient(world, primary).send("SET", "earlier", "v");
    world.runFor(5);
    assertTrue(new TestClient(world, primary).call("EVAL", ABORTS, "0").toString().contains("OOM"));
    stallReplicas(false);
    await(primary, ShardState.LEADING);

    assertEquals(Set.of("0:earlier", "0:first"), index.visible);
    assertFalse(index.everVisible.contains("0:half"));
  }

  @Test
  void aLostRecordNeverAppears() {
    world.log().isolate("n1");
    new TestClient(world, primary).send("SET", "lost", "v");
    world.runFor(5);
    SimNode successor = world.node("n2");
    world.log().forceElection("n2");
    await(successor, ShardState.LEADING);
    assertEquals("+OK", new TestClient(world, successor).call("SET", "later", "v"));
    assertEquals(Set.of("0:first", "0:later"), replicaIndex.visible);
    world.log().heal();
    await(primary, ShardState.FOLLOWING);

    assertFalse(index.everVisible.contains("0:lost"));
  }

  @Test
  void subscribersComeAndGoIndependently() {
    Index second = new Index(primary.shard().keyspaces());
    primary.shard().changes().subscribe(second);
    primary.shard().changes().subscribe(second);
    call("SET", "both", "v");
    primary.shard().changes().unsubscribe(second);
    call("SET", "one", "v");

    assertEquals(Set.of("0:both"), second.visible);
  }

  private void call(String... words) {
    assertEquals("+OK", new TestClient(world, primary).call(words));
  }

  private void stallReplicas(boolean stalled) {
    List.of("n2", "n3").forEach(name -> world.log().stallDisk(name, stalled));
  }

  private void await(SimNode node, ShardState state) {
    assertTrue(world.runUntil(() -> node.shard().state() == state, 8_000), world::states);
  }
}
