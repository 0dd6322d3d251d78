package io.engramdb.node.region.membership;

import static io.engramdb.node.region.group.RegionState.ACTIVE;
import static io.engramdb.node.region.group.RegionState.JOINING;
import static io.engramdb.node.region.group.RegionState.LEAVING;
import static io.engramdb.node.region.group.RegionState.REMOVING;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.CatalogRow;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.feature.Features;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionAccess;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.group.RegionState;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class GroupChangeTest {
  private static final RegionAccess ACCESS =
      new RegionAccess(List.of(new Endpoint("db", 7000)), true, "PEM");
  private static final RegionGroup PAIR =
      new RegionGroup("g", 1, 2, List.of(region(1, ACTIVE).withPassword(""), region(2, ACTIVE)));

  private static Region region(int id, RegionState state) {
    return new Region(id, "r" + id, state, 5, ACCESS, "secret" + id);
  }

  private static void refused(String reason, Executable change) {
    String message = assertThrows(IllegalArgumentException.class, change).getMessage();
    assertTrue(message.contains(reason), message);
  }

  private static void refusedChange(String reason, RegionGroup stored, RegionGroup wanted) {
    refused(reason, () -> GroupChange.advance(stored, wanted));
  }

  @Test
  void readsTheStoredForm() {
    String stored =
        "CgFnEAEYAiIgCAESAnIxGgZBQ1RJVkUgBSoHCgJkYhDYNjABOgNQRU0iKQgCEgJyMhoGQU"
            + "NUSVZFIAUqBwoCZGIQ2DYwAToDUEVNQgdzZWNyZXQy";
    assertEquals(stored, PAIR.encode());
    assertEquals(PAIR, RegionGroup.decode(stored));
    refused("damaged", () -> RegionGroup.decode("not Base64"));
    assertFalse(PAIR.toString().contains("secret"));
  }

  @Test
  void theStoredProgressOfACopyCountsForOneMembership() {
    CopyProgress progress = new CopyProgress();
    progress.loadRows(List.of("g/1:0-99 200".getBytes(US_ASCII)));
    progress.adding(PAIR, SlotSet.of(100, 101)).apply().run();
    assertEquals("g/1:0-101 200", new String(progress.saveRows().getFirst(), US_ASCII));
    RegionGroup later = new RegionGroup("g", 2, 2, PAIR.regions());
    assertFalse(progress.hasBegun(later));
    assertEquals(SlotSet.NONE, progress.copied(later));
  }

  private static List<byte[]> restored(RegionGroup group) throws IOException {
    Keyspaces keyspaces = Features.installed().attach(new Keyspaces(1, null));
    byte[] row =
        CatalogRow.unordered(RegionGroup.KIND.name(), RegionGroup.ENTRY, group.encode()).encode();
    return keyspaces.catalog().restorable(List.of(row));
  }

  @Test
  void aRestoredClusterIsNoMember() throws IOException {
    assertEquals(List.of(), restored(PAIR));
    assertEquals(List.of(), restored(PAIR.with(region(3, JOINING))));
  }

  @Test
  void theBackupOfAnIncompleteCopyIsNotRestored() {
    String message =
        assertThrows(IOException.class, () -> restored(PAIR.with(region(1, JOINING)))).getMessage();
    assertTrue(message.contains("while region r1 was copying"), message);
  }

  @Test
  void idsAreNeverReusedAndDifferModuloEight() {
    RegionGroup group = PAIR;
    for (int expected : List.of(3, 4, 5, 6, 7, 8, 11, 12)) {
      assertEquals(expected, group.nextId());
      RegionGroup joining = GroupChange.advance(group, group.with(region(expected, JOINING)));
      group = GroupChange.advance(joining, joining.without(expected));
    }
    refusedChange("was given to another region", group, group.with(region(12, JOINING)));
    refused("equal modulo 8", () -> PAIR.with(region(9, JOINING)));
  }

  @Test
  void refusesInvalidDescriptions() {
    RegionGroup five = PAIR.with(region(3, ACTIVE)).with(region(4, ACTIVE)).with(region(5, ACTIVE));
    refused("at most 5", () -> five.with(region(6, JOINING)));
    refused("same name", () -> PAIR.with(new Region(3, "r2", JOINING, 0, ACCESS, "")));
    refused("a region's name", () -> new Region(3, "a\r\nb", JOINING, 0, ACCESS, ""));
    refused("own region is missing", () -> PAIR.without(1));
    refused("cannot have the state", () -> PAIR.with(region(2, LEAVING)));
    refused("invalid host", () -> new RegionAccess(List.of(new Endpoint("a b", 1)), false, ""));
  }

  @Test
  void aDescriptionOnlyAdvances() {
    assertEquals(PAIR, GroupChange.advance(PAIR, PAIR.withoutPasswords()));
    refusedChange("needs a password", null, PAIR.withoutPasswords());
    refusedChange("of the group g", PAIR, new RegionGroup("other", 1, 2, PAIR.regions()));
    refusedChange("is active", PAIR, PAIR.without(2));
    refusedChange("cannot become active", PAIR, PAIR.with(region(3, ACTIVE)));
    refusedChange("added meanwhile", PAIR.with(region(3, JOINING)), PAIR);
    RegionGroup fenced = GroupChange.advance(PAIR, PAIR.with(region(2, REMOVING)));
    refusedChange("cannot become active", fenced, PAIR);
    assertEquals(List.of(), GroupChange.advance(fenced, fenced.without(2)).peers());
  }

  @Test
  void anActiveRegionCannotLeaveItsPeers() {
    refused("has not handed over", () -> GroupChange.checkLeave(PAIR, "g", 1));
    GroupChange.checkLeave(PAIR.with(region(1, LEAVING)), "g", 1);
    refused("of the group g", () -> GroupChange.checkLeave(PAIR.without(2), "g", 2));
  }

  @Test
  void statesDecideWhoseOperationsCount() {
    RegionGroup group = PAIR.with(region(3, JOINING)).with(region(4, REMOVING));
    assertEquals(Set.of(2, 4), group.origins());
    List<Integer> ids = List.of(1, 2, 3, 4, 5);
    assertEquals(List.of(2), ids.stream().filter(group::pullsFrom).toList());
    assertEquals(List.of(2, 3), ids.stream().filter(group::serves).toList());
    assertFalse(group.with(region(1, JOINING)).pullsFrom(2));
  }
}
