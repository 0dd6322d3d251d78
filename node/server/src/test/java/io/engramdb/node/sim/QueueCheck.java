package io.engramdb.node.sim;

import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.scripts.ElementText;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A list to which clients append values and from which others take them, waiting for them if need
 * be: nobody gets what another one got, and what was acknowledged was delivered or is still there.
 */
final class QueueCheck {

  static final String KEY = "queue";

  private final Consumer<String> violation;
  private final Set<String> pushed = new HashSet<>();
  private final Set<String> refused = new HashSet<>();
  private final Set<String> delivered = new HashSet<>();

  /** Requests to take something whose answer never came: each may have taken one value. */
  private int unanswered;

  QueueCheck(Consumer<String> violation) {
    this.violation = violation;
  }

  /** A value was appended, and acknowledged. */
  void pushed(String value) {
    pushed.add(value);
  }

  /** A value was not appended, and its client was told so. */
  void refused(String value) {
    refused.add(value);
  }

  /** Somebody was answered; with nothing or an error, nothing was taken. */
  void answered(Object reply) {
    if (reply instanceof List<?> pair && !delivered.add(pair.get(1).toString())) {
      violation.accept(pair.get(1) + " was taken from the queue twice");
    }
  }

  void unanswered() {
    unanswered++;
  }

  /** Compares with what is left when all is settled. */
  void judge(Keyspaces keyspaces) {
    Set<String> left = new HashSet<>();
    Entry entry = keyspaces.database(0).inspect(KEY.getBytes(StandardCharsets.UTF_8));
    if (entry != null) {
      ((ListValue) entry.peekValue())
          .forEach(
              new ElementText() {
                @Override
                protected void element(String text) {
                  if (!left.add(text) || delivered.contains(text)) {
                    violation.accept(text + " was taken from the queue, or twice put there");
                  }
                }
              });
    }
    for (String value : refused) {
      if (left.contains(value) || delivered.contains(value)) {
        violation.accept(value + " is in the queue although it was refused");
      }
    }
    long lost = pushed.stream().filter(v -> !delivered.contains(v) && !left.contains(v)).count();
    if (lost > unanswered) {
      violation.accept(lost + " values of the queue are gone, " + unanswered + " may be taken");
    }
  }
}
