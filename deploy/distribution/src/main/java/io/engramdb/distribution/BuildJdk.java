package io.engramdb.distribution;

import java.time.LocalDate;
import java.util.Optional;

/** The JDK that runs the packaging, and so becomes the runtime of the packages. */
record BuildJdk(Runtime.Version version, LocalDate released) {
  /** Security updates appear every three months. */
  private static final int MAX_AGE_MONTHS = 4;

  static BuildJdk current() {
    return new BuildJdk(
        Runtime.version(), LocalDate.parse(System.getProperty("java.version.date")));
  }

  Optional<String> ageWarning(LocalDate today) {
    if (!released.plusMonths(MAX_AGE_MONTHS).isBefore(today)) {
      return Optional.empty();
    }
    return Optional.of(
        ("the packages contain Java %s of %s, which probably lacks security fixes;"
                + " set ENGRAM_JAVA to the bin/java of a current JDK 25")
            .formatted(version, released));
  }

  /** The launcher passes an AOT cache only to such a JVM; see {@code jvm_checks_cached_jars}. */
  boolean checksCachedJars() {
    return switch (version.feature()) {
      case 25 -> version.update() >= 3;
      case 26 -> version.update() >= 2;
      default -> true;
    };
  }
}
