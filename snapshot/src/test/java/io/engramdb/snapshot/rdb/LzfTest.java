package io.engramdb.snapshot.rdb;

import static io.engramdb.snapshot.rdb.StringSink.CHUNK_BYTES;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LzfTest {
  private static final int ROUNDS = 2000;

  private static byte[] text(Random random, int size) {
    byte[] text = new byte[size];
    int alphabet = 1 + random.nextInt(1 << random.nextInt(1, 9));
    for (int i = 0; i < size; ) {
      int back = random.nextInt(1, 9000);
      if (i > back && random.nextInt(4) == 0) {
        for (int n = random.nextInt(3, 400); n > 0 && i < size; n--, i++) {
          text[i] = text[i - back];
        }
      } else {
        text[i++] = (byte) random.nextInt(alphabet);
      }
    }
    return text;
  }

  @Test
  void whatIsCompressedBecomesWhatItWas() {
    long seed = Seeds.orRandom();
    Random random = new Random(seed);
    Lzf lzf = new Lzf();
    long in = 0;
    long out = 0;
    for (int round = 0; round < ROUNDS; round++) {
      byte[] text = text(random, random.nextInt(20) == 0 ? 40_000 : random.nextInt(600));
      byte[] compressed = new byte[text.length + 10];
      int offset = random.nextInt(text.length + 1);
      int size = lzf.compress(text, offset, text.length - offset, compressed, text.length);
      if (size > 0) {
        byte[] again = new byte[text.length - offset];
        assertTrue(Lzf.decompress(compressed, size, again, again.length), "seed " + seed);
        assertArrayEquals(Arrays.copyOfRange(text, offset, text.length), again, "seed " + seed);
        in += again.length;
        out += size;
      }
    }
    assertTrue(out < in / 2, in + " bytes became " + out);
  }

  @Test
  void chunksGiveTheSamePayloadAsOneArray() throws RdbRefusal {
    long seed = Seeds.orRandom();
    Random random = new Random(seed);
    for (int round = 0; round < 300; round++) {
      int rest = random.nextBoolean() ? random.nextInt(-4, 5) : random.nextInt(CHUNK_BYTES);
      byte[] text = text(random, random.nextInt(2, 20) * CHUNK_BYTES + rest);
      // With 97 % of noise, compression just begins to pay.
      int percent = random.nextBoolean() ? random.nextInt(94, 101) : random.nextInt(100);
      byte[] noise = new byte[text.length * percent / 100];
      random.nextBytes(noise);
      System.arraycopy(
          noise, 0, text, random.nextInt(text.length - noise.length + 1), noise.length);

      assertArrayEquals(
          DumpPayload.encode(RdbVersion.REDIS_7_0, true, to -> to.string(new RdbKey(), text)),
          DumpPayload.encode(RdbVersion.REDIS_7_0, true, to -> passChunks(text, to)),
          "seed " + seed);
    }
  }

  private static void passChunks(byte[] text, RdbVisitor to) throws IOException {
    StringSink sink = to.beginString(new RdbKey(), text.length);
    for (int at = 0; at < text.length; at += CHUNK_BYTES) {
      sink.add(Arrays.copyOfRange(text, at, Math.min(text.length, at + CHUNK_BYTES)));
    }
    sink.end();
  }

  @Test
  void compressionResumesAfterRandomData() {
    Random random = new Random(2);
    byte[] text = new byte[400_000];
    random.nextBytes(text);
    for (int i = text.length / 2; i < text.length; i++) {
      text[i] = text[i - 100];
    }
    int size = new Lzf().compress(text, 0, text.length, new byte[text.length], text.length);
    assertTrue(size > 0 && size < text.length * 0.55, size + " bytes");
  }

  @Test
  void randomValuesAreSkippedAlthoughTheirHeadersRepeat() {
    byte[] text = new byte[1_000_000];
    new Random(3).nextBytes(text);
    for (int i = 0; i < text.length; i += 500) {
      System.arraycopy(new byte[] {2, 1, 7, 1, 9}, 0, text, i, 5);
    }
    Lzf lzf = new Lzf();
    lzf.compress(text, 0, text.length, new byte[text.length], text.length);
    assertTrue(lzf.missedProbes() < text.length / 20, lzf.missedProbes() + " probes");
  }

  @Test
  void whatDoesNotFitIsNotCompressed() {
    byte[] noise = new byte[1000];
    new Random(1).nextBytes(noise);
    assertEquals(0, new Lzf().compress(noise, 0, 1000, new byte[1000], 996));
    assertEquals(0, new Lzf().compress(new byte[1000], 0, 1000, new byte[1000], 8));
    assertTrue(new Lzf().compress(new byte[1000], 0, 1000, new byte[1000], 20) > 0);
  }

  @Test
  void anyBytesAreDecompressedWithinBounds() {
    Random random = new Random(7);
    byte[] in = new byte[64];
    byte[] out = new byte[300];
    for (int round = 0; round < 200_000; round++) {
      random.nextBytes(in);
      Lzf.decompress(in, random.nextInt(in.length), out, random.nextInt(out.length));
    }
  }

  @Test
  void nothingExpandsMoreThanTheFactorSays() {
    // One literal, then copies of the greatest length: three bytes for 264.
    byte[] in = new byte[2 + 3 * 1000];
    for (int i = 2; i < in.length; i += 3) {
      in[i] = (byte) 0xe0;
      in[i + 1] = (byte) 0xff;
    }
    int size = 1 + 264 * 1000;
    assertTrue(Lzf.decompress(in, in.length, new byte[size], size));
    assertTrue(size <= Lzf.MAX_EXPANSION * in.length);
    assertFalse(Lzf.decompress(in, in.length, new byte[size + 1], size + 1));
    assertFalse(Lzf.decompress(in, in.length, new byte[size], size - 1));
  }
}
