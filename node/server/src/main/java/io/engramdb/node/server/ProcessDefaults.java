package io.engramdb.node.server;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The JVM-wide settings of every Engram process. A main method applies them first. */
@NullMarked
public final class ProcessDefaults {
  private ProcessDefaults() {}

  public static void apply() {
    // Libraries and older code format numbers in the default locale, whose digits may not be ASCII.
    Locale.setDefault(Locale.US);
    HostNames.shortenCache();
  }
}
