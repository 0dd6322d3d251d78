package io.engramdb.node.base;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.HexFormat;

/**
 * The hash XXH3 without a seed, of 64 bits for DIGEST and for conditions on digests, of 128 bits
 * for messages of idempotent producers. It is the same everywhere: clients compute it of what they
 * have read, and it may be stored and sent. Not against forgery. Specified in the <a
 * href="https://github.com/Cyan4973/xxHash">xxHash</a> repository; names are those of the
 * specification.
 *
 * <p>Written here because the libraries of this hash bring either dozens of other hashes or {@code
 * sun.misc.Unsafe}.
 */
public final class Xxh3 {

  /**
   * A hash of 128 bits.
   *
   * @param low the lower half of the number
   * @param high the upper half
   */
  public record Hash128(long low, long high) {}

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private static final long PRIME32_1 = 0x9E3779B1L;
  private static final long PRIME32_2 = 0x85EBCA77L;
  private static final long PRIME32_3 = 0xC2B2AE3DL;
  private static final long PRIME64_1 = 0x9E3779B185EBCA87L;
  private static final long PRIME64_2 = 0xC2B2AE3D27D4EB4FL;
  private static final long PRIME64_3 = 0x165667B19E3779F9L;
  private static final long PRIME64_4 = 0x85EBCA77C2B2AE63L;
  private static final long PRIME64_5 = 0x27D4EB2F165667C5L;
  private static final long PRIME_MX1 = 0x165667919E3779F9L;
  private static final long PRIME_MX2 = 0x9FB21C651E98DF25L;

  /** The specification's default secret. */
  private static final byte[] SECRET =
      HexFormat.of()
          .parseHex(
              "b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671f"
                  + "cb79e64eccc0e578825ad07dccff7221b8084674f743248ee03590e6813a264c"
                  + "3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8"
                  + "a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364"
                  + "eac5ac8334d3ebc3c581a0fffa1363eb170ddd51b7f0da49d316552629d4689e"
                  + "2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e");

  private static final int STRIPE_BYTES = 64;

  /** How far the secret moves from one stripe to the next. */
  private static final int SECRET_STEP = 8;

  private static final int STRIPES_PER_BLOCK = (SECRET.length - STRIPE_BYTES) / SECRET_STEP;

  /** Longest input of each way to hash. */
  private static final int SMALL_BYTES = 16;

  private static final int MEDIUM_BYTES = 128;
  private static final int LARGE_BYTES = 240;

  private Xxh3() {}

  // --- 64 bits

  /** The hash of 64 bits of the first {@code length} bytes of an array. */
  public static long hash64(byte[] in, int length) {
    if (length <= SMALL_BYTES) {
      return hashSmall(in, length);
    }
    if (length <= MEDIUM_BYTES) {
      return hashMedium(in, length);
    }
    return length <= LARGE_BYTES
        ? hashLarge(in, length)
        : merged(sums(in, length), 11, length * PRIME64_1);
  }

  /** As {@link #hash64(byte[], int)}. A chunk consists of whole stripes. */
  public static long hash64(ChunkedBytes in) {
    int length = in.length();
    if (length <= LARGE_BYTES) {
      return hash64(in.toArray(0, length), length);
    }
    long[] sums = initialSums();
    for (int at = 0; at < length - STRIPE_BYTES; at += STRIPE_BYTES) {
      addStripe(sums, in.chunkAt(at), at % ChunkedBytes.CHUNK_BYTES, at / STRIPE_BYTES);
    }
    addLastStripe(sums, in.toArray(length - STRIPE_BYTES, STRIPE_BYTES), 0);
    return merged(sums, 11, length * PRIME64_1);
  }

  private static long hashSmall(byte[] in, int length) {
    if (length > 8) {
      long low = read64(in, 0) ^ read64(SECRET, 24) ^ read64(SECRET, 32);
      long high = read64(in, length - 8) ^ read64(SECRET, 40) ^ read64(SECRET, 48);
      return avalanche(length + Long.reverseBytes(low) + high + foldedProduct(low, high));
    }
    if (length >= 4) {
      long both = read32(in, length - 4) + (read32(in, 0) << 32);
      long keyed = both ^ read64(SECRET, 8) ^ read64(SECRET, 16);
      long mixed = keyed ^ Long.rotateLeft(keyed, 49) ^ Long.rotateLeft(keyed, 24);
      mixed *= PRIME_MX2;
      mixed ^= (mixed >>> 35) + length;
      mixed *= PRIME_MX2;
      return mixed ^ mixed >>> 28;
    }
    if (length == 0) {
      return avalanche64(read64(SECRET, 56) ^ read64(SECRET, 64));
    }
    long combined = combined(in, length) & 0xFFFFFFFFL;
    return avalanche64(combined ^ read32(SECRET, 0) ^ read32(SECRET, 4));
  }

