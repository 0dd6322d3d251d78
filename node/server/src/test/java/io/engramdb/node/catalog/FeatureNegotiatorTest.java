package io.engramdb.node.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.catalog.CatalogMessage.Announcement;
import io.engramdb.node.catalog.CatalogMessage.Sender;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Members of different builds negotiate. The first letter of a name is its shard; a is home. */
@NullMarked
class FeatureNegotiatorTest {
  private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private final Map<String, String> primaries = new LinkedHashMap<>();
  private final Map<String, Long> versions = new LinkedHashMap<>();
  private final Queue<Runnable> network = new ArrayDeque<>();
  private BooleanSupplier loses = () -> false;
  private long nowNs;
  private long sent;

  private final class Node implements FeatureNegotiator.Log {
    final String name;
    final String shard;
    final long supported;
    final FeatureNegotiator negotiator;
    FeatureStatus announced = FeatureStatus.NONE;
    boolean up = true;
    long stoppedNs;

    Node(String name, long supported) {
      this.name = name;
      this.supported = supported;
      shard = name.substring(0, 1);
      negotiator = new FeatureNegotiator(supported, this, this::send, () -> nowNs);
    }

    boolean negotiates() {
      return up && supported > 1;
    }

    @Override
    public long version() {
      return versions.getOrDefault(shard, 1L);
    }

    @Override
    public List<String> otherReplayers() {
      return nodes.keySet().stream()
          .filter(other -> other.startsWith(shard) && !other.equals(name))
          .toList();
    }

    @Override
    public void raise(long version) {
      assertTrue(version > version());
      versions.put(shard, version);
    }

    private void send(Collection<String> members, CatalogMessage message) {
      Fields.Writer out = new Fields.Writer();
      message.write(out);
      CatalogMessage decoded = Objects.requireNonNull(CatalogMessage.decode(out.bytes()));
      for (String member : members) {
        sent++;
        deliver(member, () -> node(member).negotiator.receivedFromMember(name, decoded));
      }
    }

    void step() {
      FeatureStatus report = negotiator.stepAsPrimary(announced);
      String home = Objects.requireNonNull(primaries.get("a"));
      deliver(home, () -> node(home).negotiator.receivedFromShard(shard, name, report));
      if (home.equals(name)) {
        FeatureStatus next = negotiator.stepAsHome(primaries::keySet);
        nodes.keySet().forEach(to -> deliver(to, () -> node(to).announced = next));
      }
    }
  }

  private Node node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private void deliver(String to, Runnable message) {
    if (node(to).negotiates() && !loses.getAsBoolean()) {
      network.add(message);
    }
  }

  private void start(long supported, String... names) {
    for (String name : names) {
      Node node = new Node(name, supported);
      nodes.put(name, node);
      primaries.putIfAbsent(node.shard, name);
    }
  }

  private void run(int ticks) {
    for (int i = 0; i < ticks; i++) {
      nowNs += TICK_NS;
      for (Node node : nodes.values()) {
        if (node.negotiates()) {
          node.negotiator.repeat(node.otherReplayers());
          if (primaries.containsValue(node.name)) {
            node.step();
          }
        }
        while (!network.isEmpty()) {
          network.remove().run();
        }
      }
    }
  }

  private List<String> heldBy(String name) {
    Sender home = new Sender("a", 1, Objects.requireNonNull(primaries.get("a")), "");
    Node node = node(name);
    return node.negotiator.heldBy(new Announcement(home, 1, 1, List.of(), 0, node.announced));
  }

  @Test
  void oneOldMemberHoldsEveryShardBack() {
    start(2, "a1", "a2", "b1");
    start(1, "b2");
    run(100);
    assertEquals(Map.of(), versions);
    assertEquals(List.of("b2"), heldBy("a2"));

    start(2, "b2");
    run(10);
    assertEquals(Map.of("a", 2L, "b", 2L), versions);
    assertEquals(List.of(), heldBy("a2"));
    long before = sent;
    run(100);
    assertEquals(before, sent, "members are silent once the version has risen");
  }

  @Test
  void aReportDoesNotCountOnceItsSenderHasStoppedOrWasDowngraded() {
    for (String gone : List.of("a2", "b1", "b2")) {
      start(2, "a1", "a2", "b1", "b2");
      start(1, "a3");
      run(10);
      start(1, gone);
      start(2, "a3");
      run(100);
      assertEquals(Map.of(), versions, gone);
      assertEquals(List.of(gone.equals("b1") ? "b" : gone), heldBy("a1"));
    }
  }

  @Test
  void aNewShardFollowsOnceItsOwnMembersSupportTheVersion() {
    start(2, "a1");
    run(10);
    start(2, "b1");
    start(1, "b2");
    run(100);
    assertEquals(Map.of("a", 2L), versions);
    assertEquals(List.of("b2"), heldBy("b1"));

    start(2, "b2");
    run(10);
    assertEquals(Map.of("a", 2L, "b", 2L), versions);
  }

  @Test
  void laterVersionsRiseInTheSameWay() {
    start(3, "a1", "a2", "b2");
    start(2, "b1");
    primaries.put("b", "b1");
    run(100);
    assertEquals(Map.of("a", 2L, "b", 2L), versions);
    assertEquals(List.of("b1"), heldBy("a2"));

    start(3, "b1");
    run(10);
    assertEquals(Map.of("a", 3L, "b", 3L), versions);
  }

  @Test
  void restartsFailoversAndLostMessagesNeitherHastenNorPreventTheRise() {
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      versions.clear();
      start(1, "a1", "a2", "b1", "b2");
      loses = () -> random.nextInt(5) == 0;
      List<String> names = new ArrayList<>(nodes.keySet());
      for (int event = 0; event < 60 && versions.isEmpty(); event++) {
        Node node = node(names.get(random.nextInt(names.size())));
        if (!node.up) {
          // No process restarts within a round.
          if (nowNs - node.stoppedNs > FeatureBallot.ROUND_NS) {
            start(random.nextInt(4) == 0 ? 1 : 2, node.name);
          }
        } else if (node.supported == 1 || random.nextInt(4) == 0) {
          node.up = false;
          node.stoppedNs = nowNs;
        } else {
          primaries.put(node.shard, node.name);
        }
        run(random.nextInt(12));
      }
      assertTrue(
          versions.isEmpty() || nodes.values().stream().allMatch(node -> node.supported == 2),
          "seed " + seed);

      start(2, "a1", "a2", "b1", "b2");
      run(100);
      assertEquals(Map.of("a", 2L, "b", 2L), versions, "seed " + seed);
    }
  }
}
