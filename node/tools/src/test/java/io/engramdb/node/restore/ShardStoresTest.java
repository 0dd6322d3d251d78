package io.engramdb.node.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.snapshot.objects.StoreUrl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardStoresTest {
  @TempDir Path temp;

  private List<String> found() throws IOException {
    return ShardStores.of(StoreUrl.parse("file:" + temp)).stream()
        .map(each -> Path.of(each.place()).getFileName().toString())
        .toList();
  }

  private void object(String name) throws IOException {
    Path file = temp.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "x");
  }

  @Test
  void aStoreOfOneShardStandsForItself() throws IOException {
    object("daily/shard/history/one.rdb");
    assertEquals(List.of(temp.getFileName().toString()), found());
  }

  @Test
  void eachShardHasAFolder() throws IOException {
    for (int shard = 1; shard <= 11; shard++) {
      object("shard-" + shard + "/daily/a/b/one.rdb");
      object("shard-" + shard + "/daily/a/b/two.rdb");
    }
    List<String> all = found();
    assertEquals(11, all.size());
    assertEquals("shard-2", all.get(1));
    assertEquals("shard-11", all.getLast());
  }

  @Test
  void aClusterThatBeganWithOneShardHasTheRestBesideItsOwn() throws IOException {
    object("manual/shard/history/one.rdb");
    object("shard-2/manual/shard/history/one.rdb");
    assertEquals(List.of(temp.getFileName().toString(), "shard-2"), found());
  }

  @Test
  void aShardThatIsMissingIsNotPassedOver() throws IOException {
    object("shard-1/daily/one.rdb");
    object("shard-3/daily/one.rdb");
    String refusal = assertThrows(IOException.class, this::found).getMessage();
    assertEquals("file:" + temp + " has shard-3, but nothing of shard-2", refusal);
  }

  @Test
  void aManualSnapshotOfAGrownClusterHidesNothingAtTheRoot() throws IOException {
    StoreUrl root = StoreUrl.parse("file:" + temp);
    StoreUrl first = root.child("shard-1");
    StoreUrl second = root.child("shard-2");
    String history = new UUID(1, 1) + "/" + new UUID(2, 2);
    object("archive/" + history + "/" + "0".repeat(19) + ".log");
    object("shard-1/manual/" + history + "/20260102T000000Z-1.manifest");
    object("shard-2/manual/other/history/20260102T000000Z-1.manifest");
    List<String> notes = new ArrayList<>();
    assertEquals(List.of(root, second), StoreRoot.storesToRestore(root, true, notes::add));
    assertEquals(List.of(first, second), StoreRoot.storesToRestore(root, false, notes::add));
    assertEquals(List.of(first, second), StoreRoot.storesToList(root));
    object("manual/" + history + "/20260103T000000Z-2.manifest");
    assertEquals(List.of(root, second), StoreRoot.storesToRestore(root, false, notes::add));
    assertEquals(List.of(root, first, second), StoreRoot.storesToList(root));
    assertEquals(List.of(), notes);
  }

  @Test
  void anotherClusterAtTheRootIsNamedAndNotMixedIn() throws IOException {
    StoreUrl root = StoreUrl.parse("file:" + temp);
    object("manual/one/history/20260103T000000Z-1.manifest");
    object("shard-1/manual/other/history/20260102T000000Z-1.manifest");
    List<String> notes = new ArrayList<>();
    assertEquals(
        List.of(root.child("shard-1")), StoreRoot.storesToRestore(root, false, notes::add));
    assertTrue(notes.getFirst().contains("another cluster"), notes::toString);
  }
}
