package io.engramdb.node.doctor;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Comparator;
import java.util.Locale;
import java.util.stream.Stream;

/** The result of a check, in ascending order of severity. */
public enum Outcome {
  SKIPPED,
  PASS,
  UNKNOWN,
  WARN,
  FAIL;

  @JsonValue
  public String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Outcome worst(Stream<Outcome> outcomes) {
    return outcomes.max(Comparator.naturalOrder()).orElse(PASS);
  }
}
