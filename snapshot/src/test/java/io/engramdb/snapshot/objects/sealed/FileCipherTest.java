package io.engramdb.snapshot.objects.sealed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.snapshot.objects.StoreException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileCipherTest {
  private static final int CHUNK = SealHeader.CHUNK_SIZE_BYTES;
  private static final String A = "0a".repeat(32);
  private static final String B = "B1".repeat(32);
  private static final SealKey KEY = new SealKey(HexFormat.of().parseHex(A));
  private static final SealKey OTHER = new SealKey(HexFormat.of().parseHex(B));

  @TempDir Path root;

  private static byte[] random(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return bytes;
  }

  private static byte[] encrypt(byte[] plain) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (OutputStream out = FileCipher.encrypt(file, KEY)) {
      out.write(plain, 0, plain.length / 3);
      out.write(plain, plain.length / 3, plain.length - plain.length / 3);
    }
    return file.toByteArray();
  }

  private byte[] read(byte[] file, KeyRing keys, long from) throws IOException {
    Path path = Files.write(root.resolve("file"), file);
    try (InputStream in = FileCipher.content(path, keys).open(from)) {
      return in.readAllBytes();
    }
  }

  private Path keyFile(String text) throws IOException {
    return Files.writeString(root.resolve("keys"), text, ISO_8859_1);
  }

  @Test
  void readsEverySizeFromAnyPosition() throws IOException {
    for (int size : new int[] {0, 1, CHUNK - 1, CHUNK, CHUNK + 1, 2 * CHUNK}) {
      byte[] plain = random(size);
      byte[] file = encrypt(plain);
      assertFalse(Arrays.equals(file, encrypt(plain)), "the salt is random");
      for (int from : new int[] {0, size / 2, size}) {
        byte[] expected = Arrays.copyOfRange(plain, from, size);
        assertArrayEquals(expected, read(file, KeyRing.of(OTHER, KEY), from));
        assertArrayEquals(expected, read(plain, KeyRing.EMPTY, from));
      }
    }
  }

  @Test
  void tellsDamageFromMissingKeys() throws IOException {
    byte[] file = encrypt(random(CHUNK + 100));
    KeyRing keys = KeyRing.of(KEY);
    int chunkEnd = SealHeader.SIZE_BYTES + SealHeader.SEALED_CHUNK_SIZE_BYTES;
    for (int size : new int[] {20, 56, 99, chunkEnd, file.length - 1, file.length + 1}) {
      assertThrows(StoreException.class, () -> read(Arrays.copyOf(file, size), keys, 0));
    }
    for (int at : new int[] {7, 9, 30, 60, chunkEnd, file.length - 1}) {
      byte[] changed = file.clone();
      changed[at] ^= 1;
      assertThrows(StoreException.class, () -> read(changed, keys, 0));
    }
    for (KeyRing wrong : List.of(KeyRing.EMPTY, KeyRing.of(OTHER))) {
      Exception e = assertThrows(MissingKeyException.class, () -> read(file, wrong, 0));
      assertTrue(String.valueOf(e.getMessage()).contains(SealKey.name(KEY.id())));
    }
  }

  @Test
  void parsesKeyFilesAsEditorsWriteThem() throws IOException {
    String raw = new String(HexFormat.of().parseHex(B), ISO_8859_1);
    for (String text :
        List.of(
            A + "\n" + B,
            "\357\273\277# new\r\n" + A + " # today\r\n\r\n\t" + B + "\r\n" + A + "\r\n",
            "\357\273\277" + A + "\n\357\273\277" + B,
            new String(("\uFEFF" + A + "\r\n" + B).getBytes(UTF_16LE), ISO_8859_1),
            A + "\n" + raw)) {
      assertEquals(List.of(KEY.id(), OTHER.id()), KeyRing.read(keyFile(text), "keys").ids());
    }
    for (String text : List.of("", "# none\n", A + B, A + "\n" + B.substring(1), raw + "\n")) {
      Exception e = assertThrows(StoreException.class, () -> KeyRing.read(keyFile(text), "keys"));
      assertFalse(String.valueOf(e.getMessage()).contains("B1B1"));
    }
  }

  @Test
  void keepsKeysThatLeaveTheFile() throws IOException {
    KeyFile file = new KeyFile(keyFile(A), "keys");
    keyFile(B);
    assertEquals(List.of(OTHER.id(), KEY.id()), file.refresh().ids());
    keyFile("half");
    assertEquals(List.of(OTHER.id(), KEY.id()), file.refresh().ids());
    assertEquals(List.of(OTHER.id()), file.listed().ids());
    assertNotNull(file.failure());
  }
}
