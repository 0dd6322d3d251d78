package io.engramdb.testing;

import java.io.PrintStream;
import java.time.Duration;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Writes {@code passed}, {@code failed} or {@code skipped}, then a test's name and the reason. */
final class ResultEvents implements TestExecutionListener {
  private static final int MAX_REASON_CHARS = 600;

  private final PrintStream events;
  private long startNanos;

  ResultEvents(PrintStream events) {
    this.events = events;
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    startNanos = System.nanoTime();
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    executionStarted(test);
    report("skipped", test, reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    String reason = result.getThrowable().map(Throwable::toString).orElse("");
    switch (result.getStatus()) {
      case SUCCESSFUL -> {
        if (test.isTest()) {
          report("passed", test, reason);
        }
      }
      case ABORTED -> report("skipped", test, reason);
      case FAILED -> {
        report("failed", test, reason);
        result.getThrowable().ifPresent(Throwable::printStackTrace);
      }
    }
  }

  private void report(String outcome, TestIdentifier test, String reason) {
    String name = field(test.getLegacyReportingName());
    long millis = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
    System.err.println("== " + name + " " + outcome + " in " + millis + " ms");
    events.println(String.join("\t", outcome, name, field(reason)));
  }

  private static String field(String text) {
    return text.substring(0, Math.min(text.length(), MAX_REASON_CHARS)).replaceAll("\\p{Cc}", " ");
  }
}