  /** From both ends to the middle, 16 bytes at a time. */
  private static long hashMedium(byte[] in, int length) {
    long sum = length * PRIME64_1;
    for (int i = (length - 1) / 32; i >= 0; i--) {
      sum += mix16(in, 16 * i, 32 * i);
      sum += mix16(in, length - 16 * (i + 1), 32 * i + 16);
    }
    return avalanche(sum);
  }

  private static long hashLarge(byte[] in, int length) {
    long sum = length * PRIME64_1;
    for (int i = 0; i < 8; i++) {
      sum += mix16(in, 16 * i, 16 * i);
    }
    sum = avalanche(sum);
    for (int i = 8; i < length / 16; i++) {
      sum += mix16(in, 16 * i, 16 * (i - 8) + 3);
    }
    return avalanche(sum + mix16(in, length - 16, 119));
  }

  // --- 128 bits

  /** The hash of 128 bits of the first {@code length} bytes of an array. */
  public static Hash128 hash128(byte[] in, int length) {
    if (length <= SMALL_BYTES) {
      return hashSmall128(in, length);
    }
    if (length <= LARGE_BYTES) {
      return hashLarge128(in, length);
    }
    long[] sums = sums(in, length);
    return new Hash128(
        merged(sums, 11, length * PRIME64_1), merged(sums, 117, ~(length * PRIME64_2)));
  }

  private static Hash128 hashSmall128(byte[] in, int length) {
    if (length > 8) {
      return hash9To16(in, length);
    }
    if (length >= 4) {
      long both = read32(in, 0) | read32(in, length - 4) << 32;
      long keyed = both ^ read64(SECRET, 16) ^ read64(SECRET, 24);
      long factor = PRIME64_1 + ((long) length << 2);
      long low = keyed * factor;
      long high = Math.unsignedMultiplyHigh(keyed, factor) + (low << 1);
      low ^= high >>> 3;
      low = (low ^ low >>> 35) * PRIME_MX2;
      return new Hash128(low ^ low >>> 28, avalanche(high));
    }
    if (length == 0) {
      return new Hash128(
          avalanche64(read64(SECRET, 64) ^ read64(SECRET, 72)),
          avalanche64(read64(SECRET, 80) ^ read64(SECRET, 88)));
    }
    int low = combined(in, length);
    int high = Integer.rotateLeft(Integer.reverseBytes(low), 13);
    return new Hash128(
        avalanche64((low & 0xFFFFFFFFL) ^ read32(SECRET, 0) ^ read32(SECRET, 4)),
        avalanche64((high & 0xFFFFFFFFL) ^ read32(SECRET, 8) ^ read32(SECRET, 12)));
  }

  private static Hash128 hash9To16(byte[] in, int length) {
    long last = read64(in, length - 8);
    long keyed = read64(in, 0) ^ last ^ read64(SECRET, 32) ^ read64(SECRET, 40);
    long low = keyed * PRIME64_1 + ((long) (length - 1) << 54);
    last ^= read64(SECRET, 48) ^ read64(SECRET, 56);
    long high =
        Math.unsignedMultiplyHigh(keyed, PRIME64_1) + last + (last & 0xFFFFFFFFL) * (PRIME32_2 - 1);
    low ^= Long.reverseBytes(high);
    return new Hash128(
        avalanche(low * PRIME64_2),
        avalanche(Math.unsignedMultiplyHigh(low, PRIME64_2) + high * PRIME64_2));
  }

  /** Two sums over pairs of 16 bytes. */
  private static final class Pairs {
    private final byte[] in;
    private final int length;
    private long low;
    private long high;

    Pairs(byte[] in, int length) {
      this.in = in;
      this.length = length;
      this.low = length * PRIME64_1;
    }

    void add(int one, int other, int secretAt) {
      low += mix16(in, one, secretAt);
      low ^= read64(in, other) + read64(in, other + 8);
      high += mix16(in, other, secretAt + 16);
      high ^= read64(in, one) + read64(in, one + 8);
    }

    void scramble() {
      low = avalanche(low);
      high = avalanche(high);
    }

    Hash128 end() {
      long all = low * PRIME64_1 + high * PRIME64_4 + length * PRIME64_2;
      return new Hash128(avalanche(low + high), -avalanche(all));
    }
  }

