package io.engramdb.node.sketch.cuckoo;

import io.engramdb.node.base.MurmurHash;
import io.engramdb.node.command.Args;

/**
 * A fingerprint and its two buckets. A table has a power of two of buckets, and uses the low bits
 * of their numbers, so either number leads to the other.
 */
record Item(byte fingerprint, int first) {
  /** No item has this fingerprint. */
  static final byte FREE = 0;

  static Item at(Args args, int word) {
    long hash = MurmurHash.hash64(args.array(), args.offset(word), args.length(word), 0);
    return new Item((byte) (Long.remainderUnsigned(hash, 255) + 1), (int) hash);
  }

  int second() {
    return first ^ (Byte.toUnsignedInt(fingerprint) * 0x5bd1e995);
  }
}
