package io.engramdb.node.region.journal;

import io.engramdb.node.engine.value.Value;
import io.engramdb.node.region.Stamp;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The part of a journal whose operations have left memory before they were stable.
 *
 * <pre>
 * anchored  &lt;=  folded  &lt;=  spilled  &lt;  the journal's operations
 * </pre>
 *
 * <p>The operations between {@code folded} and {@code spilled} are the <em>gap</em>. They are only
 * in the log, so the key cannot be refreshed until a {@link Reread} has folded them.
 */
final class Spill {
  /** The value of {@link #sinceMs} if the operations are in the log of another region. */
  static final long NOT_IN_LOG = -1;

  /** The object, its stamps and its entries in the {@link SpillIndex}. */
  static final int OBJECT_BYTES = 256;

  /** The base contains the operations up to this stamp. */
  Stamp folded = Stamp.ZERO;

  /** The newest operation that has left memory. */
  Stamp spilled = Stamp.ZERO;

  /**
   * The base as it was at {@link #anchored}, while it contains unstable operations. It names the
   * same members as the base, and is whole if that is.
   */
  @Nullable Base anchor;

  /** No operation up to this stamp can arrive and matter. */
  Stamp anchored = Stamp.ZERO;

  /** No operation after {@link #anchored} is older than this time. */
  long sinceMs;

  boolean hasGap() {
    return spilled.isAfter(folded);
  }

  boolean isNeeded() {
    return anchor != null || hasGap();
  }

  /** The time from which the log must be read to close the gap, or {@link #NOT_IN_LOG}. */
  long gapFromMs() {
    return sinceMs == NOT_IN_LOG ? NOT_IN_LOG : Math.max(sinceMs, folded.logTime());
  }

  /** The time from which the log may yet be read, or {@link #NOT_IN_LOG}. */
  long neededFromMs() {
    return anchor == null ? gapFromMs() : sinceMs;
  }

  /** Drops the anchor if nothing can come before the base any more. */
  void release(Stamp stable) {
    if (!folded.isAfter(stable)) {
      anchor = null;
    }
  }

  /** See {@link Base#cover}. */
  void cover(@Nullable List<byte[]> members, @Nullable Value live) {
    if (anchor != null) {
      anchor.cover(members, live);
    }
  }

  long sizeBytes() {
    return OBJECT_BYTES + (anchor == null ? 0 : anchor.sizeBytes());
  }

  Spill copy(UnaryOperator<Base> bases) {
    Spill copy = new Spill();
    copy.folded = folded;
    copy.spilled = spilled;
    copy.anchor = anchor == null ? null : bases.apply(anchor);
    copy.anchored = anchored;
    copy.sinceMs = sinceMs;
    return copy;
  }
}
