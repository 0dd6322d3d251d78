package io.engramdb.node.region.link;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.region.link.v1.Hello;
import io.engramdb.node.shard.ShardScheduler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** The streams that peers read from this node, by their random ids. Shard thread only. */
final class OutgoingStreams {

  /** Beyond it, the stream that has been silent for longest ends. */
  private static final int MAX_STREAMS = 4096;

  private final OperationLog log;
  private final ShardScheduler scheduler;
  private final LinkedHashMap<Long, OutgoingStream> streams = new LinkedHashMap<>();

  OutgoingStreams(OperationLog log, ShardScheduler scheduler) {
    this.log = log;
    this.scheduler = scheduler;
  }

  /** Returns the id of a new stream. */
  long open(Hello hello, SlotSet slots) {
    long id = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
    streams.put(id, new OutgoingStream(hello, slots, log, scheduler));
    if (streams.size() > MAX_STREAMS) {
      close(streams.firstEntry().getKey());
    }
    return id;
  }

  /** Returns the stream whose next request has this number, or throws the client's error. */
  OutgoingStream find(long id, long sequence) {
    OutgoingStream stream = streams.get(id);
    if (stream == null || !stream.expects(sequence)) {
      throw ended();
    }
    streams.putLast(id, stream);
    return stream;
  }

  void close(long id) {
    OutgoingStream stream = streams.remove(id);
    if (stream != null) {
      stream.close(ended());
    }
  }

  void closeAll() {
    List.copyOf(streams.keySet()).forEach(this::close);
  }

  /** Sends keepalives, and ends the streams that their peers have abandoned. */
  void tick() {
    for (long id : List.copyOf(streams.keySet())) {
      OutgoingStream stream = streams.get(id);
      if (stream != null && stream.tick()) {
        close(id);
      }
    }
  }

  private static CommandError ended() {
    return new CommandError("TRYAGAIN", "This node does not have the stream at that position");
  }
}
