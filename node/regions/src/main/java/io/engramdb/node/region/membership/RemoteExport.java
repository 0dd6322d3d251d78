package io.engramdb.node.region.membership;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.region.membership.v1.JobResult;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.shard.Workers;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.ThreadLocalRandom;

/** The RDB file of another region's shard, read with {@code REGIONS EXPORT}. One thread. */
final class RemoteExport extends InputStream {
  private static final long MAX_POLL_MS = 200;

  private final RespClient client;
  private final String job = Long.toString(ThreadLocalRandom.current().nextLong());
  private SlotSet slots;
  private InputStream chunk = nullInputStream();
  private long receivedBytes;
  private long sizeBytes;

  private RemoteExport(RespClient client, SlotSet wanted) {
    this.client = client;
    slots = wanted;
  }

  /** Waits for an export of some of the wanted slots. */
  static RemoteExport open(RespClient client, SlotSet wanted) throws IOException {
    RemoteExport export = new RemoteExport(client, wanted);
    for (long pauseMs = 5; !export.fetch(); pauseMs = Math.min(2 * pauseMs, MAX_POLL_MS)) {
      try {
        Workers.SYSTEM.pause(pauseMs);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("the node is stopping");
      }
    }
    return export;
  }

  SlotSet slots() {
    return slots;
  }

  private boolean fetch() throws IOException {
    Object reply =
        client.ask("REGIONS", "EXPORT", job, slots.toString(), Long.toString(receivedBytes));
    if (!(reply instanceof byte[] message)) {
      throw new IOException("unexpected reply to REGIONS EXPORT");
    }
    JobResult result = JobResult.parseFrom(message);
    SlotSet covered = SlotSet.parseOrNone(result.getSlots());
    if (covered.isEmpty() || !covered.minus(slots).isEmpty()) {
      throw new IOException("the export has other slots than were requested");
    }
    slots = covered;
    sizeBytes = result.getExportSize();
    chunk = result.getExportBytes().newInput();
    receivedBytes += result.getExportBytes().size();
    return result.getReady();
  }

  private InputStream current() throws IOException {
    if (chunk.available() == 0 && receivedBytes < sizeBytes && !fetch()) {
      throw new IOException("the export is lost");
    }
    return chunk;
  }

  @Override
  public int read() throws IOException {
    return current().read();
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    return current().read(buffer, offset, length);
  }
}
