package io.engramdb.txlog.ratis;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.NullMarked;

/** Counts the requests that reach the followers in this JVM. Each has one reply. One at a time. */
@NullMarked
public final class RequestCounter implements AutoCloseable {
  private static final String APPEND = "RaftServerImpl.appendEntries";

  private final AtomicLong appends = new AtomicLong();
  private final AtomicLong heartbeats = new AtomicLong();

  public RequestCounter() {
    CodeInjectionForTesting.put(
        APPEND,
        (_, _, args) -> {
          boolean empty = ((AppendEntriesRequestProto) args[1]).getEntriesCount() == 0;
          (empty ? heartbeats : appends).incrementAndGet();
          return true;
        });
  }

  public long appends() {
    return appends.get();
  }

  public long heartbeats() {
    return heartbeats.get();
  }

  @Override
  public void close() {
    CodeInjectionForTesting.remove(APPEND);
  }
}
