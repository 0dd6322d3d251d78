package io.engramdb.node.cli;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.NullMarked;

/** Ends the process with 0 on SIGTERM or SIGINT, but not in the middle of a step. */
@NullMarked
final class SignalExit implements AutoCloseable {
  /** A step takes longer only if nobody reads the output. */
  private static final long STEP_LIMIT_SECONDS = 10;

  private final ReentrantLock inStep = new ReentrantLock(true);
  private final Thread hook = new Thread(this::exit, "signal-exit");

  /** Work that a signal should not interrupt. */
  interface Step {
    void run() throws IOException;
  }

  SignalExit() {
    Runtime.getRuntime().addShutdownHook(hook);
  }

  void completeFirst(Step step) throws IOException {
    inStep.lock();
    try {
      step.run();
    } finally {
      inStep.unlock();
    }
  }

  private void exit() {
    try {
      if (inStep.tryLock(STEP_LIMIT_SECONDS, TimeUnit.SECONDS)) {
        Runtime.getRuntime().halt(ExitCode.OK);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException exiting) {
      // A signal has arrived, and the hook ends the process.
    }
  }
}
