package io.engramdb.snapshot.objects.sealed;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.snapshot.objects.Content;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.objects.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreEncryptionTest {
  private static final SealKey OLD = SealKey.random();
  private static final SealKey NEW = SealKey.random();
  private static final KeyRing BOTH = KeyRing.of(NEW, OLD);
  private static final FileTime WRITTEN = FileTime.fromMillis(1_000_000);

  @TempDir Path root;
  private final byte[] content = new byte[150_000];

  @BeforeEach
  void fillStore() throws IOException {
    new Random(1).nextBytes(content);
    new DirectoryObjects(root).put("own/plain", Content.of(content), true);
    store(OLD).put("own/old", Content.of(content), true);
    Files.setLastModifiedTime(root.resolve("own/old"), WRITTEN);
    Files.write(root.resolve("export.rdb"), content);
  }

  private SealedObjects store(SealKey... keys) {
    return new SealedObjects(new DirectoryObjects(root), () -> KeyRing.of(keys), false);
  }

  private StoreEncryption.Result pass(long reserveBytes) throws IOException {
    return new StoreEncryption(root, BOTH)
        .run(name -> name.contains("/"), name -> name.startsWith("own/"), reserveBytes);
  }

  private void assertReadable(String name, SealKey... keys) throws IOException {
    try (InputStream in = store(keys).open(name, 70_000, Long.MAX_VALUE)) {
      assertArrayEquals(Arrays.copyOfRange(content, 70_000, content.length), in.readAllBytes());
    }
  }

  @Test
  void staysReadableWhileItMovesToTheNewKey() throws IOException {
    assertThrows(StoreException.class, () -> assertReadable("own/plain", NEW, OLD));
    assertEquals(2, pass(Long.MAX_VALUE).staleObjects());
    assertReadable("own/plain", NEW, OLD);
    assertReadable("own/old", NEW, OLD);
    assertNotNull(pass(Long.MAX_VALUE - 1).failure(), "no disk has that much room");

    assertEquals(new StoreEncryption.Result(Set.of(NEW.id()), 0, null), pass(0));
    assertReadable("own/plain", NEW);
    assertReadable("own/old", NEW);
    assertEquals(WRITTEN, Files.getLastModifiedTime(root.resolve("own/old")));
    assertArrayEquals(content, Files.readAllBytes(root.resolve("export.rdb")));
    assertThrows(StoreException.class, () -> assertReadable("export.rdb", NEW));
  }

  @Test
  void leavesOtherShardsReadableAndDeletesAbandonedUploads() throws IOException {
    new DirectoryObjects(root).put("other/plain", Content.of(content), true);
    Path abandoned = Files.write(root.resolve("own/big.1234.tmp"), content);
    assertEquals(1, pass(0).staleObjects());
    Files.setLastModifiedTime(abandoned, WRITTEN);
    assertEquals(0, pass(0).staleObjects());
    assertFalse(Files.exists(abandoned));
    assertArrayEquals(content, Files.readAllBytes(root.resolve("other/plain")));
    assertReadable("other/plain", NEW);
  }

  @Test
  void replacesTheMarkerOfAnUnknownKey() throws IOException {
    new DirectoryObjects(root).put("other/plain", Content.of(content), true);
    store(SealKey.random()).put(StoreEncryption.MARKER, Content.of(StoreEncryption.NOTE), true);
    assertEquals(Set.of(NEW.id()), pass(0).keyIds());
    assertReadable("other/plain", NEW);
  }

  @Test
  void keepsDamagedObjectsAndReportsTheirKey() throws IOException {
    byte[] damaged = Files.readAllBytes(root.resolve("own/old"));
    damaged[100_000] ^= 1;
    Files.write(root.resolve("own/old"), damaged);
    assertEquals(Set.of(OLD.id(), NEW.id()), pass(0).keyIds());
    assertArrayEquals(damaged, Files.readAllBytes(root.resolve("own/old")));
  }
}
