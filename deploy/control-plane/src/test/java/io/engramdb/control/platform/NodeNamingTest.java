package io.engramdb.control.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.control.model.NodeNames;
import io.engramdb.control.model.Resources;
import io.engramdb.control.store.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeNamingTest {
  @Test
  void namesSurviveRestartsAndPassToSuccessors(@TempDir Path directory) throws IOException {
    try (Store store = Store.open(directory.resolve("control.db"))) {
      Resources resources = new Resources(store);
      resources.nodeNames().put(new NodeNames("shop", Map.of()));
      new NodeNaming(resources, "shop").learn(shard("node-a", "node-b", "log-c"));

      NodeNaming names = new NodeNaming(resources, "shop");
      names.learn(shard("node-b", "log-c", "node-a-2", "node-c"));
      assertEquals(
          "shop-0001-002, shop-0001-log-001: shop-0001-001 and shop-0001-003. See dir/node-b/log",
          names.translate("node-b, log-c: node-a-2 and node-c. See dir/node-b/log"));

      NodeNaming released = new NodeNaming(resources, "older");
      released.learn(shard("node-a"));
      assertEquals("node-a", released.of("node-a"));
    }
  }

  private static Topology shard(String... names) {
    List<Topology.Member> members = Stream.of(names).map(NodeNamingTest::member).toList();
    return new Topology(Instant.EPOCH, List.of(new Topology.Shard("0001", "", "", members)));
  }

  private static Topology.Member member(String name) {
    Topology.MemberRole role =
        name.startsWith("log") ? Topology.MemberRole.LOG_VOTER : Topology.MemberRole.REPLICA;
    return new Topology.Member(name, "a", role, true, "localhost", 0, null, "");
  }
}
