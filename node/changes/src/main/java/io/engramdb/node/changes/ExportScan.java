package io.engramdb.node.changes;

import io.engramdb.node.changes.EventWriter.EventCause;
import io.engramdb.node.changes.v1.ShardReply;
import io.engramdb.node.changes.v1.ShardRequest;
import io.engramdb.node.command.Args;
import java.io.IOException;

/** Reads the events of one part from its export. One thread. */
final class ExportScan {
  private static final int ID_BITS = 16;
  private static final int OFFSET_BITS = 36;

  private final ShardRequest request;
  private final Part part;
  private final EventFilter filter;
  private long offset;

  ExportScan(ShardRequest request, Part part, EventFilter filter) {
    this.request = request;
    this.part = part;
    this.filter = filter;
  }

  ShardReply run(Part.Export place, long timeMs, ExportReader reader) throws IOException {
    // Other exports and the log may have events at the same index, so each gets a range of its own.
    long firstPosition = (1L << ID_BITS | place.id() >>> (Long.SIZE - ID_BITS)) << OFFSET_BITS;
    filter.showSlots(part.slots());
    filter.beginRecord(part.position().index() - 1, timeMs);
    if (place.offset() == 0 && place.reset()) {
      add(firstPosition, 0, EventCause.RESET, Args.of("flushall"));
    }
    offset = Math.max(1, place.offset());
    boolean ended =
        reader.read(
            offset,
            (at, database, words) -> {
              if (filter.out().fills(request)) {
                return false;
              }
              add(firstPosition + at, database, EventCause.SNAPSHOT, Args.of(words));
              offset = at + 1;
              return true;
            });
    Part next = part.withExport(ended ? null : new Part.Export(place.id(), offset, false));
    return filter.out().toReply().setPart(next.toData()).build();
  }

  /** No command of a snapshot becomes two events. */
  private void add(long position, int database, EventCause cause, Args command) {
    filter.out().beginBatch(position);
    filter.add(command, database, cause, position, position);
  }
}
