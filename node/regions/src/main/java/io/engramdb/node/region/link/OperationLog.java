package io.engramdb.node.region.link;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.LogReader;
import io.engramdb.node.changes.LogReader.Page;
import io.engramdb.node.extension.ServerFeature;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/**
 * Reads the operations in the logs of all shards of this region, through failovers, slot moves and
 * the archive. The rules of {@link LogReader} apply.
 */
public final class OperationLog {

  /** Selects the operations of all regions, without marks. */
  public static final int ANY_ORIGIN = 0;

  private static final int PAGE_OPERATIONS = 8192;

  private final LogReader reader;
  private final IntSupplier ownId;

  OperationLog(ServerFeature.Host host, IntSupplier ownId) {
    this.ownId = ownId;
    reader = new LogReader(host, "regions.call", OperationOutput::new);
  }

  /** Returns a cursor before every operation on these slots with a stamp at or after a time. */
  public CompletableFuture<String> start(long timeMs, SlotSet slots) {
    return reader.start(timeMs, slots);
  }

  /**
   * Reads up to 8,192 operations or 4 MiB, plus one batch.
   *
   * @param origin a region's id, or {@link #ANY_ORIGIN}
   * @param blockMs how long to wait at the end of the log, or {@link LogReader#NO_BLOCK}
   */
  public CompletableFuture<Page> read(String cursor, int origin, long blockMs) {
    boolean isOwn = origin != ANY_ORIGIN && origin == ownId.getAsInt();
    int selector = isOwn ? origin | OperationOutput.OWN : origin;
    return reader.read(cursor, selector, PAGE_OPERATIONS, blockMs);
  }

  /** Decodes a page, on any thread. */
  public static List<Segment> segments(Page page) {
    return SegmentCodec.decode(ByteString.copyFrom(page.chunks()).toByteArray());
  }
}
