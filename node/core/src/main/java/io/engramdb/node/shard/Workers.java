package io.engramdb.node.shard;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts and blocks the background threads that work for a shard. The simulator implements this in
 * virtual time, as it does {@link ShardScheduler}.
 */
public interface Workers {
  /** Scripts nest values up to 8,000 deep, and a stack overflow in native code ends the process. */
  long STACK_BYTES = 64L << 20;

  /** Platform threads and the system clock. */
  Workers SYSTEM =
      new Workers() {
        @Override
        public Thread start(String name, Runnable task) {
          return Thread.ofPlatform().daemon().stackSize(STACK_BYTES).name(name).start(task);
        }

        @Override
        public long nanoTime() {
          return System.nanoTime();
        }

        @Override
        public void pause(long ms) throws InterruptedException {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ms));
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
        }

        @Override
        public <T> T await(CompletableFuture<T> result)
            throws InterruptedException, ExecutionException {
          return result.get();
        }
      };

  /** Starts a daemon thread. */
  Thread start(String name, Runnable task);

  /** Monotonic nanoseconds. */
  long nanoTime();

  /** Blocks the calling worker for up to this long. */
  void pause(long ms) throws InterruptedException;

  /** Blocks the calling worker until the future completes. */
  <T> T await(CompletableFuture<T> result) throws InterruptedException, ExecutionException;
}
