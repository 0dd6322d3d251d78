package io.engramdb.node.commands;

import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.rdb.ValueToRdb;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.RdbKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/** Detects changes of a database, many times faster than {@code DEBUG DIGEST}. Ignores times. */
@NullMarked
final class ContentChecksum extends KeyVisitor {
  private long sum;
  private long keyFactor;
  private long position;

  private ContentChecksum() {}

  static long of(Keyspace database) {
    ContentChecksum checksum = new ContentChecksum();
    database.inspectAll(
        entry -> {
          try {
            RdbKey key = new RdbKey(0, entry.key(), entry.expires() ? 1 : RdbKey.NO_EXPIRY);
            ValueToRdb.say(key, entry.peekValue(), checksum);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    return checksum.sum;
  }

  /** Unlike Arrays.hashCode, this is fast without the optimizing compiler. */
  private static long hash(byte[]... parts) {
    long hash = 0;
    for (byte[] part : parts) {
      CRC32C checksum = new CRC32C();
      checksum.update(part);
      hash = 31 * hash + checksum.getValue() + 1;
    }
    return hash;
  }

  private void add(long first, long second) {
    long mixed = (first * 0x9E3779B97F4A7C15L + second) * keyFactor;
    sum += mixed ^ (mixed >>> 29);
  }

  @Override
  protected void begin(RdbKey key, Kind kind, long count) {
    keyFactor = 2 * hash(key.name()) + 1;
    position = 0;
    add(kind.name().hashCode() + count, key.expireAtMs());
  }

  @Override
  public void string(RdbKey key, byte[] value) {
    begin(key, Kind.STRING, value.length);
    element(value);
  }

  @Override
  public void element(byte[] element) {
    add(hash(element), position++);
  }

  @Override
  public void member(byte[] member) {
    add(hash(member), 0);
  }

  @Override
  public void scoredMember(byte[] member, double score) {
    add(hash(member), Double.hashCode(score));
  }

  @Override
  public void field(byte[] field, byte[] value, long expireAtMs) {
    add(hash(field), 2 * hash(value) + Long.signum(expireAtMs));
  }

  @Override
  public void streamEntry(long ms, long sequence, byte[][] fieldsAndValues) {
    add(ms ^ (sequence << 32), hash(fieldsAndValues));
  }

  @Override
  public void consumer(byte[] name, long seenMs, long activeMs) {
    element(name);
  }

  @Override
  public void pending(long ms, long sequence, long deliveryMs, long deliveries) {
    add(ms ^ (sequence << 32), (position << 32) + deliveries);
  }
}
