package io.engramdb.node.shard;

import io.engramdb.node.command.Args;

/**
 * Holds committed records back until the cold values that they change are read. Shard thread only.
 */
public final class ReplayPrefetch {

  private static final int WINDOW_BYTES = 64 << 10;
  private static final int WINDOW_VALUES = 256;

  private final ShardTier tier;
  private final Runnable onReady;
  private boolean waiting;

  /** How many of the next records have been prefetched for. */
  private int prepared;

  public ReplayPrefetch(ShardTier tier, Runnable resume) {
    this.tier = tier;
    onReady =
        () -> {
          waiting = false;
          resume.run();
        };
  }

  /**
   * Returns true if the next DATA record must wait until the caller is resumed. Otherwise the
   * caller must apply it.
   *
   * @param upcoming that record and the queued ones after it
   */
  public boolean holdsBack(Iterable<byte[]> upcoming) {
    // A primary must learn at once that another member has written.
    if (!waiting && !tier.shard.state().leads()) {
      if (tier.cold.needsBackpressure() || tier.stallsReplay()) {
        waiting = true;
        tier.scheduler.schedule(onReady, ShardTier.BACKPRESSURE_POLL_MS);
      } else if (prepared == 0) {
        collectWindow(upcoming);
        waiting = tier.prefetcher.await(tier.needed.records(), onReady);
      }
    }
    if (!waiting && prepared > 0) {
      prepared--;
    }
    return waiting;
  }

  private void collectWindow(Iterable<byte[]> upcoming) {
    NeededValues needed = tier.needed;
    needed.clear();
    int bytes = 0;
    for (byte[] record : upcoming) {
      collect(record);
      if (needed.isTruncated() && prepared > 0) {
        return;
      }
      prepared++;
      bytes += record.length;
      if (bytes >= WINDOW_BYTES || needed.records().size() >= WINDOW_VALUES) {
        return;
      }
    }
  }

  private void collect(byte[] record) {
    if (!EffectCodec.isReadable(record) || EffectCodec.parts(record) != EffectCodec.WHOLE) {
      return;
    }
    EffectScanner scanner = new EffectScanner(record, EffectCodec.HEADER_BYTES);
    while (scanner.nextCommand()) {
      Args args = scanner.args();
      tier.needed.select(scanner.database());
      tier.needed.addRequest(tier.shard.commandTable().resolve(args), args);
    }
  }
}
