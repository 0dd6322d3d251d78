package io.engramdb.node.engine;

import io.engramdb.node.engine.value.HashValue;

/** What stays in memory of a cold hash with expiring fields: enough to tell whether it exists. */
final class ColdHash {

  static final int HEAP_BYTES = 24;

  final int fieldCount;

  /** When the last field expires; {@link Long#MAX_VALUE} if one is permanent. */
  final long lastExpiryMs;

  /** The position in the {@link FieldExpiryIndex}. */
  int indexPlace;

  ColdHash(HashValue hash) {
    long[] lastMs = {0};
    hash.visitAll(
        (name, value, timeMs) ->
            lastMs[0] =
                Math.max(lastMs[0], timeMs == HashValue.NO_EXPIRY ? Long.MAX_VALUE : timeMs));
    lastExpiryMs = lastMs[0];
    fieldCount = hash.fullSize();
    indexPlace = hash.indexPlace();
  }
}
