package io.engramdb.node.command;

import io.engramdb.node.engine.value.ValueType;
import java.util.function.LongUnaryOperator;

/**
 * What a command waits for that found nothing: that one of its keys holds a value of a type. It is
 * then executed again, from the beginning.
 *
 * @param request what to execute again; words that mean "now" are replaced by what they meant
 * @param firstKey word that is the first key
 * @param keyCount keys from there on
 * @param type the type that the key must have
 * @param alsoWhenGone execute again as well if a key vanishes or gets another type
 * @param deadlineMs shard time after which to answer the null of an array; {@link Long#MAX_VALUE}:
 *     never
 * @param againMs shard time at which to execute again although nothing has happened to the keys;
 *     {@link Long#MAX_VALUE}: never
 */
public record KeyWait(
    Args request,
    int firstKey,
    int keyCount,
    ValueType type,
    boolean alsoWhenGone,
    long deadlineMs,
    long againMs) {

  /** A wait for the keys alone. */
  public KeyWait(
      Args request,
      int firstKey,
      int keyCount,
      ValueType type,
      boolean alsoWhenGone,
      long deadlineMs) {
    this(request, firstKey, keyCount, type, alsoWhenGone, deadlineMs, Long.MAX_VALUE);
  }

  /** The same wait on a clock that is ahead by this much. */
  public KeyWait shifted(long aheadMs) {
    boolean never = deadlineMs >= Long.MAX_VALUE - Math.abs(aheadMs);
    return never
        ? this
        : new KeyWait(
            request, firstKey, keyCount, type, alsoWhenGone, deadlineMs + aheadMs, againMs);
  }

  /** The same wait with both of its times converted to another clock. */
  public KeyWait withTimes(LongUnaryOperator conversion) {
    return new KeyWait(
        request,
        firstKey,
        keyCount,
        type,
        alsoWhenGone,
        conversion.applyAsLong(deadlineMs),
        conversion.applyAsLong(againMs));
  }

  /** The same with another deadline. */
  public KeyWait until(long otherMs) {
    return new KeyWait(request, firstKey, keyCount, type, alsoWhenGone, otherMs, againMs);
  }

  /** The same with a request of its own. */
  public KeyWait detached() {
    return new KeyWait(
        request.detached(), firstKey, keyCount, type, alsoWhenGone, deadlineMs, againMs);
  }
}
