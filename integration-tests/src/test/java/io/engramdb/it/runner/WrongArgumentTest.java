package io.engramdb.it.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link TestSelectionTest} also uses this as its example of a parameterized class. */
@ParameterizedClass
@ValueSource(strings = {"MigrateTset", "docs", "--long=none", "--changed=no-commit", "--jobs=0"})
record WrongArgumentTest(String argument) {
  @Test
  void isRefusedBeforeTheBuild() {
    var result = TestSelectionTest.python("main.py", "--print-long-parts", argument);
    assertEquals(64, result.exitCode(), result::toString);
  }
}
