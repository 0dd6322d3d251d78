package io.engramdb.node.checkpoint;

import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.ShardQuestion;
import io.engramdb.snapshot.time.RunningClock;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A background thread's side of its {@link BackgroundMemory}. */
public final class BackgroundReservation {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final BackgroundMemory memory;
  private final ShardQuestion question;

  public BackgroundReservation(FeatureShard shard, ShardQuestion question) {
    memory = new BackgroundMemory(shard);
    this.question = question;
  }

  public void forConverting(long fileBytes) throws IOException {
    resize(question.ask(() -> memory.convertingBytes(fileBytes)));
  }

  /** Waits until that much is reserved in total, or fails. */
  public void resize(long bytes) throws IOException {
    long startNanos = RunningClock.nanoTime();
    while (!question.ask(() -> memory.tryHold(bytes))) {
      if (RunningClock.nanoTime() - startNanos > MAX_WAIT_NANOS) {
        throw new IOException("the memory budget has no room for " + bytes + " bytes");
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  public void release() {
    question.execute(memory::release);
  }
}
