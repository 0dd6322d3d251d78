package io.engramdb.kafka;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.util.JedisClusterCRC16;

/** A key's name, compared by content. */
@SuppressWarnings("ArrayRecordComponent") // Its methods are overridden.
record Key(byte[] bytes) {
  int slot() {
    return JedisClusterCRC16.getSlot(bytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Key key && Arrays.equals(bytes, key.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }
}
