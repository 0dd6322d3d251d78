package io.engramdb.operator.inventory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.Placement.Position;
import io.engramdb.operator.SampleClusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InventoryTest {
  @Test
  void anEarlierOperatorFindsNoUnknownFields() {
    Inventory inventory =
        SampleClusters.planned(
            "", new Defaults("arm64", true, true, true, false, false, false, 0, true));
    assertEquals(inventory, Inventory.decode(inventory.encode()));
    assertEquals(-1, inventory.encode().toString().indexOf("atomicMultiKey"));
    assertEquals(-1, inventory.encode().values().toString().indexOf("delaysStop"));
    String text = inventory.encode().getOrDefault(Inventory.KEY, "");
    assertEquals(Defaults.ORIGINAL, Inventory.decode(text).desired().defaults());
    for (String field :
        List.of(
            "defaults",
            "encryption",
            "clusterCa",
            "userIds",
            "Traffic",
            "loadBalancer",
            "regions")) {
      assertEquals(-1, text.indexOf(field), text);
    }
  }

  @Test
  void readsFormat1AndRefusesOthers() throws IOException {
    String text = Files.readString(Path.of("src/test/resources/inventory-1.json"));
    Inventory inventory = Inventory.decode(text);
    MemberEntry successor = inventory.roster().member("shard-1-log-7");
    assertEquals(
        "shop-s1-m7-0.shop-members.prod.svc.cluster.local", inventory.site().host(successor));
    assertEquals("shard-1-log-3", successor.replaces());
    assertEquals("300", inventory.desired().parameters().value("timeout"));
    assertTrue(inventory.goal().layout().rebalance());
    assertEquals(inventory, Inventory.decode(inventory.encode()));
    for (String other :
        List.of("", text.substring(0, 200), text.replace("\"format\": 1", "\"format\": 2"))) {
      assertThrows(AdminException.class, () -> Inventory.decode(other));
    }
  }

  @ParameterizedTest
  @CsvSource({"defaults-0.4.json, false", "defaults-strict.json, true"})
  void readsStoredDefaults(String file, boolean strict) throws IOException {
    Map<String, String> entries =
        Map.of(
            Inventory.KEY,
            Files.readString(Path.of("src/test/resources/inventory-1.json")),
            "defaults.json",
            Files.readString(Path.of("src/test/resources", file)));
    assertEquals(
        new Defaults("amd64", false, true, true, true, strict, false, 1795338900123L, false),
        Inventory.decode(entries).desired().defaults());
  }

  @Test
  void storedSpecEqualsTheResource() {
    Inventory inventory =
        SampleClusters.planned(
            "size: {cpu: 2}, pod: {tolerations: [{operator: Exists}]}, network: {allowFrom:"
                + " [{podSelector: {}}]}");
    assertEquals(inventory, Inventory.decode(inventory.encode()));
  }

  @Test
  void newSpecWithdrawsOnlyMembersThatNeverRan() {
    Inventory inventory = SampleClusters.running("");
    Desired desired = inventory.desired();
    Roster roster = inventory.roster();
    Roster replanned =
        roster
            .substitute(roster.member("shard-1-node-3"), desired, "shard-1-node-3")
            .addMember(roster.shard("shard-1"), new Position(MemberRole.DATA, "typo"))
            .addShard(SlotSet.NONE, desired.size(), desired.positions())
            .replan(SampleClusters.desired("zones: [a, b, d]"));
    assertEquals(roster.shards(), replanned.shards());
    assertEquals(List.of(), replanned.removed());
    assertEquals(List.of(1, 2, 9), replanned.members().stream().map(MemberEntry::number).toList());
    assertEquals("d", replanned.members().getLast().position().zone());
    assertEquals("shard-1-node-3", replanned.members().getLast().replaces());
  }
}
