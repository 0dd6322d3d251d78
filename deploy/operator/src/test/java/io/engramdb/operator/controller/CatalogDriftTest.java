package io.engramdb.operator.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.orchestration.DriftRepair;
import io.engramdb.node.orchestration.MemberSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CatalogDriftTest {
  private static final String SUBJECT = "parameter timeout";

  private final DriftRepair drift = new DriftRepair();
  private final Map<String, List<String>> confirmed = new HashMap<>();
  private String onNode = "0";
  private int writes;

  @Test
  void onlyChangesOnTheNodeAreDriftAndAnIntactValueIsNotWritten() {
    assertEquals(Set.of(), pass("5", Set.of()));
    assertEquals(Set.of(), pass("5", Set.of(SUBJECT)));
    assertEquals(1, writes);

    onNode = "9";
    assertEquals(Set.of(SUBJECT), pass("5", Set.of(SUBJECT)));
    assertEquals("5", onNode);
    assertEquals(Set.of(), pass("6", Set.of(SUBJECT)));
    assertEquals("6", onNode);
  }

  @Test
  void aNewOperatorReportsWhatChangedWhileNoneRan() {
    assertEquals(Set.of(SUBJECT), pass("5", Set.of(SUBJECT)));
  }

  private Set<String> pass(String value, Set<String> known) {
    return drift.run(
        new CatalogDrift(
            () -> new MemberSettings(Map.of(), Map.of("timeout", onNode)),
            confirmed,
            Map.copyOf(confirmed),
            known,
            () -> {
              if (!List.of(value).equals(confirmed.put(SUBJECT, List.of(value)))) {
                onNode = value;
                writes++;
              }
            }));
  }
}
