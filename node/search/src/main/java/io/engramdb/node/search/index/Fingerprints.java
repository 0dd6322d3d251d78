package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Xxh3;
import io.engramdb.node.json.Json;
import io.engramdb.node.search.model.Content;
import java.util.List;

/** Hashes what an index has read of a document, which shows whether an image of it is current. */
final class Fingerprints {
  /** Matches no content, so the document is parsed again. */
  static final long UNKNOWN = 0;

  /** Hashing JSON takes a copy of its text. */
  private static final long MAX_JSON_BYTES = 1 << 20;

  private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

  private Fingerprints() {}

  /** The number of fields tells the documents that the backfill of FT.ALTER has not reached. */
  static long of(Content content, int fieldCount) {
    long hash = fieldCount;
    switch (content) {
      case Content.Hash(List<Bytes> names, List<Bytes> values) -> {
        for (int i = 0; i < names.size(); i++) {
          hash = mix(mix(hash, names.get(i).array()), values.get(i).array());
        }
      }
      case Content.Document(Json root) -> {
        if (root.textBytes() > MAX_JSON_BYTES) {
          return UNKNOWN;
        }
        hash = mix(hash, root.text());
      }
    }
    return hash;
  }

  private static long mix(long hash, byte[] bytes) {
    long mixed = (hash ^ Xxh3.hash64(bytes, bytes.length)) * MULTIPLIER;
    return mixed ^ (mixed >>> Integer.SIZE);
  }
}
