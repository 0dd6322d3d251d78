package io.engramdb.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.LocalDate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class BuildJdkTest {
  @ParameterizedTest
  @CsvSource({"0, -30, false", "4, 0, false", "4, 1, true"})
  void warnsFourMonthsAfterTheRelease(int months, int days, boolean warns) {
    BuildJdk jdk = BuildJdk.current();
    LocalDate today = jdk.released().plusMonths(months).plusDays(days);
    assertEquals(warns, jdk.ageWarning(today).isPresent());
  }
}
