package io.engramdb.node.encryption;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.engramdb.node.server.EncryptedFiles;
import io.engramdb.snapshot.objects.Content;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.ObjectStores;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreRotationTest {
  private static final byte[] CONTENT = {1, 2, 3};

  @TempDir Path root;

  @Test
  void toolsReadEarlierBackupsWhileTheShardWaitsForMembersWithoutTheKey() throws IOException {
    Path store = root.resolve("store");
    UUID shard = UUID.randomUUID();
    String name = "automatic/" + shard + "/earlier.rdb";
    new DirectoryObjects(store).put(name, Content.of(CONTENT), true);
    Path keyFile = EncryptedFiles.writeKeys(root.resolve("keys"), EncryptedFiles.KEY_A);
    DataKeys keys = new DataKeys(keyFile.toString(), root.resolve("log"));

    new StoreRotation(keys, store, shard, () -> true, () -> 0).refresh();

    assertArrayEquals(CONTENT, Files.readAllBytes(store.resolve(name)), "other members need it");
    try (ObjectStore tool =
            ObjectStores.open(StoreUrl.parse("file:" + store).withDataKey(keyFile));
        InputStream in = tool.open(name, 0, Long.MAX_VALUE)) {
      assertArrayEquals(CONTENT, in.readAllBytes());
    }
  }
}
