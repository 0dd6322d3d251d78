package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.engramdb.node.base.Invariant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Throws at each point at which a coordinator or participant asks about its cluster. */
@NullMarked
class TransactionExceptionsTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.engramdb.node.transaction");
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private final TransactionCluster run = new TransactionSchedules().run;
  private final Set<String> stages = new TreeSet<>();
  private int usesLeft;

  @BeforeEach
  void start() {
    lines.start();
    logger.addAppender(lines);
    logger.setAdditive(false);
    run.start();
  }

  @AfterEach
  void stop() {
    logger.detachAppender(lines);
    logger.setAdditive(true);
    run.close();
  }

  private void failAtUse(int number, Runnable fault) {
    usesLeft = number;
    run.calls.onUse =
        () -> {
          List<String> callers =
              StackWalker.getInstance()
                  .walk(
                      frames ->
                          frames
                              .skip(2)
                              .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                              .toList());
          List<String> own =
              callers.stream()
                  .filter(name -> name.contains(".coordinator.") || name.contains(".participant."))
                  .toList();
          // Timers and the checks of a session belong to no request.
          boolean inRequest =
              !own.isEmpty()
                  && callers.getFirst().contains(".transaction.")
                  && callers.stream()
                      .noneMatch(name -> name.endsWith(".tick") || name.contains("Session."));
          if (inRequest && --usesLeft == 0) {
            own.forEach(name -> stages.add(name.replaceFirst("[a-z.]*", "")));
            fault.run();
          }
        };
  }

  @Test
  void anExceptionIsLoggedEndsItsRequestAndLeavesNoLock() {
    for (String text : List.of("APPEND a #; APPEND b #; APPEND c #; PUBLISH bus #", "MGET a b")) {
      for (int use = 1; ; use++) {
        lines.list.clear();
        failAtUse(
            use,
            () -> {
              throw new IllegalStateException("injected");
            });
        SimRequest request = run.send(text);
        run.awaitIdle();
        assertEquals(List.of(), run.cluster.violations(), request + " at use " + use);
        if (usesLeft > 0) {
          break;
        }
        assertEquals("injected", lines.list.getFirst().getThrowableProxy().getMessage());
        if (request.outcome == History.Outcome.REFUSED) {
          assertTrue(request.error.contains("internal error"), request.toString());
          // The history's check would take it for a fault. It still requires that nothing is
          // written.
          request.error = "";
        }
      }
    }
    run.calls.onUse = () -> {};
    assertEquals(List.of(), run.finish());
    assertTrue(
        stages.containsAll(
            List.of(
                "JobGroup.start",
                "Branch.send",
                "Drafts.execute",
                "Participant.prepare",
                "Participant.confirm",
                "TwoPhaseCommit.decide",
                "TwoPhaseCommit.deliver")),
        stages.toString());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 8, 16, 24, 32})
  void aViolatedInvariantIsFatal(int use) {
    failAtUse(use, () -> Invariant.check(false, "injected"));
    run.send("APPEND a #; APPEND b #; APPEND c #");
    run.awaitIdle();
    String violation = run.cluster.violations().getFirst();
    assertTrue(violation.matches("(?s).*stopped by .*InvariantViolation: injected.*"), violation);
  }
}
