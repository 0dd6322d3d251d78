package io.engramdb.node.json;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.regex.RegexBudget;
import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * Bounds the work and the memory of one command. Each operation is weighted so that a step takes
 * about 10 ns. The allowance fits one pass over the largest document, and is spent before the other
 * members would replace a primary that does not answer.
 */
final class Budget implements RegexBudget {
  /** The longest text of any document or reply. */
  static final int MAX_TEXT_BYTES = 1 << 30;

  private static final long BASE_STEPS = 20_000_000;
  private static final int STEPS_PER_INPUT_BYTE = 32;

  /** The allowance stops growing here. */
  private static final long FULL_INPUT_BYTES = 4 << 20;

  /** It grows again beyond the default size limit, for raised limits and many documents. */
  private static final long LARGE_INPUT_BYTES = 64 << 20;

  private static final int STEPS_PER_LARGE_INPUT_BYTE = 2;
  private static final int SCANNED_BYTES_PER_STEP = 16;
  private static final int ALLOCATED_BYTES_PER_STEP = 16;

  /** Repeated selectors can match more nodes than a document has, but only this many more. */
  private static final long BASE_MATCHES = 250_000;

  /** Stops an expensive regular expression long before it has spent a large document's steps. */
  private static final int TRANSITIONS_PER_CHARACTER = 256;

  private static final long UNLIMITED = Long.MAX_VALUE / 2;

  final Layout layout;
  private final LongConsumer memory;
  private long steps;
  private long maxMatches;
  private long spareTransitions;
  private long inputBytes;
  private long heldBytes;
  private long grantedBytes;

  /**
   * Creates a budget.
   *
   * @param memory receives each rise of the peak of held bytes, and may throw
   * @param boundsWork false for replay, which must succeed wherever the primary did
   */
  Budget(Layout layout, LongConsumer memory, boolean boundsWork) {
    this.layout = layout;
    this.memory = memory;
    steps = boundsWork ? BASE_STEPS : UNLIMITED;
    spareTransitions = steps;
    maxMatches = boundsWork ? BASE_MATCHES : UNLIMITED;
  }

  static Budget unlimited() {
    return new Budget(Layout.DEFAULT, _ -> {}, false);
  }

  /** Allows the work for a document or request of that length. */
  void allowInput(long bytes) {
    steps += allowance(inputBytes + bytes) - allowance(inputBytes);
    inputBytes += bytes;
    maxMatches += bytes;
  }

  /** The steps for that much input. */
  static long allowance(long bytes) {
    return BASE_STEPS
        + STEPS_PER_INPUT_BYTE * Math.min(bytes, FULL_INPUT_BYTES)
        + STEPS_PER_LARGE_INPUT_BYTE * Math.max(0, bytes - LARGE_INPUT_BYTES);
  }

  boolean hasSteps(long count) {
    return count <= steps;
  }

  @Override
  public void step(long count) {
    steps -= count;
    if (steps < 0) {
      throw JsonErrors.TOO_MUCH_WORK;
    }
  }

  /** Counts one step, and the reading of that much text. */
  void scanned(long bytes) {
    step(1 + bytes / SCANNED_BYTES_PER_STEP);
  }

  @Override
  public void matchedCharacter(long transitions) {
    spareTransitions += TRANSITIONS_PER_CHARACTER - transitions;
    if (spareTransitions < 0) {
      throw JsonErrors.REGEX_TOO_SLOW;
    }
    step(transitions);
  }

  @Override
  public RuntimeException regexTooLarge() {
    return JsonErrors.REGEX_TOO_LARGE;
  }

  void checkMatches(int count) {
    if (count > maxMatches) {
      throw JsonErrors.TOO_MANY_MATCHES;
    }
  }

  /** Requests memory, which stays held until it is released or the command ends. */
  @Override
  public void reserve(long bytes) {
    heldBytes += bytes;
    if (heldBytes > grantedBytes) {
      memory.accept(heldBytes - grantedBytes);
      grantedBytes = heldBytes;
    }
  }

  void release(long bytes) {
    heldBytes -= bytes;
  }

  long heldBytes() {
    return heldBytes;
  }

  /** Releases what was reserved since {@link #heldBytes} returned the mark. */
  void releaseTo(long mark) {
    heldBytes = mark;
  }

  /** Returns a new array, after counting the work of filling it and reserving its memory. */
  byte[] allocate(long length) {
    if (length > MAX_TEXT_BYTES) {
      throw JsonErrors.RESULT_TOO_LARGE;
    }
    step(length / ALLOCATED_BYTES_PER_STEP);
    reserve(HeapCost.ofArray(length));
    return new byte[(int) length];
  }

  /** As {@link #allocate}, filled from a range. */
  byte[] copy(byte[] source, int from, int to) {
    step((to - from) / ALLOCATED_BYTES_PER_STEP);
    reserve(HeapCost.ofArray(to - from));
    return Arrays.copyOfRange(source, from, to);
  }
}
