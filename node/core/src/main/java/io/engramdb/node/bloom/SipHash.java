package io.engramdb.node.bloom;

import io.engramdb.node.base.MurmurHash;

/** SipHash-1-3 (Aumasson and Bernstein) with one 128-bit key. */
record SipHash(long key0, long key1) {
  private static final int FINAL_ROUNDS = 3;

  /** Hashes the length as eight bytes and then the content, as Rust does for a slice. */
  long hashWithLength(byte[] array, int offset, int length) {
    long v0 = key0 ^ 0x736f6d6570736575L;
    long v1 = key1 ^ 0x646f72616e646f6dL;
    long v2 = key0 ^ 0x6c7967656e657261L;
    long v3 = key1 ^ 0x7465646279746573L;
    int words = length / Long.BYTES + 2;
    for (int round = 0; round < words + FINAL_ROUNDS; round++) {
      long word = round < words ? word(array, offset, length, round) : 0;
      v3 ^= word;
      v2 ^= round == words ? 0xff : 0;
      v0 += v1;
      v2 += v3;
      v1 = Long.rotateLeft(v1, 13) ^ v0;
      v3 = Long.rotateLeft(v3, 16) ^ v2;
      v0 = Long.rotateLeft(v0, 32) + v3;
      v2 += v1;
      v1 = Long.rotateLeft(v1, 17) ^ v2;
      v3 = Long.rotateLeft(v3, 21) ^ v0;
      v2 = Long.rotateLeft(v2, 32);
      v0 ^= word;
    }
    return v0 ^ v1 ^ v2 ^ v3;
  }

  /** A word of the message. The last holds the remaining bytes and the message's length. */
  private static long word(byte[] array, int offset, int length, int index) {
    if (index == 0) {
      return length;
    }
    int start = (index - 1) * Long.BYTES;
    int count = Math.min(Long.BYTES, length - start);
    long word = MurmurHash.littleEndian(array, offset + start, count);
    return count == Long.BYTES ? word : word | (((long) length + Long.BYTES) << 56);
  }
}