  private static Hash128 hashLarge128(byte[] in, int length) {
    Pairs pairs = new Pairs(in, length);
    if (length <= MEDIUM_BYTES) {
      for (int i = (length - 1) / 32; i >= 0; i--) {
        pairs.add(16 * i, length - 16 * (i + 1), 32 * i);
      }
      return pairs.end();
    }
    for (int i = 0; i < MEDIUM_BYTES; i += 32) {
      pairs.add(i, i + 16, i);
    }
    pairs.scramble();
    for (int i = MEDIUM_BYTES; i + 32 <= length; i += 32) {
      pairs.add(i, i + 16, i - MEDIUM_BYTES + 3);
    }
    pairs.add(length - 16, length - 32, 103);
    return pairs.end();
  }

  // --- both

  /** Up to three bytes and their number. */
  private static int combined(byte[] in, int length) {
    int first = in[0] & 0xFF;
    int middle = in[length >> 1] & 0xFF;
    int last = in[length - 1] & 0xFF;
    return first << 16 | middle << 24 | last | length << 8;
  }

  /** Stripes of 64 bytes into eight sums, which are scrambled behind each block. */
  private static long[] sums(byte[] in, int length) {
    long[] sums = initialSums();
    int stripes = (length - 1) / STRIPE_BYTES;
    for (int i = 0; i < stripes; i++) {
      addStripe(sums, in, i * STRIPE_BYTES, i);
    }
    addLastStripe(sums, in, length - STRIPE_BYTES);
    return sums;
  }

  private static long[] initialSums() {
    return new long[] {
      PRIME32_3, PRIME64_1, PRIME64_2, PRIME64_3, PRIME64_4, PRIME32_2, PRIME64_5, PRIME32_1
    };
  }

  private static void addStripe(long[] sums, byte[] in, int at, int number) {
    accumulate(sums, in, at, number % STRIPES_PER_BLOCK * SECRET_STEP);
    if (number % STRIPES_PER_BLOCK == STRIPES_PER_BLOCK - 1) {
      scramble(sums);
    }
  }

  /** The last stripe ends with the input and may overlap the one before. */
  private static void addLastStripe(long[] sums, byte[] in, int at) {
    accumulate(sums, in, at, SECRET.length - STRIPE_BYTES - 7);
  }

  private static long merged(long[] sums, int secretAt, long start) {
    long sum = start;
    for (int i = 0; i < sums.length; i += 2) {
      long low = sums[i] ^ read64(SECRET, secretAt + 8 * i);
      long high = sums[i + 1] ^ read64(SECRET, secretAt + 8 * i + 8);
      sum += foldedProduct(low, high);
    }
    return avalanche(sum);
  }

  private static void accumulate(long[] sums, byte[] in, int at, int secretAt) {
    for (int i = 0; i < sums.length; i++) {
      long word = read64(in, at + 8 * i);
      long keyed = word ^ read64(SECRET, secretAt + 8 * i);
      sums[i ^ 1] += word;
      sums[i] += (keyed & 0xFFFFFFFFL) * (keyed >>> 32);
    }
  }

  private static void scramble(long[] sums) {
    for (int i = 0; i < sums.length; i++) {
      long key = read64(SECRET, SECRET.length - STRIPE_BYTES + 8 * i);
      sums[i] = (sums[i] ^ sums[i] >>> 47 ^ key) * PRIME32_1;
    }
  }

  private static long mix16(byte[] in, int at, int secretAt) {
    return foldedProduct(
        read64(in, at) ^ read64(SECRET, secretAt),
        read64(in, at + 8) ^ read64(SECRET, secretAt + 8));
  }

  /** Both halves of the 128-bit product, combined. */
  private static long foldedProduct(long first, long second) {
    return first * second ^ Math.unsignedMultiplyHigh(first, second);
  }

  private static long avalanche(long hash) {
    long mixed = (hash ^ hash >>> 37) * PRIME_MX1;
    return mixed ^ mixed >>> 32;
  }

  /** The one of the older XXH64, for the shortest inputs. */
  private static long avalanche64(long hash) {
    long mixed = (hash ^ hash >>> 33) * PRIME64_2;
    mixed = (mixed ^ mixed >>> 29) * PRIME64_3;
    return mixed ^ mixed >>> 32;
  }

  private static long read32(byte[] array, int at) {
    return (int) INTS.get(array, at) & 0xFFFFFFFFL;
  }

  private static long read64(byte[] array, int at) {
    return (long) LONGS.get(array, at);
  }
}
